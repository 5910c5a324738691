import { expect, test } from '@jest/globals';
import type { PlacementConstraint, TaskGroup } from '../../../../../common/model/job.ts';
import { LABEL, PLACEHOLDER_LABEL } from '../../../../../common/model/labels.ts';
import { inPools, POOL_ATTRIBUTE } from '../../../../../common/model/pools.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { poolChoice } from '../../../../../test/support/poolChoice.ts';
import { waitingGroup } from '../../../../../test/support/preemptionState.ts';
import { readPlacement } from '../../../placement/podRules/placementOf.ts';
import type { NodeDemand } from '../decideNodeDemand.ts';
import { OwnQuotas } from './ownQuotas.ts';
import { canGrow, describeCommand, isPlaceholder, placeholderPods } from './placeholderPod.ts';

const SETTINGS = { namespace: 'mezzo', priorityClass: 'low', image: 'pause', maxPods: 9 };
const demand = (group: Partial<TaskGroup> = {}, more: Partial<NodeDemand> = {}) => ({
  group: waitingGroup({ cpus: 1000 }, group),
  count: 1,
  ...more,
});
const podsFor = (...demands: NodeDemand[]) => placeholderPods(demands, SETTINGS, []);
const [PLAIN] = podsFor(demand()) as [Pod];
const OWNER = PLAIN.metadata.labels?.[PLACEHOLDER_LABEL];

const HOST = 'kubernetes.io/hostname';
const required = <T>(rule: T) => ({ requiredDuringSchedulingIgnoredDuringExecution: rule });
const having = (spec: Partial<Pod['spec']>) => ({
  placement: readPlacement({ metadata: { labels: { app: 'own' } }, spec }, 'apps'),
});
const term = (app: string) => ({ topologyKey: 'zone', labelSelector: { matchLabels: { app } } });
const copy = (app: string) => expect.objectContaining({ ...term(app), namespaces: ['apps'] });
const peers = (topologyKey: string, more = {}) => ({
  topologyKey,
  labelSelector: { matchLabels: { [PLACEHOLDER_LABEL]: OWNER } },
  ...more,
});
const tasks = (topologyKey: string, matchLabels: object = { [LABEL.jobUid]: 'vip' }) => ({
  topologyKey,
  labelSelector: { matchLabels },
  namespaces: ['apps'],
});
const atMost = (limit: number, attribute: string): PlacementConstraint => ({
  attribute,
  operator: 'MaxPerValue',
  limit,
});
const IN_LANE = { matchLabelKeys: ['mezzo.dev/placeholder-lane'] };
const NEAR = having({ affinity: { podAffinity: required([term('own'), term('db')]) } });
const PORT = having({
  containers: [{ name: 'a', image: '', ports: [{ containerPort: 80, hostPort: 80 }] }],
});

test('a placeholder has the size of its task and its overhead, and no scheduler binds it', () => {
  const [pod] = podsFor(demand({}, { overhead: { cpus: 500 } })) as [Pod];
  expect(pod).toMatchObject({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'mezzo', annotations: { 'mezzo.dev/placeholder-for': 'Job/apps/vip' } },
    spec: {
      schedulerName: 'mezzo-placeholder',
      priorityClassName: 'low',
      containers: [
        { name: 'placeholder', image: 'pause', resources: { requests: { cpu: '1500m' } } },
      ],
    },
  });
  expect([pod, { ...pod, spec: { containers: [] } }].map(isPlaceholder)).toEqual([true, false]);
  expect(describeCommand('Job/apps/vip', SETTINGS)).toContain(
    `-n mezzo -l ${PLACEHOLDER_LABEL}=${OWNER} `,
  );
});

test('equal placeholders are numbered through, and take the lanes of the lowest limit above 1 in turn', () => {
  const limited = demand(
    { constraints: [atMost(1, 'hostname'), atMost(3, 'zone'), atMost(2, 'rack')] },
    { count: 2 },
  );
  const found = podsFor(limited, demand(), limited).map(
    ({ metadata }) =>
      `${metadata.name.slice(-5)} ${metadata.labels?.['mezzo.dev/placeholder-lane']}`,
  );
  expect(found).toEqual(['-0000 0', '-0001 1', '-0000 0', '-0002 0', '-0003 1']);
});

// biome-ignore format: a table
test.each<{ rule: string; of: NodeDemand; near?: unknown[]; apart?: unknown[] }>([
  { rule: 'no rule', of: demand() },
  { rule: 'an affinity to itself and to others', of: demand(NEAR), near: [peers('zone'), copy('db')] },
  { rule: 'that affinity, and running tasks', of: demand(NEAR, { hasLiveTasks: true }), near: [copy('own'), copy('db')] },
  { rule: 'an anti-affinity', of: demand(having({ affinity: { podAntiAffinity: required([term('own'), term('db')]) } })), apart: [copy('own'), copy('db'), peers('zone')] },
  { rule: 'a gang on one node', of: demand({ gang: { minCount: 2, topologyKey: 'hostname' } }), near: [peers(HOST)] },
  { rule: 'a gang in one pool', of: demand({ gang: { minCount: 2, topologyKey: POOL_ATTRIBUTE, choosesPool: true } }, { pools: [poolChoice('gpu', 0, { otherValues: { key: 'model', except: [] } })] }), near: [peers('model')] },
  { rule: 'one task in a zone', of: demand({ constraints: [atMost(1, 'zone'), atMost(1, POOL_ATTRIBUTE)] }), apart: [peers('zone'), tasks('zone')] },
  { rule: 'two in a rack, and three in a zone', of: demand({ constraints: [atMost(2, 'rack'), atMost(3, 'zone')] }), apart: [peers('rack', IN_LANE)] },
  { rule: 'two on a node', of: demand({ constraints: [atMost(2, 'hostname')] }), apart: [peers(HOST, IN_LANE), tasks(HOST)] },
  { rule: 'a host port', of: demand(PORT), apart: [peers(HOST), tasks(HOST)] },
  { rule: "a guest's host port", of: demand({ ...PORT, jobKey: 'PodSet/apps/a' }), apart: [expect.anything(), tasks(HOST, { app: 'own' })] },
])('the Pod affinities of a placeholder for $rule', ({ of, near = [], apart = [] }) => {
  expect(podsFor(of)[0]?.spec.affinity).toEqual(expect.objectContaining({ podAffinity: required(near), podAntiAffinity: required(apart) }));
});

const NOT_A = { key: 'zone', operator: 'NotIn', values: ['a'] } as const;
const either = (...keys: string[]) =>
  having({
    affinity: {
      nodeAffinity: required({
        nodeSelectorTerms: keys.map((key) => ({
          matchExpressions: [{ key, operator: 'In' as const, values: ['1'] }],
        })),
      }),
    },
  });

// biome-ignore format: a table
test.each<[string, NodeDemand, string[] | 'any node' | 'no placeholder']>([
  ['only a list of pools', demand({ constraints: [inPools(['a'])] }), 'any node'],
  ['a selector and Linux', demand({ ...having({ nodeSelector: { a: 'b' } }), needsLinux: true }), ['a In b, kubernetes.io/os In linux']],
  ['constraints', demand({ constraints: [{ attribute: 'a', operator: 'NotIn', values: ['1'] }, atMost(2, 'rack'), { attribute: 'b', operator: 'DoesNotExist' }] }), ['a NotIn 1, rack Exists, b DoesNotExist']],
  ['two terms, a pool and a crowded zone', demand(either('a', 'b'), { pools: [poolChoice('p', 0, { selector: { p: '1' } })], excluded: [NOT_A] }), ['a In 1, p In 1, zone NotIn a', 'b In 1, p In 1, zone NotIn a']],
  ['a term that names a node', demand(either(HOST, 'b')), ['b In 1']],
  ['a node to avoid', demand({ constraints: [{ attribute: 'hostname', operator: 'NotIn', values: ['n'] }] }), 'any node'],
  ['one node', demand({ constraints: [{ attribute: 'hostname', operator: 'In', values: ['n'] }] }), 'no placeholder'],
  ['an instance for each node', demand({ constraints: [{ attribute: 'hostname', operator: 'NotIn', values: [], perAgent: true }] }), 'no placeholder'],
])('the node terms of a placeholder for %s', (_rule, of, terms) => {
  const [pod] = podsFor(of);
  const found = pod?.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms.map(({ matchExpressions }) =>
    matchExpressions?.map(({ key, operator, values }) => [key, operator, ...(values ?? [])].join(' ')).join(', '),
  );
  expect(found ?? (pod ? 'any node' : 'no placeholder')).toEqual(terms);
});

test('placeholders spread among themselves, and keep the tolerations of their task', () => {
  const rule = { maxSkew: 2, whenUnsatisfiable: 'DoNotSchedule' } as const;
  const tolerations = [{ key: 'spot', operator: 'Exists' as const }];
  const group = having({
    tolerations,
    topologySpreadConstraints: ['own', 'db'].map((app) => ({
      ...term(app),
      ...rule,
      minDomains: 3,
    })),
  });
  const [open, crowded] = podsFor(demand(group), demand(group, { excluded: [NOT_A] }));
  expect(open?.spec).toMatchObject({
    tolerations,
    topologySpreadConstraints: [peers('zone', { ...rule, minDomains: 3 })],
  });
  expect(crowded?.spec.topologySpreadConstraints).toEqual([peers('zone', rule)]);
});

test('only placeholders for all work promise new nodes', () => {
  expect([undefined, { isManagedOnly: true }, {}].map(canGrow)).toEqual([false, false, true]);
});

test("placeholders leave half of a ResourceQuota in Mezzo's namespace", () => {
  const quotas = new OwnQuotas([
    { metadata: { name: 'q' }, status: { hard: { pods: '6' }, used: { pods: '1' } } },
  ]);
  expect([1, 2, 3].map(() => quotas.charge(PLAIN))).toEqual([
    undefined,
    undefined,
    expect.stringContaining('half of pods in ResourceQuota q stays free'),
  ]);
});
