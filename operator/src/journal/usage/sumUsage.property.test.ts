import { afterEach, expect, test } from '@jest/globals';
import { createSeededRng } from '../../../../common/model/seededRng.ts';
import {
  groupUsage,
  USAGE_FIGURES,
  USAGE_GROUPINGS,
  type UsageFigure,
  type UsageFigures,
  type UsagePeriod,
} from '../../../../common/model/usageRows.ts';
import type { Journal, JournalEntry } from '../../../../common/ports/journal.ts';
import type { Rng } from '../../../../common/ports/rng.ts';
import { type JobUse, usageEntries } from '../../../../test/support/usageEntries.ts';
import { createSqlJournal } from '../store/sqlJournal.ts';
import { HOUR_MS } from '../useEntries.ts';
import { DAY_MS } from './usageDays.ts';

const START_MS = Date.parse('2026-02-01');
const DAYS = 4;
const WHOLE = { fromMs: START_MS, toMs: START_MS + DAYS * DAY_MS };
const SEEDS = Array.from({ length: 12 }, (_, at) => `${process.env['MEZZO_SEED'] ?? 1}/${at}`);

let journal: Journal;
afterEach(() => journal.close());

/** Jobs whose name is `blind` are never measured, and others may use more than they request. */
function someJobs(rng: Rng): JobUse[] {
  return Array.from({ length: 1 + rng.int(6) }, () => {
    const name = ['web', 'api', 'blind'][rng.int(3)];
    return {
      role: ['eng', 'eng/web', '*'][rng.int(3)] ?? '',
      job: `Deployment/team-${rng.int(3)}/${name}`,
      cpus: (1 + rng.int(4_000)) / 1000,
      used: name === 'blind' ? undefined : rng.int(3_000) / 1000,
    };
  });
}

function someHours(rng: Rng): JournalEntry[] {
  return Array.from({ length: DAYS * 24 }, (_, hour) =>
    rng.int(3) === 0 ? usageEntries(START_MS + hour * HOUR_MS, someJobs(rng)) : [],
  ).flat();
}

/** Writes the entries in random order, some of them twice, while two processes sum old days. */
async function storeAndSum(rng: Rng, entries: readonly JournalEntry[]): Promise<void> {
  journal = createSqlJournal({ kind: 'file', path: ':memory:' });
  const batches = Map.groupBy(entries, () => rng.int(4));
  for (const batch of batches.values()) {
    await journal.append(batch);
    const sumSome = async () => {
      for (let days = rng.int(4); days > 0; days -= 1) await journal.sumOldDay(WHOLE.toMs + 1);
    };
    await Promise.all([sumSome(), sumSome()]);
    // A crash before the deletion, and a restored backup, both leave hours that a sum contains.
    if (rng.int(2) === 0) await journal.append(batch);
  }
}

const total = (rows: readonly UsageFigures[], name: UsageFigure): number =>
  rows.reduce((sum, row) => sum + row[name], 0);

/** The sum of a detail as release 0.6.0 computes it. */
const charged = (entries: readonly JournalEntry[], period: UsagePeriod, name: string): number =>
  entries
    .filter(({ kind }) => kind === 'use')
    .reduce((sum, { timestampMs, details }) => {
      const inside =
        Math.min(timestampMs, period.toMs) - Math.max(timestampMs - HOUR_MS, period.fromMs);
      return sum + (Math.max(0, inside) / HOUR_MS) * Number(details[name] ?? 0);
    }, 0);

test.each(SEEDS)(
  'every grouping has the total of the roles, whatever is lost, summed or unwritten (seed %s)',
  async (seed) => {
    const rng = createSeededRng(seed);
    const entries = someHours(rng).filter(() => rng.int(8) > 0);
    const unwritten = entries.filter(() => rng.int(8) === 0);
    await storeAndSum(
      rng,
      entries.filter((entry) => !unwritten.includes(entry) || rng.int(2) === 0),
    );
    const fromMs = START_MS + rng.int(2 * DAY_MS);
    for (const period of [WHOLE, { fromMs, toMs: fromMs + 1 + rng.int(2 * DAY_MS) }]) {
      const { rows, pools } = await journal.sumUsage({ ...period, unwritten });
      for (const keys of Object.values(USAGE_GROUPINGS))
        for (const name of USAGE_FIGURES)
          expect(total(groupUsage(rows, keys), name)).toBeCloseTo(total(rows, name), 7);
      const fast = await journal.sumUsage({ ...period, unwritten, withoutJobs: true });
      expect(fast.pools).toEqual(pools);
      expect(fast.rows.filter(({ namespace }) => namespace !== '')).toEqual([]);
      for (const name of USAGE_FIGURES.filter((figure) => !figure.startsWith('unused')))
        expect(total(fast.rows, name)).toBeCloseTo(total(rows, name), 3);
      const held = charged(entries, period, 'heldCpuHours');
      expect(total(rows, 'allocatedCpuHours')).toBeCloseTo(held, 3);
      expect(pools.reduce((sum, pool) => sum + pool.allocatedCpuHours, 0)).toBeCloseTo(held, 3);
      for (const name of ['usedCpuHours', 'unmeasuredMemoryGibHours'] as const)
        expect(total(rows, name)).toBeCloseTo(charged(entries, period, name), 3);
      expect(rows.filter((row) => USAGE_FIGURES.some((name) => row[name] < 0))).toEqual([]);
      expect(rows.filter((row) => row.job === 'blind' && row.unusedCpuHours > 0)).toEqual([]);
    }
  },
);

test.each(SEEDS)('summing old days changes no row (seed %s)', async (seed) => {
  const rng = createSeededRng(seed);
  const entries = someHours(rng);
  journal = createSqlJournal({ kind: 'file', path: ':memory:' });
  const byJob = async (unwritten: readonly JournalEntry[]) =>
    groupUsage((await journal.sumUsage({ ...WHOLE, unwritten })).rows, USAGE_GROUPINGS.job);
  const expected = await byJob(entries);
  expect(expected.filter(({ job }) => job === '')).toEqual([]);
  await journal.close();
  await storeAndSum(rng, entries);
  expect(await byJob([])).toEqual(expected);
  while (await journal.sumOldDay(WHOLE.toMs + 1));
  expect(await byJob([])).toEqual(expected);
  expect((await journal.read({ kind: 'jobUse', limit: 100 })).entries).toHaveLength(DAYS);
});
