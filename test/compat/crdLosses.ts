import type { StructuralSchema } from '../../common/schema/structuralSchema.ts';

/** As much of a CustomResourceDefinition as its users can notice. */
export interface Crd {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly group: string;
    readonly scope: string;
    readonly names: {
      readonly kind: string;
      readonly plural: string;
      readonly singular: string;
      readonly shortNames: readonly string[];
      readonly categories: readonly string[];
    };
    readonly versions: readonly {
      readonly name: string;
      readonly served: boolean;
      readonly subresources: { readonly status?: object; readonly scale?: object };
      readonly selectableFields?: readonly { readonly jsonPath: string }[];
      readonly schema: { readonly openAPIV3Schema: StructuralSchema };
    }[];
  };
}

/**
 * What users of the released CRD lose with today's, one sentence each, beginning with the field: what is gone, what has
 * another type, what is refused now. None: every object that was accepted still is, and keeps all of its fields.
 * Does not: understand patterns and rules. One that is new or has changed counts as a loss until somebody has judged it.
 */
export function crdLosses(released: Crd, today: Crd | undefined): readonly string[] {
  const { name } = released.metadata;
  if (today === undefined) return [`${name}: the kind is gone`];
  return [
    ...nameLosses(released.spec, today.spec).map((loss) => `${name}: ${loss}`),
    ...released.spec.versions.flatMap((version) => {
      const now = today.spec.versions.find((one) => one.name === version.name && one.served);
      if (now === undefined) return [`${name}: version ${version.name} is gone`];
      const selectable = (of: typeof version) => of.selectableFields?.map((one) => one.jsonPath);
      return [
        ...missing('selectable field', selectable(version), selectable(now)),
        ...changed('subresources', version.subresources, now.subresources),
        ...schemaLosses(version.schema.openAPIV3Schema, now.schema.openAPIV3Schema, ''),
      ].map((loss) => `${name}: ${loss}`);
    }),
  ];
}

function nameLosses(was: Crd['spec'], is: Crd['spec']): string[] {
  return [
    ...changed('group', was.group, is.group),
    ...changed('scope', was.scope, is.scope),
    ...changed('kind', was.names.kind, is.names.kind),
    ...changed('plural name', was.names.plural, is.names.plural),
    ...changed('singular name', was.names.singular, is.names.singular),
    ...missing('short name', was.names.shortNames, is.names.shortNames),
    ...missing('category', was.names.categories, is.names.categories),
  ];
}

function missing(
  what: string,
  was: readonly string[] = [],
  is: readonly string[] = [],
): readonly string[] {
  return was.filter((one) => !is.includes(one)).map((one) => `${what} ${one} is gone`);
}

function changed(what: string, was: unknown, is: unknown): readonly string[] {
  const [before, now] = [JSON.stringify(was), JSON.stringify(is)];
  return before === now ? [] : [`${what} was ${before} and is ${now ?? 'gone'}`];
}

const LEAST = ['minimum', 'minLength', 'minItems', 'minProperties'] as const;
const MOST = ['maximum', 'maxLength', 'maxItems', 'maxProperties'] as const;
/** What may not change at all: defaults give absent fields their meaning, list types say how writes merge. */
const FIXED = ['default', 'x-kubernetes-list-type', 'x-kubernetes-list-map-keys'] as const;

/** `path` is that of the field in the object, `spec.ports[].name`; empty for the whole object. */
function schemaLosses(was: StructuralSchema, is: StructuralSchema, path: string): string[] {
  const typeOf = (one: StructuralSchema) =>
    one['x-kubernetes-int-or-string'] === true ? 'integer or string' : one.type;
  if (typeOf(was) !== typeOf(is)) return [`${path} was ${typeOf(was)} and is ${typeOf(is)}`];
  return [
    ...boundLosses(was, is),
    ...FIXED.flatMap((key) => (was[key] === undefined ? [] : changed(key, was[key], is[key]))),
    ...(is.pattern === undefined ? [] : changed('pattern', was.pattern, is.pattern)),
    ...ruleLosses(was, is),
    ...(is.enum === undefined ? [] : enumLosses(was.enum, is.enum)),
  ]
    .map((loss) => `${path || 'the object'}: ${loss}`)
    .concat(fieldLosses(was, is, path));
}

function boundLosses(was: StructuralSchema, is: StructuralSchema): string[] {
  const tighter = [
    ...LEAST.filter((key) => (is[key] ?? -Infinity) > (was[key] ?? -Infinity)),
    ...MOST.filter((key) => (is[key] ?? Infinity) < (was[key] ?? Infinity)),
  ];
  return tighter.map((key) => `${key} was ${was[key] ?? 'none'} and is ${is[key]}`);
}

function enumLosses(was: readonly string[] | undefined, is: readonly string[]): readonly string[] {
  if (was === undefined) return [`only ${is.join(', ')} are accepted now`];
  return missing('value', was, is);
}

function ruleLosses(was: StructuralSchema, is: StructuralSchema): string[] {
  const rulesOf = (one: StructuralSchema) => one['x-kubernetes-validations'] ?? [];
  const known = new Set(rulesOf(was).map(({ rule }) => rule));
  return rulesOf(is)
    .filter(({ rule }) => !known.has(rule))
    .map(({ rule }) => `there is a new rule, ${rule}`);
}

function fieldLosses(was: StructuralSchema, is: StructuralSchema, path: string): string[] {
  const inner = (name: string) => (path === '' ? name : `${path}.${name}`);
  const required = (is.required ?? []).filter(
    (name) => was.required?.includes(name) !== true && is.properties?.[name]?.default === undefined,
  );
  return [
    ...required.map((name) => `${inner(name)} must be given now`),
    ...Object.entries(was.properties ?? {}).flatMap(([name, child]) => {
      const now = is.properties?.[name];
      return now === undefined ? [`${inner(name)} is gone`] : schemaLosses(child, now, inner(name));
    }),
    ...childLosses(was.items, is.items, `${path}[]`),
    ...childLosses(was.additionalProperties, is.additionalProperties, `${path}.*`),
  ];
}

function childLosses(
  was: StructuralSchema | undefined,
  is: StructuralSchema | undefined,
  path: string,
): string[] {
  if (was === undefined) return [];
  return is === undefined ? [`${path} is gone`] : schemaLosses(was, is, path);
}
