import { expect, test } from '@jest/globals';
import { KUEUE_LABEL, QUEUE_LABEL } from '../../../../common/model/queues.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { type GuestShape, guestPod } from '../../../../test/support/guestPod.ts';
import type { OwnerObject } from '../../tasks/ownerKinds.ts';
import type { GuestPod } from '../rules/members.ts';
import { decideLastEnd, jobLimitsOf } from './decideLastEnd.ts';

const waiting = (shape: GuestShape = {}) => guestPod('w', 'gated', { owner: 'Job/a', ...shape });
const running = (shape: GuestShape = {}) =>
  guestPod('r', 'ready', { owner: 'Job/a', status: { startTime: isoTime(10_000) }, ...shape });
const limit = (seconds: number) => ({
  [QUEUE_LABEL]: 'q',
  [KUEUE_LABEL.maxRunSeconds]: String(seconds),
});
const own = (activeDeadlineSeconds: number) => ({ spec: { activeDeadlineSeconds } });

interface Row {
  readonly when: string;
  readonly pods: readonly GuestPod[];
  readonly spec?: OwnerObject['spec'];
  readonly labels?: Record<string, string>;
  readonly hasQueues?: boolean;
  readonly minCount?: number;
  readonly end: number;
}

// biome-ignore format: a table
test.each<Row>([
  { when: 'nothing limits them', pods: [running()], end: Infinity },
  { when: 'each Pod has a deadline', pods: [waiting(own(50)), running(own(60))], end: 1050 },
  { when: 'a running Pod has a deadline', pods: [running(own(60))], end: 70 },
  { when: 'the Job has a deadline', pods: [running()], ...own(500), end: 500 },
  { when: "the Pod's deadline is earlier", pods: [running(own(60))], ...own(500), end: 70 },
  { when: 'the Job was resumed since it was read', pods: [running({ createdMs: 5_000 })], ...own(500), end: 505 },
  { when: 'the only Pod has waited for 1,000 s', pods: [waiting()], ...own(500), end: 1800 },
  { when: 'the only Pod has waited for 100 s', pods: [waiting({ createdMs: 900_000 })], ...own(500), end: 1620 },
  { when: 'one Pod waits beside another', pods: [waiting(), running()], ...own(500), minCount: 2, end: Infinity },
  { when: 'the Pods start one by one', pods: [waiting()], spec: { activeDeadlineSeconds: 500, parallelism: 2 }, end: Infinity },
  { when: 'they start as a gang', pods: [waiting(), waiting()], spec: { activeDeadlineSeconds: 500, parallelism: 9, completions: 2 }, minCount: 2, end: 1800 },
  { when: "the Job has Kueue's limit", pods: [running({ labels: limit(5) })], labels: limit(90), hasQueues: true, end: 100 },
  { when: "the Job's owner has one", pods: [running({ guest: { reading: { of: { kind: 'JobSet', name: 'a' }, maxRunSeconds: 200 } } })], labels: limit(90), hasQueues: true, end: 210 },
  { when: 'a bare Pod has one', pods: [running({ owner: '', labels: limit(5) })], hasQueues: true, end: 15 },
  { when: 'the namespace has no queues', pods: [running()], labels: limit(90), end: Infinity },
])('if $when, Pods that start at 1,000 s end by $end s', ({ pods, spec = {}, labels = {}, hasQueues = false, minCount = 1, end }) => {
  const limits = jobLimitsOf({ metadata: { name: 'a', labels }, spec });
  const lastEnd = decideLastEnd({ pods, limitsOf: () => limits, hasQueues, minCount, nowMs: 1_000_000 });
  expect(lastEnd(1_000_000)).toBe(end * 1000);
});
