import { parseManifest } from '../../../../common/manifests/parseManifest.ts';
import { yamlOf } from '../../../../common/manifests/scalars.ts';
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

const toYaml = (value: unknown): string => yamlOf(JSON.parse(JSON.stringify(value)), 120);

/** The form has no place for warnings, and its user can correct a repeated key immediately. */
function warn(message: string): never {
  throw new Error(message);
}

/** Parses YAML as kubectl does. Errors include the cause and its position. */
function fromYaml(text: string): Open {
  const [first, ...others] = parseManifest(text, 'YAML', { warn });
  if (first === undefined || others.length > 0)
    throw new Error('the text must be one object, with apiVersion, kind, metadata and spec');
  return first.object;
}

/** YAML functions, loaded on demand when the user opens a YAML view. */
export const YAML = { editable, toYaml, fromYaml };
