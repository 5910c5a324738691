import type { Result } from '../../../model/result.ts';
import { decodeProto } from './decodeProto.ts';
import { encodeProto, encodeProtoInSteps } from './encodeProto.ts';
import { readJson } from './readJson.ts';
import { linkSchema } from './schema.ts';
import type { WireObject, WireTables } from './types.ts';

/**
 * Reads and writes one message type as JSON and as protobuf. Both readers return the message in its
 * JSON form.
 */
export interface MessageCodec {
  fromJson(json: unknown): Result<WireObject, string>;
  fromProto(bytes: Uint8Array): Result<WireObject, string>;
  toProto(value: WireObject): Buffer;
  toProtoInSteps(value: WireObject): Generator<void, Buffer>;
}

/**
 * Returns a function that creates the codec for a message, given the message's name. The tables of
 * the schema may be split over several files.
 */
export function createCodecs(...parts: readonly WireTables[]): (message: string) => MessageCodec {
  const lookUp = linkSchema(parts);
  return (name) => {
    const type = lookUp(name);
    return {
      fromJson: (json) => readJson(type, json),
      fromProto: (bytes) => decodeProto(type, bytes),
      toProto: (value) => encodeProto(type, value),
      toProtoInSteps: (value) => encodeProtoInSteps(type, value),
    };
  };
}
