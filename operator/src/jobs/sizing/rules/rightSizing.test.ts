import { expect, test } from '@jest/globals';
import type { Resources } from '../../../../../common/model/resources.ts';
import { decideSuggestion } from './rightSizing.ts';
import { PERIODS } from './useHistory.ts';

const MIB = 2 ** 20;

interface Row {
  readonly name: string;
  readonly asked: Resources;
  readonly used: Resources;
  /** Days of measurements; by default a week. */
  readonly days?: number;
  readonly killedAtBytes?: number;
  readonly suggested: Resources | undefined;
  readonly oversized?: 'cpus' | 'mem';
}

const ROWS: readonly Row[] = [
  {
    name: 'lowers CPU before memory',
    asked: { cpus: 1000, mem: 1000 * MIB },
    used: { cpus: 100, mem: 100 * MIB },
    suggested: { cpus: 120, mem: 1000 * MIB },
    oversized: 'cpus',
  },
  {
    name: 'leaves CPU unchanged while lowering memory, even if CPU could be lowered too',
    asked: { cpus: 200, mem: 1000 * MIB },
    used: { cpus: 100, mem: 100 * MIB },
    suggested: { cpus: 200, mem: 120 * MIB },
    oversized: 'mem',
  },
  {
    name: 'does not treat a small CPU request as oversized',
    asked: { cpus: 40, mem: 1000 * MIB },
    used: { cpus: 5, mem: 100 * MIB },
    suggested: { cpus: 40, mem: 120 * MIB },
    oversized: 'mem',
  },
  {
    name: 'lowers only one resource when both requests are slightly too large',
    asked: { cpus: 200, mem: 200 * MIB },
    used: { cpus: 150, mem: 150 * MIB },
    suggested: { cpus: 180, mem: 200 * MIB },
  },
  {
    name: 'raises CPU and memory when both requests are too small',
    asked: { cpus: 100, mem: 100 * MIB },
    used: { cpus: 100, mem: 100 * MIB },
    suggested: { cpus: 120, mem: 120 * MIB },
  },
  {
    name: 'makes no suggestion until a full week is measured',
    asked: { cpus: 1000, mem: 1000 * MIB },
    used: { cpus: 100, mem: 100 * MIB },
    days: PERIODS - 1,
    suggested: undefined,
  },
  {
    name: 'suggests more memory immediately after an OOM kill, and lowers nothing yet',
    asked: { cpus: 1000, mem: 100 * MIB },
    used: {},
    days: 0,
    killedAtBytes: 100 * MIB,
    suggested: { cpus: 1000, mem: 120 * MIB },
  },
  {
    name: 'makes no further suggestion once memory was raised after an OOM kill',
    asked: { cpus: 1000, mem: 120 * MIB },
    used: {},
    days: 0,
    killedAtBytes: 100 * MIB,
    suggested: undefined,
  },
];

test.each(ROWS)('$name', ({ asked, used, days = PERIODS, killedAtBytes = 0, ...right }) => {
  const peaks = Array.from({ length: days + 1 }, () => ({ used, killedAtBytes }));
  const found = decideSuggestion(asked, { peaks, starts: [] });
  expect(found?.suggested).toEqual(right.suggested);
  expect(found?.oversized).toBe(right.oversized);
});

test("does not suggest less memory than a task's runner adds", () => {
  const peak = { used: { cpus: 10, mem: 16 * MIB }, killedAtBytes: 0 };
  const highs = { peaks: Array.from({ length: PERIODS + 1 }, () => peak), starts: [] };
  expect(decideSuggestion({ cpus: 20, mem: 96 * MIB }, highs, 64 * MIB)).toMatchObject({
    suggested: { mem: 80 * MIB },
    oversized: undefined,
  });
});
