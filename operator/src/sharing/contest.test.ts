import { expect, test } from '@jest/globals';
import { isoTime } from '../../../common/model/timestamps.ts';
import { type ContestRecords, contestIn, safeForMs } from './contest.ts';

const MINUTE_MS = 60_000;
const at = (minute: number): string => isoTime(minute * MINUTE_MS);

const lost = (minute: number, more: { rule?: string; contestSince?: string } = {}) => ({
  rule: 'ReclaimFairShare',
  at: at(minute),
  ...more,
});

const reclaimed = (minute: number, more: object = {}) => ({
  rule: 'ReclaimFairShare',
  phase: 'Completed',
  startedAt: at(minute),
  finishedAt: at(minute),
  ...more,
});

interface Row extends ContestRecords {
  readonly pod: string;
  readonly startsAt: number;
  readonly minutes: number;
}

// biome-ignore format: one row per case
const ROWS: readonly Row[] = [
  { pod: 'has reclaimed 10 minutes after a loss', preempted: [lost(60)], preemptions: [reclaimed(70)], startsAt: 70, minutes: 10 },
  { pod: 'is still being freed capacity for', preempted: [lost(60)], preemptions: [reclaimed(70, { phase: 'Held', finishedAt: undefined })], startsAt: 75, minutes: 15 },
  { pod: 'returns in the second round', preempted: [lost(80, { contestSince: at(60) })], preemptions: [reclaimed(90)], startsAt: 90, minutes: 30 },
  { pod: 'has outlived the loss of a sibling', preempted: [lost(75, { contestSince: at(60) })], preemptions: [reclaimed(70)], startsAt: 70, minutes: 10 },
  { pod: 'returns on the second day', preempted: [lost(1500, { contestSince: at(60) })], preemptions: [reclaimed(1510)], startsAt: 1510, minutes: 240 },
  { pod: 'returns just before the contest ends', preempted: [lost(60)], preemptions: [reclaimed(539)], startsAt: 539, minutes: 240 },
  { pod: 'returns eight hours after the last loss', preempted: [lost(60)], preemptions: [reclaimed(540)], startsAt: 540, minutes: 0 },
  { pod: 'is older than the contest', preempted: [lost(60)], preemptions: [reclaimed(70)], startsAt: 50, minutes: 0 },
  { pod: 'borrows free capacity after the reclaim', preempted: [lost(60)], preemptions: [reclaimed(70)], startsAt: 71, minutes: 0 },
  { pod: 'starts again on free capacity', preempted: [lost(60)], preemptions: [], startsAt: 70, minutes: 0 },
  { pod: 'has no record of its reclaim', preempted: [lost(80, { contestSince: at(60) })], startsAt: 90, minutes: 0 },
  { pod: 'reclaimed before the loss', preempted: [lost(60)], preemptions: [reclaimed(50, { finishedAt: at(70) })], startsAt: 70, minutes: 0 },
  { pod: 'follows an abandoned reclaim', preempted: [lost(60)], preemptions: [reclaimed(70, { phase: 'Abandoned' })], startsAt: 70, minutes: 0 },
  { pod: 'has come back by its guarantee', preempted: [lost(60)], preemptions: [reclaimed(70, { rule: 'ReclaimGuarantee' })], startsAt: 70, minutes: 10 },
  { pod: 'replaces the victim of a guarantee', preempted: [lost(60, { rule: 'ReclaimGuarantee' })], preemptions: [reclaimed(70)], startsAt: 70, minutes: 0 },
  { pod: 'got its capacity by priority', preempted: [lost(60)], preemptions: [reclaimed(70, { rule: 'PriorityWithinRole' })], startsAt: 70, minutes: 0 },
];

test.each(ROWS)(
  'a Pod that $pod is safe for $minutes minutes',
  ({ startsAt, minutes, ...records }) => {
    const contest = contestIn(records);
    expect(contest ? safeForMs(contest, startsAt * MINUTE_MS) : 0).toBe(minutes * MINUTE_MS);
  },
);

test('a Pod is safe if it starts within the second in which the reclaim ended', () => {
  const contest = contestIn({ preempted: [lost(60)], preemptions: [reclaimed(70)] });
  const isSafe = (ms: number) => contest && safeForMs(contest, 70 * MINUTE_MS + ms) > 0;
  expect([999, 1001].map(isSafe)).toEqual([true, false]);
});
