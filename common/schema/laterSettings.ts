import { z } from 'zod';
import type { KubeObject } from '../ports/kubeApi.ts';
import type { KindEntry } from './kindTable.ts';

/** The settings in a spec that this version does not know. */
export interface LaterSettings {
  /** Unknown fields by their path, and unknown choices with their value: `spec.tier "gold"`. */
  readonly settings: readonly string[];
  /** The object without them. It is not validated. */
  readonly knownPart: KubeObject;
}

/** Specs without later settings. Many writes change only the status, and reuse the spec. */
const knownSpecs = new WeakSet<object>();

/** Returns undefined if this version knows every field of the spec, and every value of an enum. */
export function laterSettingsOf(entry: KindEntry, object: KubeObject): LaterSettings | undefined {
  const { spec } = object as { spec?: unknown };
  if (typeof spec !== 'object' || spec === null || knownSpecs.has(spec)) return undefined;
  const { shape } = entry.schema as z.ZodObject<{ spec: z.ZodType }>;
  const settings: string[] = [];
  const known = knownOf(shape.spec, spec, { path: 'spec', settings });
  if (settings.length === 0) {
    knownSpecs.add(spec);
    return undefined;
  }
  return { settings: [...new Set(settings)], knownPart: { ...object, spec: known } as KubeObject };
}

interface Walk {
  readonly path: string;
  /** Receives the unknown settings. */
  readonly settings: string[];
}

/** Returns a value without its unknown settings. Values of a wrong type are left to validation. */
function knownOf(schema: z.core.$ZodType, value: unknown, walk: Walk): unknown {
  const { def } = (schema as z.core.$ZodTypes)._zod;
  if ('innerType' in def) return knownOf(def.innerType, value, walk);
  if (def.type === 'enum' && typeof value === 'string') {
    if (Object.values(def.entries).includes(value)) return value;
    walk.settings.push(`${walk.path} "${value}"`);
    return undefined;
  }
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    if (def.type !== 'array') return value;
    const inner = { ...walk, path: `${walk.path}[]` };
    return value.map((item) => knownOf(def.element, item, inner)).filter((it) => it !== undefined);
  }
  if (def.type === 'record') return knownFields(() => def.valueType, value, walk);
  // An object with `catchall` belongs to Kubernetes, such as a podTemplate, and may hold any field.
  if (def.type !== 'object' || def.catchall instanceof z.ZodUnknown) return value;
  const { shape } = def;
  return knownFields((name) => (Object.hasOwn(shape, name) ? shape[name] : undefined), value, walk);
}

function knownFields(
  schemaOf: (name: string) => z.core.$ZodType | undefined,
  value: object,
  { path, settings }: Walk,
): object {
  const known: { [name: string]: unknown } = {};
  for (const [name, field] of Object.entries(value)) {
    if (field === undefined) continue;
    const schema = schemaOf(name);
    if (schema === undefined) settings.push(`${path}.${name}`);
    const kept = schema && knownOf(schema, field, { path: `${path}.${name}`, settings });
    if (kept !== undefined) known[name] = kept;
  }
  return known;
}
