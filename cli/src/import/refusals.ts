import { readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { packageFile } from '../packageFile.ts';
import { Fields, isObject, type Raw } from './fields.ts';

/** The keywords of a CRD's schema that are checked. */
interface Schema {
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly maxItems?: number;
  readonly maxProperties?: number;
  readonly required?: readonly string[];
  readonly default?: unknown;
  readonly items?: Schema;
  readonly properties?: { readonly [name: string]: Schema };
  readonly additionalProperties?: Schema;
  readonly 'x-kubernetes-list-type'?: string;
  readonly 'x-kubernetes-list-map-keys'?: readonly string[];
  readonly 'x-kubernetes-validations'?: readonly {
    readonly rule: string;
    readonly message: string;
  }[];
}

const MAX_REFUSALS = 10;
const MAX_SHOWN_LENGTH = 60;

/**
 * Returns the reasons why the API server would refuse a job, by the CRD that ships with the command.
 * Does not: evaluate CEL, apart from patterns and `RULES`; or check a Pod template as Kubernetes does.
 */
export const refusalsOf = (kind: string, spec: Raw): readonly string[] =>
  faultsIn(spec, specSchemaOf(kind), 'spec').slice(0, MAX_REFUSALS);

const schemas = new Map<string, Schema>();

function specSchemaOf(kind: string): Schema {
  const known = schemas.get(kind);
  if (known !== undefined) return known;
  const file = packageFile(`crds/mezzo.dev_${kind.toLowerCase()}s.yaml`);
  const [version] = new Fields(load(readFileSync(file, 'utf8'))).at('spec').objects('versions');
  const schema = version
    ?.at('schema')
    .at('openAPIV3Schema')
    .at('properties')
    .peek('spec') as Schema;
  schemas.set(kind, schema);
  return schema;
}

function faultsIn(value: unknown, schema: Schema | undefined, path: string): readonly string[] {
  if (schema === undefined || value === undefined || value === null) return [];
  for (const check of CHECKS) {
    const fault = check(value, schema);
    if (fault !== undefined)
      return [`the API server would refuse ${path}${shown(value)}: ${fault}`];
  }
  if (Array.isArray(value))
    return value.flatMap((item, index) => faultsIn(item, schema.items, `${path}[${index}]`));
  return Object.entries(isObject(value) ? value : {}).flatMap(([name, field]) =>
    faultsIn(field, schema.properties?.[name] ?? schema.additionalProperties, `${path}.${name}`),
  );
}

function shown(value: unknown): string {
  const text = typeof value === 'object' ? undefined : JSON.stringify(value);
  return text === undefined || text.length > MAX_SHOWN_LENGTH ? '' : ` ${text}`;
}

type Check = (value: unknown, schema: Schema) => string | undefined;

/** Each check may assume that the earlier ones have passed. */
const CHECKS: readonly Check[] = [
  (value, { type }) => {
    const actual = Array.isArray(value) ? 'array' : typeof value;
    const fits = type === 'integer' ? Number.isInteger(value) : (type ?? actual) === actual;
    return fits ? undefined : `must be of type ${type}`;
  },
  (value, schema) =>
    schema.enum?.includes(value) === false ? `must be one of ${schema.enum.join(', ')}` : undefined,
  (value, { minimum = -Infinity, maximum = Infinity }) =>
    typeof value === 'number' && (value < minimum || value > maximum)
      ? `must be from ${minimum} to ${maximum}`
      : undefined,
  (value, { minLength = 0, maxLength = Infinity }) =>
    typeof value === 'string' && (value.length < minLength || value.length > maxLength)
      ? `must have ${minLength} to ${maxLength} characters`
      : undefined,
  (value, { maxProperties, maxItems = maxProperties }) =>
    maxItems !== undefined && Object.keys(value ?? {}).length > maxItems
      ? `must have at most ${maxItems} entries`
      : undefined,
  (value, { required, properties }) => {
    const missing = required?.find(
      (name) => ((value as Raw)[name] ?? properties?.[name]?.default) === undefined,
    );
    return missing === undefined ? undefined : `must have ${missing}`;
  },
  (value, schema) => {
    if ((schema['x-kubernetes-list-type'] ?? 'atomic') === 'atomic') return undefined;
    const twin = repeatedIn(value, schema['x-kubernetes-list-map-keys']);
    return twin === undefined ? undefined : `must not list ${twin} twice`;
  },
  (value, schema) =>
    schema['x-kubernetes-validations']?.find(({ rule }) => !passes(value, rule))?.message,
];

function repeatedIn(list: unknown, keys: readonly string[] | undefined): string | undefined {
  const seen = new Set<string>();
  return (list as readonly unknown[])
    .map((item) =>
      JSON.stringify(keys?.map((key) => new Fields(item).peek(key)) ?? [item]).slice(1, -1),
    )
    .find((id) => seen.size === seen.add(id).size);
}

const hasNoOwnLabel = (labels: unknown): boolean =>
  !Object.keys(labels ?? {}).some((key) => key.startsWith('mezzo.dev/'));

/** The CEL rules that an imported job can break, other than patterns. */
const RULES: { readonly [rule: string]: (self: Raw) => boolean } = {
  "'cpus' in self || 'mem' in self": (self) => 'cpus' in self || 'mem' in self,
  "!self.exists(k, k.startsWith('mezzo.dev/'))": hasNoOwnLabel,
  "!has(self.labels) || !self.labels.exists(k, k.startsWith('mezzo.dev/'))": (self) =>
    hasNoOwnLabel(self['labels']),
  'self.all(v, self.exists_one(other, other.mountPath == v.mountPath))': (self) =>
    repeatedIn(self, ['mountPath']) === undefined,
};

function passes(value: unknown, rule: string): boolean {
  const [, not, pattern] = /^(!?)self\.matches\('([^']*)'\)$/.exec(rule) ?? [];
  if (pattern === undefined) return RULES[rule]?.(value as Raw) ?? true;
  return new RegExp(pattern.replaceAll('\\\\', '\\')).test(value as string) === (not === '');
}
