import { expect, test } from '@jest/globals';
import type { FormerTerm } from '../../../../common/model/formerTerm.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { guestPod } from '../../../../test/support/guestPod.ts';
import type { Checkpoint } from '../checkpoint.ts';
import { HOUR_MS } from '../useEntries.ts';
import { decideLeaderlessUse, decideUnmetered, type Takeover } from './decideTakeover.ts';

const TAKEOVER: Takeover = {
  scheduler: 'new',
  epoch: 5,
  startMs: 100,
  former: undefined,
  pods: [],
  poolOf: () => undefined,
  jobOf: () => 'Deployment/apps/web',
};
const former = (clockBehindMs: number) =>
  ({ startMs: 50, latestEndMs: 60, clockBehindMs }) satisfies FormerTerm;
const left = (meter: Checkpoint['meter'], epoch: number) => ({
  scheduler: 'old',
  epoch,
  meter,
  meteredUntilMs: 40,
  entries: [],
});

test.each([
  ['there was no leader', undefined, left('stopped', 4), 100],
  ['it left nothing', former(0), undefined, 60],
  ['it stopped', former(0), left('stopped', 4), 40],
  ['it crashed', former(0), left('running', 4), 60],
  ['an earlier leader stopped', former(0), left('stopped', 3), 60],
  ['its clock was behind', former(7), undefined, 67],
  ['its clock was far behind', former(70), undefined, 100],
])('how far the former leader has metered if %s', (_when, term, checkpoint, untilMs) => {
  const { leaderless } = decideUnmetered({ ...TAKEOVER, former: term }, checkpoint);
  expect(leaderless).toEqual([{ sinceMs: untilMs, untilMs: 100 }]);
});

const endedAt = (hours: number) => ({
  status: {
    containerStatuses: [
      { name: 'app', state: { terminated: { exitCode: 0, finishedAt: isoTime(hours * HOUR_MS) } } },
    ],
  },
});

// biome-ignore format: a table
test.each([
  { when: 'ran throughout', pod: guestPod('a', 'ready'), hours: [[1, 2, 1], [2, 2.5, 0.5]] },
  { when: 'started at 2:15', pod: guestPod('a', 'ready', { createdMs: 2.25 * HOUR_MS }), hours: [[2, 2.5, 0.25]] },
  { when: 'ended at 1:30', pod: guestPod('a', 'succeeded', endedAt(1.5)), hours: [[1, 2, 0.5]] },
  { when: 'had ended', pod: guestPod('a', 'succeeded', endedAt(1)), hours: [] },
  { when: 'failed without a node', pod: guestPod('a', 'failed', { ...endedAt(1.5), spec: { nodeName: '' } }), hours: [] },
  { when: 'waited', pod: guestPod('a', 'gated'), hours: [] },
])('between 1:00 and 2:30, a Pod that $when held $hours (from, until, CPU hours)', ({ pod, hours }) => {
  const entries = decideLeaderlessUse({ ...TAKEOVER, startMs: 2.5 * HOUR_MS, pods: [pod] }, { sinceMs: HOUR_MS, untilMs: 2.5 * HOUR_MS });
  expect(entries.filter(({ kind }) => kind === 'use').map(({ details }) => details)).toEqual(
    hours.map(([from = 0, until = 0, held]) => ({ sinceMs: from * HOUR_MS, untilMs: until * HOUR_MS, heldCpuHours: held, unmeasuredCpuHours: held, usedCpuHours: 0, heldMemoryGibHours: 0, unmeasuredMemoryGibHours: 0, usedMemoryGibHours: 0 })),
  );
});

test('no entry reaches past a full hour, so that each belongs to one day', () => {
  const takeover = { ...TAKEOVER, startMs: 24.25 * HOUR_MS, pods: [guestPod('a', 'ready')] };
  const ends = decideLeaderlessUse(takeover, {
    sinceMs: 23.5 * HOUR_MS,
    untilMs: takeover.startMs,
  }).map((entry) => entry.timestampMs);
  expect([...new Set(ends)]).toEqual([24 * HOUR_MS, 24.25 * HOUR_MS]);
});
