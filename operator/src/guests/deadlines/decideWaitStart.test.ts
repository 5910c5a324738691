import { expect, test } from '@jest/globals';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { guestPod } from '../../../../test/support/guestPod.ts';
import type { GuestPod } from '../rules/members.ts';
import { decideWaitStart } from './decideWaitStart.ts';

const at = (seconds: number) => isoTime(seconds * 1000);
const WAITING = guestPod('w', 'gated', { createdMs: 10_000 });
const running = (start: number) => guestPod('r', 'ready', { status: { startTime: at(start) } });
const ended = (end: number) =>
  guestPod('e', 'succeeded', {
    status: {
      startTime: at(1),
      containerStatuses: [
        { name: 'app', state: { terminated: { exitCode: 0, finishedAt: at(end) } } },
      ],
    },
  });

// biome-ignore format: a table
test.each<{ when: string; pod?: GuestPod; others?: GuestPod[]; isPreempted?: boolean; seen?: number; since: number | undefined }>([
  { when: 'no Pod has run', since: 10 },
  { when: 'another Pod runs', others: [running(20)], since: undefined },
  { when: 'the last Pod has ended', others: [ended(50), ended(30)], since: 50 },
  { when: 'it ended 2 s ago', others: [ended(98)], since: 98 },
  { when: 'it ended 1 s ago', others: [ended(99)], since: undefined },
  { when: 'it has ended just now', others: [ended(100)], since: undefined },
  { when: "its node's clock is ahead", others: [ended(150)], since: 100 },
  { when: 'it was deleted', others: [guestPod('l', 'leaving', { status: { startTime: at(1) } })], since: 30 },
  { when: 'it was deleted before it started', others: [guestPod('l', 'leaving')], since: 10 },
  { when: 'a Pod that is gone was seen running', seen: 70, since: 70 },
  { when: 'a running Pod is preempted', pod: running(45), others: [running(41)], isPreempted: true, since: 45 },
  { when: 'a starting Pod is preempted', pod: guestPod('s', 'starting', { createdMs: 5_000 }), isPreempted: true, since: 5 },
  { when: 'another Pod has run for the whole deadline', pod: running(45), others: [running(40)], isPreempted: true, since: undefined },
])('at 100 s, if $when, a Job of 60 s is owed the time since $since', ({ pod = WAITING, others = [], isPreempted = false, seen, since }) => {
  const facts = { pod, pods: [pod, ...others], isPreempted, ownMs: 60_000, seenRunningMs: seen && seen * 1000, nowMs: 100_000 };
  expect(decideWaitStart(facts)).toBe(since && since * 1000);
});
