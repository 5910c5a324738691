import protobuf from 'protobufjs/light.js';
import { hasLongList, LongList } from '../../../model/longList.ts';
import { invariant } from '../../../model/result.ts';
import { libraryType } from './libraryTypes.ts';
import type { Field, FieldType, MessageType, WireObject } from './types.ts';

/** The wire type of a nested message. */
const LENGTH_DELIMITED = 2;

/**
 * Encodes a message from its JSON form as protobuf. Fields are written in order of their numbers,
 * and lists are unpacked.
 * Assumes the value matches its table: a missing required field or an unknown enum name is a bug
 * and throws.
 */
export const encodeProto = (type: MessageType, value: WireObject): Buffer =>
  libraryType(type).encode(messageOf(type, value)).finish() as Buffer;

/** Like `encodeProto`, with one step for each element of a `LongList`. */
export function* encodeProtoInSteps(type: MessageType, value: WireObject): Generator<void, Buffer> {
  const writer = protobuf.Writer.create();
  yield* messageSteps(writer, type, value);
  return writer.finish() as Buffer;
}

/** A message is the concatenation of its fields, so they can be written one at a time. */
function* messageSteps(
  writer: protobuf.Writer,
  type: MessageType,
  value: WireObject,
): Generator<void> {
  for (const field of type.fields) {
    const given = value[field.name];
    const write = (part: unknown) =>
      libraryType(type).encode({ [field.name]: fieldOf(type, field, part) }, writer);
    if (given instanceof LongList)
      for (const element of given) {
        if (hasLongList(element)) yield* nestedSteps(writer, field, element);
        else write([element]);
        yield;
      }
    else if (given !== undefined && isOneMessage(field)) yield* nestedSteps(writer, field, given);
    else write(given);
  }
}

const isOneMessage = ({ type, label }: Field): boolean =>
  type.kind === 'message' && (label === 'optional' || label === 'required');

function* nestedSteps(
  writer: protobuf.Writer,
  { no, type }: Field,
  value: unknown,
): Generator<void> {
  invariant(type.kind === 'message', 'only a message has fields');
  writer.uint32((no << 3) | LENGTH_DELIMITED).fork();
  yield* messageSteps(writer, type.of, value as WireObject);
  writer.ldelim();
}

/** Converts a message from its JSON form to the form that `libraryType` describes. */
function messageOf(type: MessageType, json: WireObject): WireObject {
  const message: { [field: string]: unknown } = {};
  for (const field of type.fields) {
    const value = fieldOf(type, field, json[field.name]);
    if (value !== undefined) message[field.name] = value;
  }
  return message;
}

function fieldOf(parent: MessageType, { name, label, type }: Field, given: unknown): unknown {
  if (given === undefined) {
    if (label === 'required') invariant(false, `${parent.name}.${name} is set`);
    return undefined;
  }
  if (label === 'repeated')
    return [...(given as Iterable<unknown>)].map((item) => valueOf(type, item));
  if (label !== 'map') return valueOf(type, given);
  return Object.entries(given as WireObject).map(([key, item]) => ({
    key: textOf(key),
    value: valueOf(type, item),
  }));
}

function valueOf(type: FieldType, value: unknown): unknown {
  if (type.kind === 'message') return messageOf(type.of, value as WireObject);
  if (type.kind === 'enum') {
    const number = type.of.numbers.get(value as string);
    if (number === undefined) invariant(false, `enum value ${String(value)} is known`);
    return number;
  }
  if (type.of === 'string') return textOf(String(value));
  // A timestamp in nanoseconds exceeds the safe integers, but still prints as the intended number.
  const isLong = type.of === 'int64' || type.of === 'uint64';
  return isLong && !Number.isSafeInteger(value) ? BigInt(String(value)).toString() : value;
}

/** JSON can hold half a surrogate pair, which the library would write as invalid UTF-8. */
const textOf = (text: string): string => text.toWellFormed();
