import { isUtf8 } from 'node:buffer';

export const LATIN_1 = 'windows-1252';

/** Detects UTF-16 by its byte-order mark, as PowerShell writes it. Invalid UTF-8 is Latin-1. */
export function encodingOf(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  return isUtf8(bytes) ? 'utf-8' : LATIN_1;
}

/** Decodes a user's file or standard input, and drops the byte-order mark. */
export const decodeText = (bytes: Uint8Array): string =>
  new TextDecoder(encodingOf(bytes)).decode(bytes);
