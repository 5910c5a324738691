import { expect, test } from '@jest/globals';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { gangFacts, gangMember } from '../../../../test/support/guestGang.ts';
import type { GuestShape, Phase } from '../../../../test/support/guestPod.ts';
import { decideGuestGang } from '../decideGuestGang.ts';
import type { GuestPod } from '../rules/members.ts';
import { decideStuckGang, type StuckPlan } from './decideStuckGang.ts';

const at = (minutes: number) => isoTime(minutes * 60_000);
const member = (name: string, phase: Phase, shape: GuestShape = {}) =>
  gangMember(name, phase, { size: 2 }, { admittedAs: { timesOut: true }, ...shape });
const NO_IMAGE = { name: 'app', state: { waiting: { reason: 'ImagePullBackOff' } } };
const stuck = (shape: GuestShape = {}) =>
  member('s', 'starting', { status: { containerStatuses: [NO_IMAGE] }, ...shape });
/** The container `app` of one CPU is stuck, and another one runs. */
const beside = (cpu: string) =>
  stuck({
    spec: {
      containers: [
        { name: 'app', image: 'app', resources: { requests: { cpu: '1' } } },
        { name: 'other', image: 'app', resources: { requests: { cpu } } },
      ],
    },
    status: { containerStatuses: [NO_IMAGE, { name: 'other', state: { running: {} } }] },
  });
const [A, B, STUCK, WAITS] = [
  member('a', 'ready'),
  member('b', 'ready'),
  stuck(),
  member('w', 'gated'),
];
const message = expect.stringMatching(
  /^member s on node-1 is stuck \(.*ImagePullBackOff/,
) as unknown as string;
const warning = (outcome: string) => ({
  pod: expect.objectContaining({ metadata: expect.objectContaining({ name: 's' }) }),
  reason: 'GangIncomplete',
  message: expect.stringContaining(outcome),
});
const fault = (reason: string, text: string) => ({
  reason,
  message: expect.stringContaining(text),
});
const OLD = { message: 'before', timeouts: 1 };
const STOPPED = { ...OLD, stoppedAt: at(59.75) };
const timer = (since: number, timeouts = 0) => ({
  record: { message, timeouts, since: at(since) },
  wakeAtMs: (since + 30) * 60_000,
  warning: warning(`evicted unless it runs by ${at(since + 30)}`),
});

// biome-ignore format: a table
test.each<{ when: string; pods: GuestPod[]; record?: StuckPlan['record']; leadsSinceMs?: number; plan: object }>([
  { when: 'all members run', pods: [A, B], plan: {} },
  { when: 'all members wait', pods: [WAITS], record: { ...OLD, since: at(1) }, plan: {} },
  { when: 'a member gets stuck', pods: [A, STUCK], plan: timer(60) },
  { when: 'it has been stuck for 29 minutes', pods: [A, STUCK], record: { ...OLD, since: at(31) }, plan: timer(31, 1) },
  { when: 'the record is older than the gang', pods: [member('a', 'ready', { createdMs: 3_000_000 }), stuck({ createdMs: 3_300_000 })], record: { ...OLD, since: at(1) }, plan: timer(50, 1) },
  { when: 'only a sidecar runs', pods: [A, beside('100m')], plan: timer(60) },
  { when: 'only a sidecar is stuck', pods: [A, beside('2')], plan: {} },
  { when: 'the gang has enough other members', pods: [A, B, STUCK], plan: {} },
  { when: 'another member serves', pods: [member('a', 'ready', { owner: 'Deployment/web' }), STUCK], plan: { warning: warning('not evicted, because other members serve') } },
  { when: 'an older release has admitted a member', pods: [member('a', 'ready', { admittedAs: {} }), STUCK], plan: { warning: warning('before Mezzo was upgraded') } },
  { when: 'it has been stuck for 30 minutes', pods: [A, STUCK], record: { ...OLD, since: at(30) }, plan: { record: { message, timeouts: 1, since: at(30) }, wakeAtMs: 3_630_000, warning: warning('is evicted once'), due: { record: { message, timeouts: 2, stoppedAt: at(60) }, pods: [A, STUCK] } } },
  { when: 'a member is protected then', pods: [member('a', 'ready', { guest: { isEvictable: false } }), STUCK], record: { ...OLD, since: at(30) }, plan: { record: { message, timeouts: 1, since: at(30) }, wakeAtMs: 3_630_000, warning: warning('a member is protected') } },
  { when: 'the error has just gone', pods: [A, B], record: { ...OLD, since: at(40) }, plan: { record: { ...OLD, since: at(40), clearSince: at(60) }, wakeAtMs: 4_200_000 } },
  { when: 'it has been gone for 10 minutes', pods: [A, B], record: { ...OLD, since: at(40), clearSince: at(50) }, plan: {} },
  { when: 'the gang is not ready then', pods: [A, member('b', 'starting')], record: { ...OLD, since: at(40), clearSince: at(50) }, plan: { record: { ...OLD, clearSince: at(50) } } },
  { when: 'it is not ready, but has never timed out', pods: [A, member('b', 'starting')], record: { ...OLD, timeouts: 0, clearSince: at(50) }, plan: {} },
  { when: 'a stop is recorded', pods: [A, member('r', 'admitted')], record: STOPPED, plan: { record: STOPPED, victims: [A], fault: fault('GangStopping', 'being stopped: before'), wakeAtMs: 3_605_000 } },
  { when: 'the last member is stopping', pods: [member('l', 'leaving', { createdMs: 3_590_000 }), member('m', 'leaving')], record: STOPPED, plan: { record: STOPPED, victims: [], fault: fault('GangStopping', 'before'), wakeAtMs: 3_605_000 } },
  { when: 'the stop has failed for 30 s', pods: [A, STUCK], record: { ...OLD, stoppedAt: at(59.5) }, plan: timer(60, 1) },
  { when: 'a new leader completes an old stop', pods: [A], record: { ...OLD, stoppedAt: at(1) }, leadsSinceMs: 3_590_000, plan: expect.objectContaining({ victims: [A] }) },
  { when: 'the stop is complete', pods: [WAITS, member('l', 'leaving')], record: STOPPED, plan: { record: { ...OLD, retryAt: at(60.5), waitingUid: 'w' }, fault: fault('GangBackOff', `tries again at ${at(60.5)}`), wakeAtMs: 3_630_000 } },
  { when: 'its first waiting Pod is still there', pods: [member('x', 'gated'), WAITS], record: { ...OLD, retryAt: at(70), waitingUid: 'w' }, plan: expect.objectContaining({ wakeAtMs: 4_200_000 }) },
  { when: 'its waiting Pods were replaced', pods: [WAITS], record: { ...OLD, retryAt: at(70), waitingUid: 'gone' }, plan: { record: { ...OLD, retryAt: at(60) } } },
  { when: 'its Job has not created Pods since the back-off', pods: [], record: { ...OLD, retryAt: at(50) }, plan: { record: { ...OLD, retryAt: at(50) }, wakeAtMs: 3_660_000 } },
  { when: 'no Pod has come for 11 minutes', pods: [], record: { ...OLD, retryAt: at(49) }, plan: {} },
])('after an hour, if $when', ({ pods, record, leadsSinceMs = 0, plan }) => {
  const facts = { ...gangFacts(pods), leadsSinceMs, nowMs: 3_600_000 };
  expect(decideStuckGang({ ...facts, gang: decideGuestGang(facts), record })).toEqual(plan);
});
