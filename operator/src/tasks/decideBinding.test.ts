import { expect, test } from '@jest/globals';
import { AGENT_GATE, ANNOTATION } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { BIND_LIMIT_MS, decideBinding } from './decideBinding.ts';
import { whyUnbound } from './whyUnbound.ts';

const MADE = '2026-01-01T00:00:00Z';
const MADE_MS = Date.parse(MADE);

const pod = (spec: Partial<Pod['spec']> = {}, metadata: Partial<Pod['metadata']> = {}): Pod => ({
  metadata: {
    name: 'shop-0a1b-0-0',
    ownerReferences: [
      { apiVersion: 'mezzo.dev/v1alpha1', kind: 'ServiceJob', name: 'shop', uid: 'u' },
    ],
    annotations: { [ANNOTATION.agent]: 'node-1' },
    creationTimestamp: MADE,
    ...metadata,
  },
  spec: { containers: [], ...spec },
});
const gated = { schedulingGates: [{ name: AGENT_GATE }] };

test.each<[string, Pod, string | undefined, number, string]>([
  ['with its gate is handed over', pod(gated), undefined, 0, 'handOver'],
  ['without it is waited for', pod(), undefined, 0, 'wait'],
  ['that takes too long is given up', pod(), undefined, BIND_LIMIT_MS, 'giveUp'],
  ['that can no longer be bound is given up', pod(gated), 'its claim is gone', 0, 'giveUp'],
  ['with a node is left alone', pod({ nodeName: 'node-2' }), 'NodeCordoned', BIND_LIMIT_MS, 'none'],
  [
    'that is being deleted is left alone',
    pod({}, { deletionTimestamp: MADE }),
    undefined,
    0,
    'none',
  ],
])('a task %s', (_what, task, fault, afterMs, kind) => {
  expect(decideBinding(task, fault, MADE_MS + afterMs).kind).toBe(kind);
});

test("does not blame the agent when another controller's scheduling gate blocks the Pod", () => {
  const schedulingGates = [{ name: 'queue.example.com/admission' }];
  expect(decideBinding(pod({ schedulingGates }), undefined, MADE_MS + BIND_LIMIT_MS)).toEqual({
    kind: 'giveUp',
    why: 'its scheduling gate queue.example.com/admission was not removed within 11 minutes',
    isAgentsFault: false,
  });
});

test.each<[string, Partial<Pod['spec']>, RegExp]>([
  [
    'its claims for volumes',
    { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    /^waits for kube-scheduler to bind it with its claims; see kubectl describe pvc data$/,
  ],
  [
    'its claims for devices',
    { resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }] },
    /^waits for kube-scheduler to bind it with its claims; see kubectl describe pod shop-0a1b-0-0/,
  ],
  [
    'the gate of a webhook',
    { schedulingGates: [{ name: AGENT_GATE }, { name: 'queue.example.com/admission' }] },
    /^waits until its scheduling gate queue.example.com\/admission is removed/,
  ],
])('an unbound task reports that it is waiting for %s', (_what, spec, why) => {
  expect(whyUnbound(pod(spec))).toMatch(why);
});
