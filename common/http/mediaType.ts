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

/**
 * Whether an `Accept` header allows `type`. Without a header, everything is allowed; a quality of 0
 * excludes a type.
 * Source: RFC 9110 section 12.5.1; the most specific range that matches decides.
 */
export function accepts(header: string | undefined, type: string): boolean {
  if (header === undefined || header.trim() === '') return true;
  const [major = ''] = type.split('/');
  const order = [type, `${major}/*`, '*/*'];
  const qualities = new Map<string, number>();
  for (const range of header.split(',')) {
    const [name = '', ...parameters] = range.split(';').map((part) => part.trim().toLowerCase());
    const quality = parameters.find((parameter) => parameter.startsWith('q='))?.slice(2);
    qualities.set(name, quality === undefined ? 1 : Number(quality));
  }
  const match = order.find((range) => qualities.has(range));
  return match !== undefined && (qualities.get(match) ?? 0) > 0;
}
