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
  { scopeName: 'NotTerminating', operator: 'Exists', pods: 1 },
  { scopeName: 'PriorityClass', operator: 'Exists', pods: 1 },
  { scopeName: 'PriorityClass', operator: 'NotIn', values: ['low'], pods: 1 },
  { scopeName: 'CrossNamespacePodAffinity', operator: 'Exists', pods: undefined },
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

test('of two equally tight quotas, the first is named', () => {
  const quota = { status: { hard: { pods: '2' } } };
  expect(roomIn([quota, quota])?.quota).toBe('quota-0');
});

const podWith = (spec: Partial<Pod['spec']>): Pod => ({ ...POD, spec: { ...POD.spec, ...spec } });
const limited = (cpu: string) => [{ name: 'c', image: 'c', resources: { limits: { cpu } } }];
const TIMED = { activeDeadlineSeconds: 60 };

// The quota has 10 CPUs of limits, for Pods with a deadline. By default a Pod has a limit of 2.
// biome-ignore format: a table
test.each<{ when: string; spec?: Partial<Pod['spec']>; promised?: Pod[]; replaced?: Pod; scope?: string; charge?: [needed: number, free: number] }>([
  { when: 'it is in the scope', charge: [2000, 10_000] },
  { when: 'it is in only one of two scopes', scope: 'BestEffort' },
  { when: 'the scope is for Pods without a deadline', scope: 'NotTerminating' },
  { when: 'an init container has a higher limit', spec: { initContainers: limited('3') }, charge: [3000, 10_000] },
  { when: 'the Pod has a limit of its own', spec: { resources: { limits: { cpu: '4' } } }, charge: [4000, 10_000] },
  { when: 'it has no limit', spec: { containers: [{ name: 'c', image: 'c' }] } },
  { when: 'one of two promised Pods is in the scope', promised: [POD, podWith(TIMED)], charge: [2000, 8000] },
  { when: 'it replaces a smaller Pod', replaced: podWith({ ...TIMED, containers: limited('500m') }), charge: [1500, 10_000] },
  { when: 'it replaces an equal Pod', replaced: podWith(TIMED) },
  { when: 'that Pod is outside the scope', replaced: POD, charge: [2000, 10_000] },
])('the charge of a Pod with a deadline if $when: $charge', ({ spec, promised = [], replaced, scope = 'Terminating', charge }) => {
  const quota = { metadata: { name: 'q', namespace: 'apps' }, spec: { scopes: ['Terminating', scope] }, status: { hard: { 'limits.cpu': '10' } } };
  const entry = { key: 'apps/q/limits.cpu', quota: 'q', entry: 'limits.cpu', total: 10_000 };
  expect(quotaCharges([quota], podWith({ ...TIMED, ...spec }), promised, replaced)).toEqual(charge ? [{ ...entry, needed: charge[0], free: charge[1] }] : []);
});
