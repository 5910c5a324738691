import { KIND_TABLE, type KindEntry } from '../../../common/schema/kindTable.ts';
import type { StructuralSchema } from '../../../common/schema/structuralSchema.ts';
import { rootSchemaOf } from '../customResourceDefinition.ts';

/** Definitions in kustomize's built-in schema. */
const POD_TEMPLATE = { $ref: '#/definitions/io.k8s.api.core.v1.PodTemplateSpec' };
const METADATA = { $ref: '#/definitions/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta' };

const GVK = 'x-kubernetes-group-version-kind';

/**
 * Returns the OpenAPI document from which kustomize learns how patches merge lists, and which kinds
 * have no namespace.
 */
export function kustomizeSchema(): object {
  const entries: readonly KindEntry[] = KIND_TABLE;
  const paths = entries.map(({ ref: { group, version, kind, plural, namespaced } }) => [
    `/apis/${group}/${version}/${namespaced ? 'namespaces/{namespace}/' : ''}${plural}`,
    { get: { [GVK]: { group, version, kind } } },
  ]);
  const definitions = entries.map((entry) => {
    const { group, version, kind } = entry.ref;
    const spec = mergeRules(rootSchemaOf(entry).properties?.['spec'] ?? {}) ?? { type: 'object' };
    return [
      `${group}.${version}.${kind}`,
      {
        type: 'object',
        [GVK]: [{ group, version, kind }],
        properties: { metadata: METADATA, spec },
      },
    ];
  });
  return {
    swagger: '2.0',
    paths: Object.fromEntries(paths),
    definitions: Object.fromEntries(definitions),
  };
}

/** Reduces a schema to the lists that are merged by key; undefined if it has none. */
function mergeRules(schema: StructuralSchema): object | undefined {
  if (schema.properties?.['spec']?.properties?.['containers'] !== undefined) return POD_TEMPLATE;
  const keys = schema['x-kubernetes-list-map-keys'];
  if (keys !== undefined)
    return {
      type: 'array',
      items: mergeRules(schema.items ?? {}) ?? { type: 'object' },
      'x-kubernetes-patch-strategy': 'merge',
      'x-kubernetes-list-map-keys': keys,
    };
  const properties = Object.entries(schema.properties ?? {})
    .map(([name, field]) => [name, mergeRules(field)] as const)
    .filter(([, rules]) => rules !== undefined);
  return properties.length === 0
    ? undefined
    : { type: 'object', properties: Object.fromEntries(properties) };
}
