import { closeSync, openSync, readSync } from 'node:fs';
import { decodeText, encodingOf, LATIN_1 } from './decodeText.ts';

const MAX_MIB = 32;
const MAX_BYTES = MAX_MIB * 2 ** 20;

type Warn = (message: string) => void;

/**
 * Reads a text file or a pipe; `-` is the standard input. Accepts UTF-8 with or without a byte-order
 * mark, UTF-16 (as PowerShell writes it) and Latin-1 (with a warning), and normalizes CRLF line endings.
 */
export const readUserFile = (file: string, warn: Warn): string =>
  userTextOf(bytesOf(file), file, warn);

/** Decodes bytes as `readUserFile` does. `source` is their name in the warning. */
export function userTextOf(bytes: Uint8Array, source: string, warn: Warn): string {
  if (encodingOf(bytes) === LATIN_1) warn(`${source}: it is not UTF-8, so it is read as Latin-1`);
  return decodeText(bytes).replace(/\r\n?/g, '\n');
}

/** Error messages for unreadable files, by error code. */
const UNREADABLE: { readonly [code: string]: string } = {
  ENOENT: 'there is no such file; paths are relative to the current directory',
  EISDIR: 'it is a folder; name the files in it',
  EACCES: 'you may not read this file',
};

function bytesOf(file: string): Uint8Array {
  try {
    if (file === '-') return readBounded(0);
    const descriptor = openSync(file, 'r');
    try {
      return readBounded(descriptor);
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new Error(`${file}: ${UNREADABLE[code] ?? message}`, { cause: error });
  }
}

/** Reads in chunks, because a pipe has no size that could be checked first. */
function readBounded(descriptor: number): Uint8Array {
  const chunks: Buffer[] = [];
  const buffer = Buffer.allocUnsafe(2 ** 16);
  for (let total = 0; total <= MAX_BYTES; ) {
    const length = readChunk(descriptor, buffer);
    if (length === 0) return Buffer.concat(chunks);
    chunks.push(Buffer.from(buffer.subarray(0, length)));
    total += length;
  }
  throw new Error(`it is larger than ${MAX_MIB} MiB; split it`);
}

const RETRY_MS = 10;

/** Waits for a slow writer also if the standard input was inherited in non-blocking mode. */
function readChunk(descriptor: number, buffer: Buffer): number {
  for (;;)
    try {
      return readSync(descriptor, buffer);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // Windows reports the end of a pipe as an error.
      if (code === 'EOF') return 0;
      if (code !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
}
