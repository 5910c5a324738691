import { z } from 'zod';

/** A "structural" schema: the subset of OpenAPI v3 that a CustomResourceDefinition may contain. */
export interface StructuralSchema {
  readonly description?: string;
  readonly type?: 'object' | 'array' | 'string' | 'integer' | 'boolean';
  readonly nullable?: boolean;
  readonly default?: unknown;
  readonly enum?: readonly string[];
  readonly properties?: { readonly [name: string]: StructuralSchema };
  readonly required?: readonly string[];
  readonly additionalProperties?: StructuralSchema;
  readonly items?: StructuralSchema;
  readonly anyOf?: readonly StructuralSchema[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly minProperties?: number;
  readonly maxProperties?: number;
  readonly 'x-kubernetes-int-or-string'?: boolean;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
  readonly 'x-kubernetes-list-type'?: 'atomic' | 'set' | 'map';
  readonly 'x-kubernetes-list-map-keys'?: readonly string[];
  readonly 'x-kubernetes-validations'?: readonly {
    readonly rule: string;
    readonly message: string;
    readonly messageExpression?: string;
    readonly fieldPath?: string;
  }[];
}

/** All keys that a generated schema may contain, in output order. */
const KEYS = [
  'description',
  'type',
  'nullable',
  'default',
  'enum',
  'pattern',
  'minimum',
  'maximum',
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'minProperties',
  'maxProperties',
  'required',
  'properties',
  'additionalProperties',
  'items',
  'anyOf',
  'x-kubernetes-int-or-string',
  'x-kubernetes-preserve-unknown-fields',
  'x-kubernetes-list-type',
  'x-kubernetes-list-map-keys',
  'x-kubernetes-validations',
] as const satisfies readonly (keyof StructuralSchema)[];

type Json = { readonly [key: string]: unknown };

/**
 * Converts a zod schema to a structural schema, inlining all references and copying metadata.
 * Errors: throws, naming the field, on anything that the API server would reject or cannot
 * represent.
 */
export function structuralSchemaOf(schema: z.ZodType): StructuralSchema {
  const json = z.toJSONSchema(schema, {
    target: 'openapi-3.0',
    io: 'input',
    reused: 'inline',
    unrepresentable: 'throw',
  });
  return structural(json, { path: '', isOpen: false });
}

interface Place {
  readonly path: string;
  /** True inside an object that preserves unknown fields. */
  readonly isOpen: boolean;
}

function structural(json: Json, { path, isOpen: isInOpen }: Place): StructuralSchema {
  const known: ReadonlySet<string> = new Set(KEYS);
  for (const key of Object.keys(json)) {
    if (!known.has(key)) throw new Error(`${path || '.'}: "${key}" has no place in a CRD schema`);
  }
  if (json['nullable'] === true && !isInOpen) {
    throw new Error(`${path || '.'}: "nullable" has no place in a CRD schema; leave the field out`);
  }
  const isOpen = isInOpen || json['x-kubernetes-preserve-unknown-fields'] === true;
  const isIntOrString = json['x-kubernetes-int-or-string'] === true;
  if (json['anyOf'] !== undefined && !isIntOrString) {
    throw new Error(`${path || '.'}: a union has no place in a CRD schema; use one type`);
  }
  const out: { [key: string]: unknown } = {};
  for (const key of KEYS) {
    const value = json[key];
    if (value !== undefined) out[key] = translated(key, value, { path, isOpen });
  }
  // An object that preserves unknown fields uses its own marker instead of `additionalProperties`.
  const isClosed = json['additionalProperties'] === false;
  if (isClosed || json['x-kubernetes-preserve-unknown-fields'] === true)
    delete out['additionalProperties'];
  return isIntOrString ? intOrString(out, json) : out;
}

function translated(key: (typeof KEYS)[number], value: unknown, place: Place): unknown {
  const at = (inner: string): Place => ({ ...place, path: `${place.path}${inner}` });
  switch (key) {
    case 'properties':
      return Object.fromEntries(
        Object.entries(value as Json).map(([name, child]) => [
          name,
          structural(child as Json, at(`.${name}`)),
        ]),
      );
    case 'items':
      return structural(value as Json, at('[]'));
    case 'additionalProperties':
      return value === false ? false : structural(value as Json, at('.*'));
    default:
      return value;
  }
}

/**
 * Moves the bounds of the integer and string alternatives up to the schema that has the
 * int-or-string marker. Drops `anyOf`, which would only duplicate errors.
 */
function intOrString(out: Json, json: Json): StructuralSchema {
  const halves = json['anyOf'] as readonly Json[];
  const integer = halves.find((half) => half['type'] === 'integer');
  const text = halves.find((half) => half['type'] === 'string');
  if (halves.length !== 2 || !integer || !text) {
    throw new Error('an int-or-string must be a union of exactly one integer and one string');
  }
  const { minimum, maximum } = integer;
  const { minLength, maxLength } = text;
  const bounds = { minimum, maximum, minLength, maxLength };
  const { anyOf: _anyOf, ...others } = out;
  return {
    ...Object.fromEntries(Object.entries(bounds).filter(([, value]) => value !== undefined)),
    ...others,
  };
}
