import { expect, test } from '@jest/globals';
import { importKueue } from './importKueue.ts';

const object = (
  kind: string,
  name: string,
  spec: object = {},
  apiVersion = 'kueue.x-k8s.io/v1beta2',
) => ({ apiVersion, kind, metadata: { name }, spec });
const flavor = (name: string, nodeLabels?: object) =>
  object('ResourceFlavor', name, { nodeLabels });
const FLAVORS = [flavor('any'), flavor('x', { type: 'x' }), flavor('y', { type: 'y' })];

/** A resource group of one resource. Each flavor has its nominal quota, or all its fields. */
const group = (resource: string, quotas: Record<string, number | string | object>) => ({
  coveredResources: [resource],
  flavors: Object.entries(quotas).map(([name, quota]) => ({
    name,
    resources: [
      { name: resource, ...(typeof quota === 'object' ? quota : { nominalQuota: quota }) },
    ],
  })),
});
const cpu = (quotas: Parameters<typeof group>[1]) => ({ resourceGroups: [group('cpu', quotas)] });
const queue = (name: string, ...parts: readonly object[]) =>
  object(
    'ClusterQueue',
    name,
    Object.assign({ namespaceSelector: {}, ...cpu({ any: 1 }) }, ...parts) as object,
  );
const local = (namespace: string, name: string, clusterQueue: string, more = {}) => ({
  ...object('LocalQueue', name, { clusterQueue, ...more }),
  metadata: { namespace, name },
});
const core = (kind: string, metadata: object, status = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata,
  status,
});
const ORG = { cohortName: 'org' };

function convert(...documents: readonly unknown[]) {
  const { objects, report, failed } = importKueue([...FLAVORS, ...documents]);
  const specs = (wanted: string) =>
    Object.fromEntries(
      objects
        .filter(({ kind }) => kind === wanted)
        .map(({ metadata, spec }) => [metadata.name, spec]),
    );
  return {
    objects,
    failed,
    text: report.join('\n'),
    pools: specs('Pool'),
    roles: specs('Role'),
    quotas: specs('Quota'),
  };
}

const cpus = (guarantee: number, limit: number) => ({
  ...(guarantee > 0 && { guarantees: { cpus: `${guarantee}` } }),
  limits: { cpus: `${limit}` },
});

test('a queue without a cohort gets a limit, and a flavor without labels no Pool', () => {
  const { pools, quotas } = convert(queue('a', cpu({ any: 9 })));
  expect([pools, quotas]).toEqual([{}, { a: { role: 'a', ...cpus(0, 9), force: true } }]);
});

test('a queue borrows what the others lend, only in the flavors that it lists', () => {
  const { quotas, roles } = convert(
    queue('a', ORG, cpu({ x: { nominalQuota: 4, borrowingLimit: 0 }, y: 2 })),
    queue('b', ORG, cpu({ x: 3, y: { nominalQuota: 5, lendingLimit: 2 } })),
    queue('c', ORG, cpu({ y: 0 })),
  );
  const closed = { name: 'default', ...cpus(0, 0) };
  expect(['org', 'a', 'b', 'c'].map((name) => quotas[name]?.['pools'])).toEqual([
    [
      { name: 'x', ...cpus(0, 7) },
      { name: 'y', ...cpus(0, 7) },
    ],
    [{ name: 'x', ...cpus(4, 4) }, { name: 'y', ...cpus(2, 4) }, closed],
    [{ name: 'x', ...cpus(3, 7) }, { name: 'y', ...cpus(5, 7) }, closed],
    [{ name: 'x', ...cpus(0, 0) }, { name: 'y', ...cpus(0, 4) }, closed],
  ]);
  expect(roles['org']).toMatchObject({
    namespaces: ['mezzo-system'],
    sharing: { reclaim: 'Guarantee' },
  });
});

test('nested cohorts of all versions add their own quota, and a stopped queue adds none', () => {
  const own = cpu({ any: { nominalQuota: 10, borrowingLimit: 3, lendingLimit: 1 } });
  const { quotas } = convert(
    object('Cohort', 'ml', { parent: 'org', ...own }, 'kueue.x-k8s.io/v1alpha1'),
    object('Cohort', 'web', { parentName: 'org' }),
    { ...queue('ml', { cohort: 'ml' }, cpu({ any: 2 })), apiVersion: 'kueue.x-k8s.io/v1beta1' },
    queue('shop', { cohortName: 'web' }, cpu({ any: 20 })),
    queue('held', ORG, { stopPolicy: 'Hold' }),
  );
  expect(quotas).toMatchObject({
    org: cpus(0, 32),
    'ml-cohort': cpus(12, 15),
    ml: { role: 'org/ml-cohort/ml', ...cpus(2, 15) },
    shop: cpus(20, 21),
    held: cpus(0, 0),
  });
});

test.each([['any'], ['spot']])(
  'CPUs of flavor %s stay usable in the pools of another resource group',
  (name) => {
    const resourceGroups = [group('cpu', { [name]: 8 }), group('nvidia.com/gpu', { x: 2 })];
    const { quotas, pools } = convert(
      flavor('spot', { spot: 'yes', zone: 'a' }),
      queue('a', { resourceGroups }),
      queue('b'),
    );
    expect(Object.keys(pools)).toEqual(['x']);
    expect(quotas['a']?.['limits']).toEqual({ cpus: '8', gpus: '2' });
    expect(quotas['a']?.['pools']).toEqual([
      { name: 'x', limits: { gpus: '2' } },
      { name: 'default', limits: { gpus: '0' } },
    ]);
    expect(quotas['b']?.['limits']).toEqual({ cpus: '1', gpus: '0' });
  },
);

test('flavors with equal labels share a Pool, and of nested flavors the narrower gets it', () => {
  const fast = { type: 'x', fast: 'yes' };
  const { quotas } = convert(
    flavor('fast', fast),
    flavor('twin', fast),
    queue('a', cpu({ fast: 1, twin: 2, x: 4, y: 8 })),
  );
  expect(quotas['a']?.['pools']).toEqual([
    { name: 'fast', ...cpus(0, 7) },
    { name: 'y', ...cpus(0, 8) },
    { name: 'default', ...cpus(0, 4) },
  ]);
});

test('the Pools follow the order of flavors, and a queue that disagrees gets advice', () => {
  const { pools, text } = convert(
    queue('a', cpu({ x: 1, any: 1 })),
    queue('b', cpu({ y: 1, x: 1 })),
    queue('c', cpu({ any: 1, y: 1 })),
  );
  expect(pools).toMatchObject({ y: { order: -20 }, x: { order: -10 } });
  expect(text.match(/mezzo.dev\/pools.*/g)).toEqual(['mezzo.dev/pools: "default,y"']);
});

test('an amount that stands for no limit is no guarantee', () => {
  const resourceGroups = [group('memory', { any: '1000000000Gi' })];
  const { quotas } = convert(queue('a', ORG, { resourceGroups }), queue('b', ORG));
  expect(quotas['a']).toEqual({ role: 'org/a', limits: { mem: '4096Ti' }, force: true });
});

test('converts weights, fair sharing and preemption', () => {
  const preemption = { reclaimWithinCohort: 'Any' };
  const { roles } = convert(
    {
      ...queue('a', ORG, { fairSharing: { weight: '750m' }, preemption }),
      status: { fairSharing: { weightedShare: 0 } },
    },
    queue('b', ORG, { fairSharing: { weight: 0 } }),
  );
  expect(roles).toMatchObject({
    org: { sharing: { reclaim: 'FairShare' } },
    a: { weight: 0.75, preemption: { enabled: true } },
    b: { weight: 0.001, preemption: { enabled: false } },
  });
});

test('only working LocalQueues get a role, and other Pods keep theirs', () => {
  const { roles, text } = convert(
    queue('a', { namespaceSelector: { matchLabels: { team: 'a' } } }),
    queue('open'),
    queue('closed', { namespaceSelector: null }),
    core('Namespace', { name: 'one', labels: { team: 'a' } }),
    core('Namespace', { name: 'two', annotations: { 'mezzo.dev/role': 'own' } }),
    object('Role', 'old', { path: 'old', namespaces: ['four'] }, 'mezzo.dev/v1alpha1'),
    ['a', 'open', 'closed', 'gone'].map((name) => local('one', `to-${name}`, name)),
    [local('two', 'main', 'a'), local('two', 'default', 'open')],
    local('three', 'default', 'a'),
    local('four', 'held', 'open', { stopPolicy: 'Hold' }),
  );
  expect(roles['a']?.['namespaces']).toEqual(['one', 'three']);
  expect(text.match(/(?<=annotate.* namespace ).*/g)).toEqual([
    'one mezzo.dev/queues=to-a=a,to-open=open',
    "one 'mezzo.dev/role=*'",
    'two mezzo.dev/queues=default=open',
    'three mezzo.dev/queues=default=a',
    'three mezzo.dev/role=a',
    'four mezzo.dev/queues=',
    'four mezzo.dev/role=old',
  ]);
});

test("the defaults that Kueue's CRDs add cause no note", () => {
  const defaults = {
    queueingStrategy: 'BestEffortFIFO',
    stopPolicy: 'None',
    flavorFungibility: { whenCanBorrow: 'Borrow', whenCanPreempt: 'TryNextFlavor' },
    preemption: { borrowWithinCohort: { policy: 'Never' }, withinClusterQueue: 'Never' },
  };
  expect(convert(queue('a', defaults)).text).toBe(convert(queue('a')).text);
});

const SUSPENDED = {
  ...object('Job', 'j', { suspend: true }, 'batch/v1'),
  metadata: { name: 'j', namespace: 'one', labels: { 'kueue.x-k8s.io/queue-name': 'q' } },
};

test.each<[string, readonly object[]]>([
  ['spec.cohrot: unknown', [queue('a', { cohrot: 'org' })]],
  ['spec.queueingStrategy: later Pods', [queue('a', { queueingStrategy: 'StrictFIFO' })]],
  [
    'whenCanBorrow: Mezzo takes',
    [queue('a', { flavorFungibility: { whenCanBorrow: 'TryNextFlavor' } })],
  ],
  ['the quota of pods is left out', [queue('a', { resourceGroups: [group('pods', { any: 5 })] })]],
  ['[{"key":"spot"}]', [object('ResourceFlavor', 'z', { tolerations: [{ key: 'spot' }] })]],
  [
    'cpus 9, but its nodes have 4',
    [queue('a', cpu({ any: 9 })), core('Node', { name: 'n' }, { allocatable: { cpu: '4' } })],
  ],
  ['it is in no cohort', [queue('a', cpu({ any: { nominalQuota: 1, borrowingLimit: 1 } }))]],
  ['the last one is used', [queue('a'), queue('a', ORG)]],
  [
    'namespace one mezzo.dev/priority-classes=p0=0,p1=1,p2=100,p3=999999,p4=1000000',
    [
      queue('a'),
      local('one', 'q', 'a'),
      ...[-5, 0, 100, 2e6, 2e9].map((value, at) => ({
        ...object('WorkloadPriorityClass', `p${at}`),
        value,
      })),
    ],
  ],
  ["--set 'guests.gangsOf={JobSet,", [queue('a'), local('one', 'q', 'a')]],
  [
    `patch tfjob j -p '{"spec":{"runPolicy":{"suspend":false}}}' --type=merge`,
    [
      queue('a'),
      local('one', 'q', 'a'),
      {
        ...object('TFJob', 'j', { runPolicy: { suspend: true } }, 'kubeflow.org/v1'),
        metadata: SUSPENDED.metadata,
      },
    ],
  ],
  ['kubectl -n one patch job j -p', [queue('a'), local('one', 'q', 'a'), SUSPENDED]],
])('the report says: %s', (note, documents) => {
  expect(convert(...documents)).toMatchObject({
    failed: false,
    text: expect.stringContaining(note),
  });
});

test.each<[string, readonly object[]]>([
  ['ResourceFlavor gone is not in the input', [queue('a', cpu({ gone: 1 }))]],
  ['is "4 cores"; write a quantity', [queue('a', cpu({ any: '4 cores' }))]],
  ['nominalQuota of cpu in flavor any is missing', [queue('a', cpu({ any: {} }))]],
  ['form no cycle', [object('Cohort', 'org', { parentName: 'org' })]],
  ['"$TEAM" is not a valid name', [local('$TEAM', 'q', 'good')]],
  ['"gpu=$MODEL" is not a valid label', [flavor('z', { gpu: '$MODEL' })]],
  ['version v1alpha2', [object('ClusterQueue', 'a', {}, 'kueue.x-k8s.io/v1alpha2')]],
  [
    "Mezzo's Role old has the same",
    [object('Role', 'old', { path: 'good' }, 'mezzo.dev/v1alpha1')],
  ],
  [
    'Pool old would keep its nodes',
    [object('Pool', 'old', { selector: { type: 'x' } }, 'mezzo.dev/v1alpha1')],
  ],
])('nothing is written: %s', (problem, documents) => {
  expect(convert(queue('good'), ...documents)).toMatchObject({
    failed: true,
    objects: [],
    text: expect.stringContaining(problem),
  });
});

test('a second import replaces the objects of the first', () => {
  const first = convert(queue('a', cpu({ x: 1 })));
  expect(first.objects).toHaveLength(3);
  expect(convert(queue('a', cpu({ x: 1 })), ...first.objects).objects).toEqual(first.objects);
});
