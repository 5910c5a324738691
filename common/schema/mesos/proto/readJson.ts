import type { Result } from '../../../model/result.ts';
import { FieldFault, missingField, type PathSteps, resultOf } from './fieldFault.ts';
import type { Field, FieldType, MessageType, ScalarType, UnknownFields } from './types.ts';

type Draft = { [field: string]: unknown };

/**
 * Reads a message from parsed JSON as leniently as Mesos does. Null and unknown enum names mean
 * unset, numeric strings are accepted as numbers, and a single value is accepted as a one-element
 * list. An unknown field that is null is never refused.
 *
 * Input: JSON of bounded depth.
 * Output: only the fields in the table, each with its declared type. Repeated fields are arrays.
 * Errors: returns a message that names the field.
 * Source: Mesos `3rdparty/stout/include/stout/protobuf.hpp`.
 */
export function readJson(
  type: MessageType,
  json: unknown,
  unknown: UnknownFields,
): Result<Draft, string> {
  return resultOf(() => readMessage(type, json, { steps: [], unknown }));
}

interface ReadContext {
  readonly steps: PathSteps;
  readonly unknown: UnknownFields;
}

const MAX_SHOWN_NAME = 100;

function unknownField({ fields }: MessageType, name: string, steps: PathSteps): FieldFault {
  const known = fields.map((field) => field.name).join(', ') || 'none';
  const path = [...steps, name.slice(0, MAX_SHOWN_NAME)];
  return new FieldFault(path, `unknown field; the valid fields here are: ${known}`);
}

function readMessage(type: MessageType, json: unknown, at: ReadContext): Draft {
  if (typeof json !== 'object' || json === null || Array.isArray(json))
    throw new FieldFault(at.steps, 'expected an object');
  const draft: Draft = {};
  for (const name of Object.keys(json)) {
    const field = type.byName.get(name);
    const value = (json as Draft)[name];
    if (value === null || value === undefined) continue;
    if (field === undefined) {
      if (at.unknown === 'refuse') throw unknownField(type, name, at.steps);
      continue;
    }
    at.steps.push(name);
    const read = readField(field, value, at);
    at.steps.pop();
    if (read !== undefined) draft[name] = read;
  }
  for (const field of type.required)
    if (draft[field.name] === undefined) throw missingField(at.steps, field.name);
  return draft;
}

function readField(field: Field, value: unknown, at: ReadContext): unknown {
  switch (field.label) {
    case 'repeated':
      return readList(field, Array.isArray(value) ? value : [value], at);
    case 'map':
      return readMap(field, value, at);
    case 'optional':
    case 'required':
      return readValue(field.type, value, at);
  }
}

function readList(field: Field, list: readonly unknown[], at: ReadContext): unknown[] {
  const values: unknown[] = [];
  for (const [index, item] of list.entries()) {
    if (item === null) continue;
    at.steps.push(index);
    const read = readValue(field.type, item, at);
    at.steps.pop();
    if (read !== undefined) values.push(read);
  }
  return values;
}

function readMap(field: Field, value: unknown, at: ReadContext): Draft {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new FieldFault(at.steps, 'expected an object');
  const entries: [string, unknown][] = [];
  for (const [key, entryValue] of Object.entries(value)) {
    if (entryValue === null) continue;
    at.steps.push(key);
    entries.push([key, readValue(field.type, entryValue, at)]);
    at.steps.pop();
  }
  // Unlike an assignment, `fromEntries` treats the key `__proto__` as data.
  return Object.fromEntries(entries);
}

function readValue(type: FieldType, value: unknown, at: ReadContext): unknown {
  switch (type.kind) {
    case 'message':
      return readMessage(type.of, value, at);
    case 'enum':
      return typeof value === 'string' && type.of.numbers.has(value) ? value : undefined;
    case 'scalar':
      return readScalar(type.of, value, at.steps);
  }
}

/** Base64 in the standard alphabet, padded or not. */
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;
const INTEGER = /^[+-]?\d{1,20}$/;
const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
const NAMED_NUMBERS: ReadonlyMap<unknown, number> = new Map([
  ['Infinity', Number.POSITIVE_INFINITY],
  ['-Infinity', Number.NEGATIVE_INFINITY],
  ['NaN', Number.NaN],
]);

function readScalar(type: ScalarType, value: unknown, steps: PathSteps): unknown {
  switch (type) {
    case 'string':
      if (typeof value === 'string') return value;
      throw new FieldFault(steps, 'expected a text');
    case 'bytes':
      if (typeof value === 'string' && BASE64.test(value)) return value;
      throw new FieldFault(steps, 'expected base64');
    case 'bool':
      if (typeof value === 'boolean') return value;
      throw new FieldFault(steps, 'expected true or false');
    case 'double':
      return readDouble(value, steps);
    case 'int32':
    case 'uint32':
    case 'int64':
    case 'uint64':
      return readInteger(type, value, steps);
  }
}

function readDouble(value: unknown, steps: PathSteps): number {
  if (typeof value === 'number') return value;
  const named = NAMED_NUMBERS.get(value);
  if (named !== undefined) return named;
  if (typeof value === 'string' && DECIMAL.test(value)) return Number(value);
  throw new FieldFault(steps, 'expected a number');
}

const RANGE = {
  int32: [-(2n ** 31n), 2n ** 31n - 1n],
  uint32: [0n, 2n ** 32n - 1n],
  int64: [-(2n ** 63n), 2n ** 63n - 1n],
  uint64: [0n, 2n ** 64n - 1n],
} as const;

/**
 * Reads an integer. Returns it as a number if a double can hold it exactly, or as a decimal string
 * otherwise.
 */
function readInteger(type: keyof typeof RANGE, value: unknown, steps: PathSteps): number | string {
  const whole =
    typeof value === 'number'
      ? Number.isInteger(value)
        ? BigInt(value)
        : undefined
      : typeof value === 'string' && INTEGER.test(value)
        ? BigInt(value.replace(/^\+/, ''))
        : undefined;
  const [min, max] = RANGE[type];
  if (whole === undefined || whole < min || whole > max)
    throw new FieldFault(steps, `expected a whole number from ${min} to ${max}`);
  const number = Number(whole);
  return Number.isSafeInteger(number) ? number : whole.toString();
}
