import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isLeftToScheduler } from './leftToScheduler.ts';
import type { RevisionSpec } from './revisionSpec.ts';

const containers = [{ name: 'main', image: 'app:1' }];
const judge = (spec: object) =>
  isLeftToScheduler({ podTemplate: { spec: { containers, ...spec } } }, undefined);

test.each<[string, object, boolean]>([
  ['nothing special', { hostNetwork: true, volumes: [{ name: 'tmp', emptyDir: {} }] }, false],
  ['devices', { resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }] }, true],
  ['an inline disk volume', { volumes: [{ name: 'data', iscsi: { iqn: 'a' } }] }, true],
  ['a user namespace with hostNetwork', { hostNetwork: true, hostUsers: false }, true],
  [
    'a RestartAllContainers rule',
    {
      containers: [{ ...containers[0], restartPolicyRules: [{ action: 'RestartAllContainers' }] }],
    },
    true,
  ],
])('decides whether kube-scheduler binds a Pod that requests %s: %#', (_what, spec, isLeft) => {
  expect(judge(spec)).toBe(isLeft);
});

test('takes changes made by admission webhooks into account', () => {
  const template = { podTemplate: { spec: { containers } } } as RevisionSpec;
  const pod: Pod = {
    metadata: { name: 'a' },
    spec: { containers, schedulingGates: [{ name: 'queue.example.com/admission' }] },
  };
  expect(isLeftToScheduler(template, { kind: 'admitted', pod })).toBe(true);
  expect(isLeftToScheduler(template, { kind: 'undecided', isSizeUnknown: true })).toBe(true);
  expect(isLeftToScheduler(template, { kind: 'undecided', isSizeUnknown: false })).toBe(false);
});
