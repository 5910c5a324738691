/**
 * RecordIO framing: decimal length in bytes, one LF, then exactly that many bytes.
 * Source: Mesos `docs/recordio.md`.
 */

// oxlint-disable-next-line no-control-regex
const BEYOND_ASCII = /[^\u0000-\u007f]/g;

/**
 * Encodes a value as one JSON record. The JSON is ASCII, because some old clients count characters
 * instead of bytes. It has no line feeds, because those clients treat any line feed as the end of a
 * length prefix.
 */
export function encodeJsonRecord(value: unknown): string {
  const ascii = asciiJson(value);
  return `${ascii.length}\n${ascii}`;
}

export function asciiJson(value: unknown): string {
  const json = JSON.stringify(value);
  return Buffer.byteLength(json, 'utf8') === json.length ? json : escaped(json);
}

const escaped = (json: string): string =>
  json.replace(BEYOND_ASCII, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Frames bytes as one RecordIO record. */
export function frameRecord(bytes: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`${bytes.length}\n`, 'latin1'), bytes]);
}
