import type { StructuralSchema } from '../../common/schema/structuralSchema.ts';

const OPEN = 'x-kubernetes-preserve-unknown-fields';

/**
 * Returns the schema of a whole object with which the API server prunes nothing from `spec` and
 * `status`. `helm rollback` applies the stored CRDs of an earlier revision, so these must already
 * keep the fields that later releases add. `knownFieldsPolicy.ts` refuses misspelt fields instead.
 */
export function keepLaterFields(root: StructuralSchema): StructuralSchema {
  return withChildren(root, opened);
}

function opened(schema: StructuralSchema): StructuralSchema {
  const inner = withChildren(schema, opened);
  return schema.properties === undefined ? inner : { ...inner, [OPEN]: true };
}

function withChildren(
  schema: StructuralSchema,
  change: (child: StructuralSchema) => StructuralSchema,
): StructuralSchema {
  const { properties, items, additionalProperties } = schema;
  const fields = Object.entries(properties ?? {}).map(([name, child]) => [name, change(child)]);
  return {
    ...schema,
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(items && { items: change(items) }),
    ...(additionalProperties && { additionalProperties: change(additionalProperties) }),
  };
}
