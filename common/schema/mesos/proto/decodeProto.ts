import protobuf from 'protobufjs/light.js';
import { errorMessage } from '../../../model/errorMessage.ts';
import { type Result, refuse } from '../../../model/result.ts';
import { FieldFault, missingField, type PathSteps, resultOf } from './fieldFault.ts';
import { libraryType } from './libraryTypes.ts';
import type { Field, FieldType, MessageType, UnknownFields, WireObject } from './types.ts';

/** Limits memory use, because a body of two-byte fields could become millions of objects. */
const MAX_FIELDS = 500_000;
const MAX_DEPTH = 64;

/** The library has no bound on fields, and its bound on depth is shared by the whole process. */
class BoundedReader extends protobuf.Reader {
  #fields = 0;

  override tag(): number {
    this.#fields += 1;
    if (this.#fields > MAX_FIELDS)
      throw new Error(`more than ${MAX_FIELDS} fields; split the call`);
    return super.tag();
  }

  override skipType(wireType: number, depth = 0, fieldNumber?: number): protobuf.Reader {
    if (depth > MAX_DEPTH) throw new Error(`groups deeper than ${MAX_DEPTH} levels`);
    return super.skipType(wireType, depth, fieldNumber);
  }
}

/** A message as the library reads it. Its absent fields are inherited defaults. */
type Decoded = WireObject & { readonly $unknowns?: readonly Uint8Array[] };

/**
 * Decodes one protobuf message into its JSON form: enums as names, `bytes` as base64, and 64-bit
 * integers as numbers if they are exact or as decimal strings otherwise.
 *
 * Guarantees: an enum with an unknown number is unset. Runs in linear time.
 * Errors: returns a message that names the field, or the offset of malformed bytes.
 * Source: Mesos rejects messages that lack a required field.
 */
export function decodeProto(
  type: MessageType,
  bytes: Uint8Array,
  unknown: UnknownFields,
): Result<WireObject, string> {
  const decoder = libraryType(type);
  const reader = new BoundedReader(bytes);
  reader.discardUnknown = unknown === 'skip';
  let message: object;
  try {
    message = decoder.decode(reader);
  } catch (error) {
    return refuse(`malformed protobuf at byte ${reader.pos}: ${errorMessage(error)}`);
  }
  return resultOf(() => readMessage(type, message as Decoded, [], 0));
}

function readMessage(type: MessageType, message: Decoded, steps: PathSteps, depth: number) {
  if (depth > MAX_DEPTH) throw new FieldFault(steps, `nested deeper than ${MAX_DEPTH} levels`);
  refuseUnknown(message, steps);
  const json: { [field: string]: unknown } = {};
  for (const field of type.fields) {
    const { name } = field;
    const value = Object.hasOwn(message, name)
      ? readField(field, message[name], [...steps, name], depth)
      : undefined;
    if (value !== undefined) json[name] = value;
    else if (field.label === 'required') throw missingField(steps, name);
  }
  return json;
}

/** The library keeps unknown fields only if they are to be refused. */
function refuseUnknown({ $unknowns }: Decoded, steps: PathSteps): void {
  if ($unknowns?.[0] === undefined) return;
  const tag = new protobuf.Reader($unknowns[0]).tag();
  throw new FieldFault(
    steps,
    `unknown field number ${tag >>> 3} of wire type ${tag & 7}; encode the call with the definitions of Mesos 1.11`,
  );
}

function readField({ label, type }: Field, value: unknown, steps: PathSteps, depth: number) {
  if (label === 'optional' || label === 'required') return readValue(type, value, steps, depth);
  const items = value as readonly Decoded[];
  if (items.length === 0) return undefined;
  if (label === 'repeated') {
    const list = items.map((item, index) => readValue(type, item, [...steps, index], depth));
    return list.filter((item) => item !== undefined);
  }
  // Unlike an assignment, `fromEntries` treats the key `__proto__` as data.
  return Object.fromEntries(
    items.map((entry) => {
      refuseUnknown(entry, steps);
      const key = entry['key'] as string;
      return [key, readValue(type, entry['value'] ?? {}, [...steps, key], depth)];
    }),
  );
}

function readValue(type: FieldType, value: unknown, steps: PathSteps, depth: number): unknown {
  if (type.kind === 'message') return readMessage(type.of, value as Decoded, steps, depth + 1);
  if (type.kind === 'enum') return type.of.names.get(value as number);
  if (type.of === 'bytes') return Buffer.from(value as Uint8Array).toString('base64');
  if (type.of !== 'int64' && type.of !== 'uint64') return value;
  const digits = String(value);
  return Number.isSafeInteger(Number(digits)) ? Number(digits) : digits;
}
