import { dump, load } from 'js-yaml';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';

type Open = { readonly [field: string]: unknown };

/**
 * Returns the editable part of an object. It omits the status and any fields that the API server
 * adds.
 */
function editable(object: KubeObject): Open {
  const { metadata, apiVersion, kind, status: _, ...rest } = object as KubeObject & Open;
  const { name, namespace, labels, annotations } = metadata as typeof metadata & Open;
  return { apiVersion, kind, metadata: { name, namespace, labels, annotations }, ...rest };
}

const toYaml = (value: unknown): string =>
  dump(JSON.parse(JSON.stringify(value)), { lineWidth: 120, noRefs: true });

/** Parses YAML. Errors include the cause and its position. */
function fromYaml(text: string): Open {
  const value = load(text);
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new Error('the text must be an object, with apiVersion, kind, metadata and spec');
  return value as Open;
}

/** YAML functions, loaded on demand when the user opens a YAML view. */
export const YAML = { editable, toYaml, fromYaml };
