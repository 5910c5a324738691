import { hasLongList, LongList } from '../../../model/longList.ts';
import { invariant } from '../../../model/result.ts';
import type { Field, FieldType, MessageType, ScalarType, WireObject } from './types.ts';
import { WIRE } from './wireReader.ts';
import { WireWriter } from './wireWriter.ts';

/**
 * Encodes a message from its JSON form as protobuf. Fields are written in order of their numbers,
 * and lists are unpacked.
 * Assumes the value matches its table: a missing required field or an unknown enum name is a bug
 * and throws.
 */
export function encodeProto(type: MessageType, value: WireObject): Buffer {
  const writer = new WireWriter();
  writeMessage(writer, type, value);
  return writer.bytes();
}

/** Like `encodeProto`, with one step for each element of a `LongList`. */
export function* encodeProtoInSteps(type: MessageType, value: WireObject): Generator<void, Buffer> {
  const writer = new WireWriter();
  yield* messageSteps(writer, type, value);
  return writer.bytes();
}

/** Writes back to front, so that the length of a nested message is known when it is written. */
function writeMessage(writer: WireWriter, type: MessageType, value: WireObject): void {
  for (let index = type.fields.length - 1; index >= 0; index -= 1) {
    const field = type.fields[index];
    if (field !== undefined) writeIfSet(writer, type, field, value[field.name]);
  }
}

function* messageSteps(writer: WireWriter, type: MessageType, value: WireObject): Generator<void> {
  for (const field of type.fields.toReversed()) {
    const fieldValue = value[field.name];
    if (fieldValue instanceof LongList) yield* elementSteps(writer, field, fieldValue);
    else if (fieldValue !== undefined && isOneMessage(field))
      yield* nestedSteps(writer, field, fieldValue);
    else writeIfSet(writer, type, field, fieldValue);
  }
}

const isOneMessage = ({ type, label }: Field): boolean =>
  type.kind === 'message' && (label === 'optional' || label === 'required');

function* elementSteps(writer: WireWriter, field: Field, list: LongList): Generator<void> {
  for (const element of list.reversed()) {
    if (hasLongList(element)) yield* nestedSteps(writer, field, element);
    else writeTagged(writer, field.no, field.type, element);
    yield;
  }
}

function* nestedSteps(writer: WireWriter, { no, type }: Field, value: unknown): Generator<void> {
  invariant(type.kind === 'message', 'only a message has fields');
  const end = writer.size;
  yield* messageSteps(writer, type.of, value as WireObject);
  writer.small(writer.size - end);
  writer.tag(no, WIRE.bytes);
}

function writeIfSet(writer: WireWriter, type: MessageType, field: Field, value: unknown): void {
  if (value !== undefined) writeField(writer, field, value);
  else if (field.label === 'required') invariant(false, `${type.name}.${field.name} is set`);
}

function writeField(writer: WireWriter, field: Field, value: unknown): void {
  switch (field.label) {
    case 'repeated': {
      const list = value instanceof LongList ? [...value] : (value as readonly unknown[]);
      for (let index = list.length - 1; index >= 0; index -= 1)
        writeTagged(writer, field.no, field.type, list[index]);
      return;
    }
    case 'map':
      for (const [key, entryValue] of Object.entries(value as WireObject).toReversed()) {
        const end = writer.size;
        writeTagged(writer, 2, field.type, entryValue);
        writeTagged(writer, 1, { kind: 'scalar', of: 'string' }, key);
        writer.small(writer.size - end);
        writer.tag(field.no, WIRE.bytes);
      }
      return;
    case 'optional':
    case 'required':
      writeTagged(writer, field.no, field.type, value);
  }
}

function writeTagged(writer: WireWriter, no: number, type: FieldType, value: unknown): void {
  switch (type.kind) {
    case 'message': {
      const end = writer.size;
      writeMessage(writer, type.of, value as WireObject);
      writer.small(writer.size - end);
      writer.tag(no, WIRE.bytes);
      return;
    }
    case 'enum': {
      const number = type.of.numbers.get(String(value));
      invariant(number !== undefined, `enum value ${String(value)} is known`);
      // Enum numbers are never negative in these tables.
      writer.small(number);
      writer.tag(no, WIRE.varint);
      return;
    }
    case 'scalar':
      writer.tag(no, writeScalar(writer, type.of, value));
  }
}

/** Writes the value and returns its wire type. */
function writeScalar(writer: WireWriter, type: ScalarType, value: unknown): number {
  switch (type) {
    case 'string':
      writer.text(String(value));
      return WIRE.bytes;
    case 'bytes':
      writer.part(Buffer.from(String(value), 'base64'));
      return WIRE.bytes;
    case 'double':
      writer.double(Number(value));
      return WIRE.fixed64;
    case 'bool':
      writer.small(value === true ? 1 : 0);
      return WIRE.varint;
    case 'int32':
    case 'uint32':
    case 'int64':
    case 'uint64':
      if (typeof value === 'number' && value >= 0 && value < 2 ** 32 && Number.isInteger(value)) {
        writer.small(value);
        return WIRE.varint;
      }
      // Converts via a string: a timestamp in nanoseconds exceeds the safe integer range, but still
      // prints as the intended number.
      writer.varint(BigInt.asUintN(64, BigInt(String(value))));
      return WIRE.varint;
  }
}
