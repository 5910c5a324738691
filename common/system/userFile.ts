import { closeSync, openSync, readSync } from 'node:fs';
import { decodeText } from './decodeText.ts';

const MAX_MIB = 32;
const MAX_BYTES = MAX_MIB * 2 ** 20;

/** Reads a text file or a pipe, and normalizes its line endings. `-` is the standard input. */
export const readUserFile = (file: string): string =>
  decodeText(bytesOf(file), sourceNameOf(file)).replace(/\r\n?/g, '\n');

export const sourceNameOf = (file: string): string => (file === '-' ? 'standard input' : file);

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
