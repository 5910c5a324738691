import type { StructuralSchema } from '../../common/schema/structuralSchema.ts';

/**
 * Fills in defaults as the API server does. An absent field gets its default, and absent fields
 * inside that default get their defaults too.
 * Guarantees: the function is pure. Present values are preserved, and the input is not mutated.
 * Source: Kubernetes "Defaulting" of custom resources. Null is not treated specially, because no
 * Mezzo field is nullable.
 */
export function applyDefaults(schema: StructuralSchema, value: unknown): unknown {
  if (Array.isArray(value)) return schema.items ? mapList(schema.items, value) : value;
  if (typeof value !== 'object' || value === null) return value;
  const filled: { [name: string]: unknown } = { ...value };
  for (const [name, child] of Object.entries(schema.properties ?? {})) {
    const present = filled[name] ?? child.default;
    if (present !== undefined) filled[name] = applyDefaults(child, present);
  }
  const { additionalProperties } = schema;
  if (additionalProperties) {
    for (const [name, entry] of Object.entries(filled)) {
      filled[name] = applyDefaults(additionalProperties, entry);
    }
  }
  return filled;
}

const mapList = (items: StructuralSchema, list: readonly unknown[]): unknown[] =>
  list.map((entry) => applyDefaults(items, entry));
