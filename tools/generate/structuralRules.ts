import type { StructuralSchema } from '../../common/schema/structuralSchema.ts';

/**
 * Checks Mezzo's own schema conventions, which are stricter than the API server's: every field has
 * a description and bounds, and every list specifies how it is merged. Returns one message per
 * violation, naming the field.
 */
export function structuralFaults(schema: StructuralSchema): readonly string[] {
  return Object.entries(schema.properties ?? {}).flatMap(([name, child]) =>
    name === 'metadata' ? [] : [...undescribed(child, name), ...faultsOf(child, name)],
  );
}

function faultsOf(schema: StructuralSchema, path: string): string[] {
  return [...unbounded(schema, path), ...unmergeable(schema, path), ...childFaults(schema, path)];
}

function childFaults(schema: StructuralSchema, path: string): string[] {
  const fields = Object.entries(schema.properties ?? {}).flatMap(([name, child]) => [
    ...undescribed(child, `${path}.${name}`),
    ...faultsOf(child, `${path}.${name}`),
  ]);
  const { items, additionalProperties } = schema;
  return [
    ...fields,
    ...(items ? faultsOf(items, `${path}[]`) : []),
    ...(additionalProperties ? faultsOf(additionalProperties, `${path}.*`) : []),
  ];
}

function undescribed({ description }: StructuralSchema, path: string): string[] {
  if (description === undefined || description === '') return [`${path} has no description`];
  return description.endsWith('.') ? [] : [`the description of ${path} is not a sentence`];
}

/**
 * Reports missing bounds. zod gives an unbounded integer the safe-integer range as its bounds. Only
 * byte counts and generations need a range that large.
 */
function unbounded(schema: StructuralSchema, path: string): string[] {
  if (schema['x-kubernetes-int-or-string']) {
    return schema.maxLength === undefined ? [`${path} has no maxLength`] : [];
  }
  switch (schema.type) {
    case 'string':
      return schema.maxLength === undefined && !schema.enum ? [`${path} has no maxLength`] : [];
    case 'integer': {
      const { minimum, maximum } = schema;
      // Zod gives an unbounded integer the lowest safe one as its minimum.
      const isBounded =
        minimum !== undefined && minimum > Number.MIN_SAFE_INTEGER && maximum !== undefined;
      return isBounded ? [] : [`${path} has no bounds`];
    }
    case 'array':
      return schema.maxItems === undefined ? [`${path} has no maxItems`] : [];
    case 'object': {
      const isOpen = schema.additionalProperties !== undefined;
      return isOpen && schema.maxProperties === undefined ? [`${path} has no maxProperties`] : [];
    }
    case 'boolean':
      return [];
    default:
      return schema.type === undefined ? [`${path} has no type`] : [];
  }
}

function unmergeable(schema: StructuralSchema, path: string): string[] {
  if (!schema.items) return [];
  const listType = schema['x-kubernetes-list-type'];
  if (listType === undefined) return [`${path} has no list type`];
  if (listType !== 'map') return [];
  const keys = schema['x-kubernetes-list-map-keys'] ?? [];
  const required = new Set(schema.items.required ?? []);
  return keys
    .filter((key) => !required.has(key))
    .map((key) => `${path} merges by ${key}, which its entries need not have`);
}
