import { expect, test } from '@jest/globals';
import type { Resources } from '../../../../../common/model/resources.ts';
import { confidenceOf } from './confidence.ts';
import { decideSuggestion } from './rightSizing.ts';
import type { ScalingTarget } from './scalingTargets.ts';
import { EMPTY_HISTORY, PERIODS } from './useHistory.ts';

const DAY = 86_400_000;
const MIB = 2 ** 20;

interface Row {
  readonly name: string;
  readonly asked: Resources;
  readonly used: Resources;
  /** Days of measurements; by default a week. */
  readonly days?: number;
  readonly targets?: readonly ScalingTarget[];
  readonly killedAtBytes?: number;
  readonly suggested: Resources | undefined;
  readonly oversized?: 'cpus' | 'mem';
}

const aimAt = (percent: number, more: Partial<ScalingTarget> = {}): ScalingTarget => ({
  autoscaler: 'web',
  resource: 'cpus',
  percent,
  ...more,
});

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
    name: 'makes no suggestion until an hour is measured',
    asked: { cpus: 1000, mem: 1000 * MIB },
    used: { cpus: 100, mem: 100 * MIB },
    days: 0.04,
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
  {
    name: 'lowers CPU with a wide margin after six hours',
    asked: { cpus: 1000, mem: 1000 * MIB },
    used: { cpus: 100, mem: 100 * MIB },
    days: 0.25,
    suggested: { cpus: 150, mem: 1000 * MIB },
  },
  {
    name: 'narrows the margin after a day',
    asked: { cpus: 1000, mem: 1000 * MIB },
    used: { cpus: 100, mem: 100 * MIB },
    days: 1,
    suggested: { cpus: 130, mem: 1000 * MIB },
  },
  {
    name: 'lowers no memory before a week is measured, although the CPU fits',
    asked: { cpus: 130, mem: 1000 * MIB },
    used: { cpus: 100, mem: 100 * MIB },
    days: 6.9,
    suggested: { cpus: 130, mem: 1000 * MIB },
  },
  {
    name: 'raises no request for the wide margin',
    asked: { cpus: 120, mem: 120 * MIB },
    used: { cpus: 100, mem: 100 * MIB },
    days: 0.25,
    suggested: { cpus: 120, mem: 120 * MIB },
  },
  {
    name: 'keeps the peak within the strictest target of an autoscaler',
    asked: { cpus: 200, mem: 16 * MIB },
    used: { cpus: 70, mem: 8 * MIB },
    targets: [aimAt(40), aimAt(60)],
    suggested: { cpus: 180, mem: 16 * MIB },
  },
  {
    name: 'lowers memory if an autoscaler needs the whole CPU request',
    asked: { cpus: 1000, mem: 1000 * MIB },
    used: { cpus: 300, mem: 100 * MIB },
    targets: [aimAt(20)],
    oversized: 'mem',
    suggested: { cpus: 1000, mem: 120 * MIB },
  },
  {
    name: 'keeps the peak within a target for memory',
    asked: { cpus: 120, mem: 300 * MIB },
    used: { cpus: 100, mem: 100 * MIB },
    targets: [aimAt(50, { resource: 'mem' })],
    suggested: { cpus: 120, mem: 200 * MIB },
  },
  {
    name: 'keeps the request under a target for one container',
    asked: { cpus: 1000, mem: 16 * MIB },
    used: { cpus: 100, mem: 8 * MIB },
    targets: [aimAt(80, { container: 'app' })],
    suggested: { cpus: 1000, mem: 16 * MIB },
  },
];

test.each(ROWS)(
  '$name',
  ({ asked, used, days = PERIODS, killedAtBytes = 0, targets = [], ...right }) => {
    const peaks = Array.from({ length: days + 1 }, () => ({ used, killedAtBytes }));
    const history = { ...EMPTY_HISTORY, peaks, newestMs: (days % 1) * DAY };
    const found = decideSuggestion(asked, history, {
      confidence: confidenceOf(history, DAY),
      targets,
    });
    expect(found?.suggested).toEqual(right.suggested);
    expect(found?.oversized).toBe(right.oversized);
  },
);

test("does not suggest less memory than a task's runner adds", () => {
  const peak = { used: { cpus: 10, mem: 16 * MIB }, killedAtBytes: 0 };
  const highs = { peaks: Array.from({ length: PERIODS + 1 }, () => peak), starts: [] };
  expect(
    decideSuggestion({ cpus: 20, mem: 96 * MIB }, highs, {
      confidence: 'High',
      targets: [],
      runnerBytes: 64 * MIB,
    }),
  ).toMatchObject({
    suggested: { mem: 80 * MIB },
    oversized: undefined,
  });
});
