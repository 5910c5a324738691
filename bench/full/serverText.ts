import type { KubeObject } from '../../common/ports/kubeApi.ts';

/** Objects of one sort have nearly the same fields, so the first one serves for all. */
const managedFieldsBySort = new Map<string, string>();

/**
 * Serializes an object as Kubernetes does: with `managedFields`, and in the order by which the
 * client recognises its own writes and skips those fields.
 */
export function serverText(object: KubeObject): string {
  const { kind, apiVersion, metadata, ...parts } = object;
  const { name, namespace, uid, resourceVersion, ...rest } = metadata;
  const head =
    apiVersion === 'v1'
      ? { kind, apiVersion, metadata: { name, namespace, uid, resourceVersion, ...rest } }
      : { apiVersion, kind, metadata };
  const body = JSON.stringify({ spec: undefined, ...parts }).slice(1);
  const fields = `"managedFields":${managedFieldsText(object)}`;
  return `${JSON.stringify(head).slice(0, -2)},${fields}}${body === '}' ? '' : ','}${body}`;
}

function managedFieldsText(object: KubeObject & { spec?: object; status?: object }): string {
  const { kind, apiVersion, metadata, spec = {}, status = {} } = object;
  const { labels, annotations, finalizers, ownerReferences, creationTimestamp: time } = metadata;
  const sort = [kind, ownerReferences?.[0]?.kind, Object.keys(spec), Object.keys(status)].join();
  const entry = (manager: string, written: object) => ({
    manager,
    operation: 'Update',
    apiVersion,
    time,
    fieldsType: 'FieldsV1',
    fieldsV1: fieldSet(written),
  });
  const text =
    managedFieldsBySort.get(sort) ??
    JSON.stringify([
      entry('creator', { metadata: { labels, annotations, finalizers, ownerReferences }, spec }),
      { ...entry('controller', { status }), subresource: 'status' },
    ]);
  managedFieldsBySort.set(sort, text);
  return text;
}

/** The fields by which Kubernetes identifies the items of a list. Other lists are one value. */
const LIST_KEYS: { readonly [list: string]: string } = {
  conditions: 'type',
  containers: 'name',
  env: 'name',
  podIPs: 'ip',
  volumeMounts: 'mountPath',
  volumes: 'name',
};

function fieldSet(value: unknown, key?: string): object {
  if (typeof value !== 'object' || value === null) return {};
  if (Array.isArray(value) && key === undefined) return {};
  const fields = Object.entries(value).map(([name, part]) => [
    key === undefined ? `f:${name}` : `k:${JSON.stringify(part, [key])}`,
    fieldSet(part, LIST_KEYS[name]),
  ]);
  return { '.': {}, ...Object.fromEntries(fields) };
}
