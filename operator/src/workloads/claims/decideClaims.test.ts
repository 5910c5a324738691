import { expect, test } from '@jest/globals';
import type { PersistentVolumeClaim, StorageClass } from '../../../../common/schema/kubeObjects.ts';
import type { ClaimUse } from './claimUse.ts';
import { decideClaims } from './decideClaims.ts';

const claim = (
  spec: PersistentVolumeClaim['spec'] = { accessModes: ['ReadWriteOnce'] },
  phase: 'Pending' | 'Bound' | 'Lost' = 'Bound',
): PersistentVolumeClaim => ({ metadata: { name: 'data' }, spec, status: { phase } });

const judge = (use: Partial<ClaimUse>) =>
  decideClaims([
    {
      name: 'data',
      claim: claim(),
      volume: { metadata: { name: 'pv' }, spec: { accessModes: ['ReadWriteOnce'] } },
      reachedFrom: undefined,
      users: [],
      ...use,
    },
  ]);

const classOf = (volumeBindingMode: 'Immediate' | 'WaitForFirstConsumer'): StorageClass => ({
  metadata: { name: 'local' },
  volumeBindingMode,
});
const waiting = {
  claim: claim({ storageClassName: 'local' }, 'Pending'),
  storageClass: classOf('WaitForFirstConsumer'),
  volume: undefined,
};
const user = { pod: 'shop-0', agent: 'node-2' };

const on = (...values: readonly string[]) => ({
  attribute: 'hostname',
  operator: 'In',
  values,
  claim: 'data',
});

test.each<[string, Partial<ClaimUse>, RegExp]>([
  [
    'the claim does not exist',
    { claim: undefined },
    /data does not exist; create it, or correct claimName/,
  ],
  [
    'its volume is not provisioned yet',
    { claim: claim({ storageClassName: 'fast' }, 'Pending'), storageClass: classOf('Immediate') },
    /not bound to a volume yet; see kubectl describe pvc data/,
  ],
  [
    'its storage class does not exist',
    { claim: claim({ storageClassName: 'fsat' }, 'Pending') },
    /requests storage class fsat, which does not exist; create the class, or create claim data again/,
  ],
  [
    'it has no storage class',
    { claim: claim({}, 'Pending') },
    /names no storage class, and none is the default/,
  ],
  [
    'no statically provisioned volume fits it',
    { ...waiting, reachedFrom: [] },
    /data finds no volume: storage class local has no free volume that fits/,
  ],
  ['it lost its volume', { claim: claim({}, 'Lost') }, /has lost its volume/],
  ['it is a raw block device', { claim: claim({ volumeMode: 'Block' }) }, /raw block device/],
])('a task waits for its claim when %s', (_why, use, fault) => {
  expect(judge(use).fault).toMatch(fault);
});

test('a WaitForFirstConsumer claim is bound with the first Pod, and other tasks wait until it is bound', () => {
  const later = { boundLater: true, exclusive: 'data', constraints: [] };
  expect(judge(waiting)).toEqual({ ...later, oneByOne: true });
  expect(judge({ ...waiting, reachedFrom: ['node-1'] }).constraints).toEqual([on('node-1')]);
  expect(judge({ ...waiting, users: [user] }).busy).toMatch(/being bound for Pod shop-0$/);
});

test('does not kill waiting tasks while their claim is being bound', () => {
  const bound = claim({ storageClassName: 'local', volumeName: 'pv' }, 'Pending');
  const { fault, exceptWaiting } = judge({ claim: bound, users: [user] });
  expect(fault).toMatch(/not bound to a volume yet/);
  expect(exceptWaiting).toBe(true);
});

test('no task starts while a volume is being provisioned for an agent, even if no Pod uses the claim', () => {
  const made = claim(waiting.claim.spec, 'Pending');
  const annotations = { 'volume.kubernetes.io/selected-node': 'node-1' };
  const busy = judge({
    ...waiting,
    claim: { ...made, metadata: { name: 'data', annotations } },
  }).busy;
  expect(busy).toMatch(
    /data waits for its volume, which storage class local is provisioning for node node-1/,
  );
});

test('an ephemeral volume needs a WaitForFirstConsumer StorageClass only if constraints tie its Pod to an agent', () => {
  const verdict = (mode: 'Immediate' | 'WaitForFirstConsumer', isTied: boolean) =>
    decideClaims([], 'podTemplate', [{ name: 'scratch', storageClass: classOf(mode), isTied }]);
  const later = { boundLater: true, oneByOne: false, constraints: [] };
  expect(verdict('WaitForFirstConsumer', true)).toEqual(later);
  expect(verdict('Immediate', false)).toEqual(later);
  expect(verdict('Immediate', true).fault).toMatch(
    /volumes\[scratch\].ephemeral needs a storage class with volumeBindingMode/,
  );
});

test("excludes agents that have reached the volume driver's attach limit", () => {
  const full = { ...on('node-3'), operator: 'NotIn' };
  expect(judge({ fullAgents: ['node-3'] }).constraints).toEqual([full]);
});

test('restricts tasks to agents that can reach the volume, and to the agent that already mounts it', () => {
  expect(judge({ reachedFrom: ['node-1', 'node-2'], users: [user] })).toEqual({
    oneByOne: false,
    exclusive: 'data',
    constraints: [on('node-1', 'node-2'), on('node-2')],
  });
});

test('starts one task at a time until a volume that only one agent can mount is mounted', () => {
  expect(judge({})).toEqual({ oneByOne: true, exclusive: 'data', constraints: [] });
});

test('a ReadWriteMany volume adds no constraints', () => {
  const volume = { metadata: { name: 'pv' }, spec: { accessModes: ['ReadWriteMany'] } };
  expect(judge({ volume, users: [user] })).toEqual({ oneByOne: false, constraints: [] });
});

test('a ReadWriteOncePod claim is free once the Pod that mounts it has ended', () => {
  const once = claim({ accessModes: ['ReadWriteOncePod'] });
  expect(judge({ claim: once, users: [user] }).busy).toMatch(/mounted by Pod shop-0$/);
  expect(judge({ claim: once })).toEqual({
    oneByOne: true,
    exclusive: 'data',
    onePod: 'data',
    constraints: [],
  });
});
