import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { packCheckpoint, unpackCheckpoint } from './checkpoint.ts';
import { gapEntry } from './journalGap.ts';
import { UseSums } from './useEntries.ts';

const TERM = { scheduler: 'one', epoch: 1, meteredUntilMs: 60_000, meter: 'running' } as const;

function usageOf(roles: number) {
  const [rng, sums] = [createSeededRng('roles'), new UseSums()];
  const amounts = () => ({ cpus: 1 + rng.int(64_000), mem: rng.int(2 ** 30) * 64 });
  for (let index = 0; index < roles; index += 1) {
    const [role, allocated] = [`research/team-${index}`, amounts()];
    const job = `Deployment/team-${index}/service-${rng.int(1e6)}`;
    sums.charge({ role, job }, { allocated, used: amounts(), unmeasured: amounts() }, 3_000_000);
  }
  return sums.entries({ sinceMs: 0, untilMs: 3_000_000 }, 'one');
}

test('the usage of 5,000 roles fits in half a ConfigMap, and comes back unchanged', () => {
  const checkpoint = { ...TERM, entries: usageOf(5_000) };
  expect(unpackCheckpoint(packCheckpoint(checkpoint, 520_000).text)).toEqual(checkpoint);
});

test('leaves out other entries before usage', () => {
  const others = Array.from({ length: 2_000 }, (_, lost) =>
    gapEntry({ scheduler: 'one', sinceMs: 0, untilMs: 1, lost }, 'late'),
  );
  const usage = usageOf(50);
  const { text, entries } = packCheckpoint({ ...TERM, entries: [...others, ...usage] }, 10_000);
  expect(Buffer.byteLength(text, 'base64')).toBeLessThanOrEqual(10_000);
  expect(entries.slice(0, usage.length)).toEqual(usage);
  expect(unpackCheckpoint(text)?.entries).toEqual(entries);
});

test('leaves out the hours of jobs before those of any role', () => {
  const usage = usageOf(1_000);
  const uses = usage.filter(({ kind }) => kind === 'use');
  const bytes = Buffer.byteLength(packCheckpoint({ ...TERM, entries: uses }, 1e6).text, 'base64');
  expect(packCheckpoint({ ...TERM, entries: usage }, bytes).entries).toEqual(uses);
});

test('a damaged checkpoint is undefined', () => {
  expect(unpackCheckpoint('bm8=')).toBeUndefined();
});
