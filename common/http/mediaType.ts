import Negotiator from 'negotiator';

export const JSON_TYPE = 'application/json';
export const PROTOBUF_TYPE = 'application/x-protobuf';
export type WireType = typeof JSON_TYPE | typeof PROTOBUF_TYPE;

/**
 * The wire type of a header. As in Mesos, the value must match exactly: case-sensitive and without
 * parameters.
 */
export function wireTypeOf(contentType: string): WireType | undefined {
  return contentType === JSON_TYPE || contentType === PROTOBUF_TYPE ? contentType : undefined;
}

/** Mesos's message for an unsupported Content-Type, with a hint if the header has parameters. */
export function unsupportedTypeMessage(contentType: string): string {
  const hint = contentType.includes(';') ? ', without parameters such as charset' : '';
  return `Expecting 'Content-Type' of '${JSON_TYPE}' or '${PROTOBUF_TYPE}'${hint}`;
}

/** The wire type of a reply: JSON if the client accepts both, undefined if it accepts neither. */
export function replyType(accept: string | undefined): WireType | undefined {
  return [JSON_TYPE, PROTOBUF_TYPE].find((type): type is WireType => accepts(accept, type));
}

/** Whether an `Accept` header allows `type`. A missing or empty header allows everything. */
export function accepts(header: string | undefined, type: string): boolean {
  const negotiator = new Negotiator({ headers: { accept: header || undefined } });
  // A range with a parameter matches only a type that has it too, and clients do name the charset.
  return negotiator.mediaType([`${type};charset=utf-8`]) !== undefined;
}
