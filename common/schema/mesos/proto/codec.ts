import type { Result } from '../../../model/result.ts';
import { boundedCall } from './callBounds.ts';
import { decodeProto } from './decodeProto.ts';
import { encodeProto, encodeProtoInSteps } from './encodeProto.ts';
import { readJson } from './readJson.ts';
import { linkSchema } from './schema.ts';
import type { MessageType, UnknownFields, WireObject, WireTables } from './types.ts';

type StrictnessRule = (message: WireObject) => boolean;

/**
 * Reads and writes one message type as JSON and as protobuf. Both readers return the message in its
 * JSON form. They skip unknown fields, unless `isStrict` is true for the message: then they refuse it.
 */
export interface MessageCodec {
  fromJson(json: unknown, isStrict?: StrictnessRule): Result<WireObject, string>;
  fromProto(bytes: Uint8Array, isStrict?: StrictnessRule): Result<WireObject, string>;
  toProto(value: WireObject): Buffer;
  toProtoInSteps(value: WireObject): Generator<void, Buffer>;
}

/**
 * Returns a function that creates the codec for a message, given the message's name. The tables of
 * the schema may be split over several files. The readers of an API's `Call` apply `callBounds.ts`.
 */
export function createCodecs(...parts: readonly WireTables[]): (message: string) => MessageCodec {
  const lookUp = linkSchema(parts);
  return (name) => {
    const type = lookUp(name);
    return {
      fromJson: readerOf(type, readJson),
      fromProto: readerOf(type, decodeProto),
      toProto: (value) => encodeProto(type, value),
      toProtoInSteps: (value) => encodeProtoInSteps(type, value),
    };
  };
}

/** The rule needs the whole message, so a strict message is read twice. */
const readerOf =
  <Input>(
    type: MessageType,
    read: (type: MessageType, input: Input, unknown: UnknownFields) => Result<WireObject, string>,
  ) =>
  (input: Input, isStrict?: StrictnessRule): Result<WireObject, string> => {
    const decoded = read(type, input, 'skip');
    const message = type.name.endsWith('.Call') ? boundedCall(type, decoded) : decoded;
    return message.ok && isStrict?.(message.value) ? read(type, input, 'refuse') : message;
  };
