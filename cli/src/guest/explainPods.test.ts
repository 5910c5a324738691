import { expect, test } from '@jest/globals';
import { ADMISSION_GATE } from '../../../common/model/guest.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ownedPod } from '../../../test/support/ownedPod.ts';
import { explainPods } from './explainPods.ts';

const START = '2026-01-01T00:00:00Z';
const withMetadata = (pod: Pod, more: object): Pod => ({
  ...pod,
  metadata: { ...pod.metadata, ...more },
});
const after = (seconds: number, ...pods: readonly Pod[]): string =>
  explainPods({ pods, sets: [], events: [], now: new Date(Date.parse(START) + seconds * 1_000) });

test('the operator is suspected only once it has had time to explain a wait', () => {
  const gated = withMetadata(ownedPod('web-b', { gates: [ADMISSION_GATE] }), {
    creationTimestamp: START,
  });
  expect(after(5, gated)).toBe(
    '1 Pod waits: admission is under way, and normally takes a few seconds',
  );
  expect(after(20, gated)).toContain('check that it runs');
});

test('a Pod that a rollout has stopped does not count as failed', () => {
  const old = withMetadata(ownedPod('web-a'), { deletionTimestamp: START });
  expect(after(5, { ...old, status: { phase: 'Failed' } }, ownedPod('web-b'))).toBe(
    'no Pod waits for a node (1 Terminating, 1 Running)',
  );
});
