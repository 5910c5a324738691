import { spawnSync } from 'node:child_process';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { withFileLock } from './fileLock.ts';

let dir = '';
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mezzo-lock-'));
});
afterEach(() => rm(dir, { recursive: true }));

const NO_WAIT = { timeoutMs: 0 };

test('immediately takes over the lock of a dead process', async () => {
  const path = join(dir, 'lock');
  for (let round = 0; round < 20; round++) {
    await writeFile(path, String(spawnSync('true').pid));
    expect(await withFileLock(path, NO_WAIT, async () => 'done')).toBe('done');
  }
  expect(await readdir(dir)).toEqual([]);
});

test("fails with the holder's pid when a running process holds the lock", async () => {
  const path = join(dir, 'lock');
  await writeFile(path, String(process.pid));
  const taken = withFileLock(path, NO_WAIT, async () => 'done');
  await expect(taken).rejects.toThrow(`process ${process.pid} holds the lock ${path}`);
});
