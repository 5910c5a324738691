import { expect, test } from '@jest/globals';
import { NO_AGENT } from '../../../common/model/guest.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { type GuestShape, guestPod, type Phase } from '../../../test/support/guestPod.ts';
import { decideUnbound, type NodeFacts, type UnboundStep } from './decideUnbound.ts';

const VICTIM = guestPod('victim', 'leaving', {
  status: {
    conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'PreemptionByScheduler' }],
  },
});
const BARE: GuestShape = { owner: '', guest: { tier: 'production' } };

interface Row extends Partial<NodeFacts> {
  readonly when: string;
  readonly phase?: Phase;
  readonly shape?: GuestShape;
  readonly isLimited?: boolean;
  /** Since the admission. */
  readonly seconds?: number;
  readonly kind: UnboundStep['kind'] | undefined;
}

// biome-ignore format: a table
test.each<Row>([
  { when: 'it is bound', phase: 'starting', shape: { spec: { schedulerName: 'volcano' } }, kind: undefined },
  { when: 'it holds no capacity', shape: { annotations: { [ANNOTATION.agent]: NO_AGENT } }, kind: undefined },
  { when: 'kube-scheduler has not tried it', phase: 'admitted', kind: undefined },
  { when: 'it has another scheduler', phase: 'admitted', shape: { spec: { schedulerName: 'volcano' } }, kind: 'leaveNode' },
  { when: 'it has been refused for 29 s', seconds: 29, kind: 'keep' },
  { when: 'it has been refused for 30 s', seconds: 30, kind: 'leaveNode' },
  { when: 'a blocking Pod fills its node', seconds: 30, hasBlockingPod: true, kind: 'keep' },
  { when: "kube-scheduler's victim is stopping", hasRoom: false, pods: [guestPod('other', 'ready'), VICTIM], kind: 'keep' },
  { when: 'that victim is stuck', hasRoom: false, pods: [VICTIM], seconds: 60, kind: 'waitAgain' },
  { when: 'its capacity is gone', hasRoom: false, pods: [guestPod('other', 'leaving')], isLimited: true, kind: 'waitAgain' },
  { when: 'nothing would replace it, under a limit', hasRoom: false, shape: BARE, isLimited: true, kind: 'leaveNode' },
  { when: 'nothing would replace it, without a limit', hasRoom: false, shape: BARE, kind: 'waitAgain' },
  { when: 'it has no controller, but is preemptible', hasRoom: false, shape: { owner: '' }, isLimited: true, kind: 'waitAgain' },
  { when: 'it is production, but has a controller', hasRoom: false, shape: { guest: { tier: 'production' } }, isLimited: true, kind: 'waitAgain' },
])('if $when, the step is $kind', ({ phase = 'unschedulable', shape, isLimited = false, seconds = 0, kind, ...node }) => {
  const pod = guestPod('a', phase, { createdMs: 5_000, annotations: { [ANNOTATION.agent]: 'node-1' }, ...shape });
  const nowMs = 5_000 + seconds * 1000;
  const facts = { node: () => ({ pods: [], hasBlockingPod: false, hasRoom: true, ...node }), isLimited: () => isLimited, nowMs };
  expect(decideUnbound(pod, facts)).toEqual(kind === 'keep' ? { kind, untilMs: nowMs + 2_000 } : kind && { kind });
});
