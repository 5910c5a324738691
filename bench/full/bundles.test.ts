import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { bundleOperator, missingScans, withCounters } from './bundles.ts';

test('finds every place in the operator at which it counts', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-bench-full-'));
  try {
    await bundleOperator(folder);
    const bundle = await readFile(join(folder, 'operator.mjs'), 'utf8');
    expect(missingScans(bundle)).toEqual([]);
    // One other character would double the memory that Node needs for the source.
    expect(/\P{ASCII}.*/u.exec(bundle)?.[0]).toBeUndefined();
    expect(bundle.match(/benchScans\.rooms/g)).toHaveLength(1);
    expect(bundle.match(/benchMetrics\.set/g)).toHaveLength(1);
    expect(bundle.match(/benchReconciles =/g)).toHaveLength(1);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});

test('counts no agents in a program that has only some of these places', () => {
  const bundle = 'import a from "a";\nfunction failedCheck(host) {\n}';
  expect(withCounters(bundle)).toBe(bundle);
});
