import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { readPipe } from './manifest.ts';

test('a piped manifest may have 32 MiB', async () => {
  const pipe = (mib: number) => Readable.from(Array(mib).fill(Buffer.alloc(2 ** 20, 'a')));
  expect((await readPipe(pipe(2))).length).toBe(2 ** 21);
  await expect(readPipe(pipe(33)).then(({ length }) => length)).rejects.toThrow(
    'larger than 32 MiB',
  );
});

test('a piped manifest may be UTF-16, even if a chunk ends inside a character', async () => {
  const bytes = Buffer.from('\uFEFFteam: Köln', 'utf16le');
  const chunks = [bytes.subarray(0, 1), bytes.subarray(1)];
  expect(await readPipe(Readable.from(chunks))).toBe('team: Köln');
});
