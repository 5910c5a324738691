import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { alone } from './alone.ts';

test('suggests setting MEZZO_CACHE when the cluster folder cannot be created', async () => {
  const home = await mkdtemp(join(tmpdir(), 'mezzo-home-'));
  await writeFile(join(home, '.cache'), 'a file');
  const begun = alone(join(home, '.cache/mezzo/clusters/mezzo'), async () => 'done');
  await expect(begun).rejects.toThrow('set MEZZO_CACHE to a folder that you may write to');
  await rm(home, { recursive: true });
});
