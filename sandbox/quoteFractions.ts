import type { StructuralSchema } from '../common/schema/structuralSchema.ts';
import { isMap } from './fakeApi/json.ts';

/** Changes `cpus: 0.5` to `cpus: "0.5"` in every map of amounts. On a cluster, a policy of the chart does this. */
export function quoteFractions(schema: StructuralSchema | undefined, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => quoteFractions(schema?.items, item));
  if (schema === undefined || !isMap(value)) return value;
  const isAmounts = schema.additionalProperties?.['x-kubernetes-int-or-string'] === true;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [
      name,
      isAmounts && typeof field === 'number' && !Number.isInteger(field)
        ? String(field)
        : quoteFractions(schema.properties?.[name], field),
    ]),
  );
}
