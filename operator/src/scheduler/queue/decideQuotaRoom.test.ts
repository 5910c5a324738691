import { expect, test } from '@jest/globals';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { decideQuotaRoom, quotaCharges, type ResourceQuota } from './decideQuotaRoom.ts';

const resources = {
  requests: { cpu: '500m', memory: '1Gi' },
  limits: { cpu: '2', 'nvidia.com/gpu': '1' },
};
const POD: Pod = {
  metadata: { name: 'shop' },
  spec: { priorityClassName: 'high', containers: [{ name: 'task', image: 'shop:1', resources }] },
};

const roomIn = (quotas: readonly Omit<ResourceQuota, 'metadata'>[], promised: Pod[] = []) =>
  decideQuotaRoom(
    quotaCharges(
      quotas.map((quota, index) => ({ metadata: { name: `quota-${index}` }, ...quota })),
      POD,
      promised,
    ),
  );

test.each([
  { entry: 'pods', hard: '5', used: '2', pods: 3 },
  { entry: 'count/pods', hard: '1', used: '2', pods: 0 },
  { entry: 'cpu', hard: '2', used: '100m', pods: 3 },
  { entry: 'requests.memory', hard: '4Gi', used: '1536Mi', pods: 2 },
  { entry: 'limits.cpu', hard: '5', used: '0', pods: 2 },
  { entry: 'requests.nvidia.com/gpu', hard: '4', used: '3', pods: 1 },
  { entry: 'limits.nvidia.com/gpu', hard: '0', used: '0', pods: undefined },
  { entry: 'services', hard: '0', used: '0', pods: undefined },
])('$entry with $used of $hard used admits $pods Pods', ({ entry, hard, used, pods }) => {
  const status = { hard: { [entry]: hard }, used: { [entry]: used } };
  expect(roomIn([{ status }])?.pods).toBe(pods);
});

test('the tightest quota decides, after the promised Pods are counted', () => {
  const quotas = [{ status: { hard: { pods: '9' } } }, { status: { hard: { cpu: '2' } } }];
  expect(roomIn(quotas, [POD])).toEqual({ pods: 3, quota: 'quota-1', entry: 'cpu' });
});

test.each([
  { scopeName: 'NotBestEffort', operator: 'Exists', pods: 1 },
  { scopeName: 'BestEffort', operator: 'Exists', pods: undefined },
  { scopeName: 'Terminating', operator: 'Exists', pods: undefined },
  { scopeName: 'PriorityClass', operator: 'In', values: ['high'], pods: 1 },
  { scopeName: 'PriorityClass', operator: 'NotIn', values: ['high'], pods: undefined },
  { scopeName: 'PriorityClass', operator: 'DoesNotExist', pods: undefined },
])('a quota with the scope $scopeName $operator admits $pods Pods', ({ pods, ...scope }) => {
  const spec = { scopeSelector: { matchExpressions: [scope] } };
  expect(roomIn([{ spec, status: { hard: { pods: '1' } } }])?.pods).toBe(pods);
});

test('the overhead of a RuntimeClass leaves a Pod in the scope BestEffort', () => {
  const spec = { overhead: { cpu: '100m' }, containers: [{ name: 'task', image: 'shop:1' }] };
  const quota = {
    metadata: { name: 'lean' },
    spec: { scopes: ['BestEffort'] },
    status: { hard: { pods: '1' } },
  };
  expect(decideQuotaRoom(quotaCharges([quota], { ...POD, spec }, []))?.pods).toBe(1);
});
