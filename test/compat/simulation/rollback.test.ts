import { expect, test } from '@jest/globals';
import { KUEUE_LABEL, NAMESPACE_QUEUES, QUEUE_LABEL } from '../../../common/model/queues.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  API_VERSION,
  ROLES,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { BatchJob, Deployment } from '../../simulation/guests/controllers.ts';
import { type Release, storedObjects } from '../release.ts';
import { openUnderFairShare, type Rollback, rollBack } from '../rolledBackCluster.ts';
import type { StoredCluster } from '../storedCluster.ts';

// The oracle of `mezzo check-rollback`: the operator of an earlier release takes over from today's,
// and every running task that it stops must have been named.

const [V3, V4, V5] = ['8c42a8d9', '12068233', '11a7ca72d'] as const;

/** Returns the reasons under which the command named each Pod that was stopped. */
const reasonsOfStops = ({ stopped, harms }: Rollback): readonly string[] => [
  ...new Set(
    stopped.map(
      ({ metadata: { name, namespace } }) =>
        harms.find((harm) => harm.namespace === namespace && harm.tasks?.includes(name))?.reason ??
        `${name} was not named`,
    ),
  ),
];

/** One node with 4 CPUs, and the admitted namespaces `a` and `b`, each with its role. */
async function emptyCluster(): Promise<StoredCluster> {
  const capacity = { cpus: '4', mem: '16Gi', disk: '100Gi' };
  const cluster = await openUnderFairShare([
    ...(await storedObjects(V5)).filter(({ kind }) => kind === 'Lease'),
    { apiVersion: API_VERSION, kind: 'Agent', metadata: { name: 'one' }, status: { capacity } },
  ] as KubeObject[]);
  for (const name of ['a', 'b']) {
    const labels = { 'mezzo.dev/admit': 'true', 'mezzo.dev/role': name };
    const annotations = { [NAMESPACE_QUEUES]: `main=${name}` };
    cluster.api.create(NAMESPACES, { metadata: { name, labels, annotations } });
    cluster.api.create(ROLES, { metadata: { name }, spec: { path: name } } as KubeObject);
  }
  await cluster.clock.advance(1_000);
  return cluster;
}

const templateOf = (metadata: object = {}) => ({
  metadata,
  spec: { containers: [{ name: 'app', image: 'app:1', resources: { requests: { cpu: '1' } } }] },
});

function addService({ api }: StoredCluster, role: string, spec: object): void {
  const template = { image: 'app:1', resources: { cpus: '1', mem: '16Mi' } };
  const written = { role, ...('podTemplate' in spec ? {} : { template }), ...spec };
  const metadata = { name: 'web', namespace: role };
  api.create(SERVICE_JOBS, { metadata, spec: written } as KubeObject);
}

type Story = (cluster: StoredCluster) => Promise<void> | void;

/** Role `a` fills the node, and then `b` asks for its half. */
const contested =
  (fill: Story): Story =>
  async (cluster) => {
    await fill(cluster);
    await cluster.clock.advance(5_000);
    addService(cluster, 'b', { instances: 2 });
  };

const annotatedJob = (annotations: object): Story =>
  contested(({ api }) => {
    const template = templateOf({ annotations });
    void new BatchJob({ api, name: 'sums', namespace: 'a', template, replicas: 4 });
  });

const lastReplicas = contested(({ api }) => {
  for (const name of ['w', 'x', 'y', 'z'])
    void new Deployment({ api, name, namespace: 'a', template: templateOf(), replicas: 1 });
});

const remedied: Story = async (cluster) => {
  await lastReplicas(cluster);
  cluster.api.patch(ROLES, { name: 'b' }, 'merge', { spec: { preemption: { enabled: false } } });
};

const lowerRunLimit: Story = async ({ api, clock }) => {
  const key = { name: 'sums', namespace: 'a' };
  const job = new BatchJob({ api, ...key, template: templateOf(), replicas: 1 });
  // The Job controller stops the Pods of a Job that is about to fail.
  api.onCommit(({ ref, change }) => {
    if (ref.kind === 'Job' && JSON.stringify(change.object).includes('FailureTarget'))
      clock.setTimer(0, () => job.running.forEach((pod) => job.deletePod(pod)));
  });
  await clock.advance(5_000);
  const labels = { [QUEUE_LABEL]: 'main', [KUEUE_LABEL.maxRunSeconds]: '5' };
  api.patch(BATCH_JOBS, key, 'merge', { metadata: { labels } });
};

const quiet: Story = (cluster) => {
  const { api } = cluster;
  void new Deployment({ api, name: 'w', namespace: 'a', template: templateOf(), replicas: 1 });
  void new BatchJob({ api, name: 'sums', namespace: 'a', template: templateOf(), replicas: 2 });
  addService(cluster, 'b', { instances: 1 });
};

const atTheirShares = contested((cluster) => addService(cluster, 'a', { instances: 4 }));

const guestsAtTheirShares = contested(({ api }) => {
  void new BatchJob({ api, name: 'sums', namespace: 'a', template: templateOf(), replicas: 4 });
});

const SAFE_TO_EVICT = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
const HINTED = ['AnnotationIgnored'];

async function play(story: Story, release: Release): Promise<Rollback> {
  const cluster = await emptyCluster();
  await story(cluster);
  await cluster.clock.advance(45_000);
  expect([...cluster.api.all(PODS)].filter((pod) => (pod as Pod).spec.nodeName)).not.toEqual([]);
  return await rollBack(cluster, release);
}

test.each<[string, Release, Story, readonly string[]]>([
  ['on-completion', V5, annotatedJob({ [SAFE_TO_EVICT]: 'on-completion' }), HINTED],
  ['a duration', V5, annotatedJob({ 'karpenter.sh/do-not-disrupt': '30m' }), HINTED],
  ['a lower limit on run time', V5, lowerRunLimit, ['RunLimitApplies']],
  ['safe-to-evict: false', V4, annotatedJob({ [SAFE_TO_EVICT]: 'false' }), HINTED],
  ['the last replicas of Deployments', V4, lastReplicas, ['MayBeEvicted']],
  ['the last replicas of Deployments', V3, lastReplicas, ['MayBeEvicted']],
])('names the Pods with %s that %s stops', async (_what, release, story, reasons) => {
  expect(reasonsOfStops(await play(story, release))).toEqual(reasons);
});

test.each<[string, Release, Story]>([
  ['a quiet cluster', V5, quiet],
  ['a quiet cluster', V4, quiet],
  ['a full cluster whose roles have their shares', V5, atTheirShares],
  ['a Job that waits beyond its share', V4, guestsAtTheirShares],
  ['a lower limit on run time', V4, lowerRunLimit],
  ['waiting work that may not preempt', V4, remedied],
])('lists nothing for %s, and %s stops nothing', async (_what, release, story) => {
  expect(await play(story, release)).toEqual({ harms: [], failed: false, stopped: [] });
});

test.each<[Release, readonly string[]]>([
  [V5, []],
  [V4, ['BurstEnds']],
  [V3, ['BurstEnds']],
])('names all that %s stops on a cluster with a bit of everything', async (release, reasons) => {
  const cluster = await openUnderFairShare(await storedObjects(V5));
  await cluster.clock.advance(15_000);
  expect(reasonsOfStops(await rollBack(cluster, release))).toEqual(reasons);
});

test('names a revocable job with a podTemplate, whose new tasks do not borrow under 0.5.0', async () => {
  const cluster = await emptyCluster();
  addService(cluster, 'a', { tier: 'revocable', podTemplate: templateOf() });
  await cluster.clock.advance(2_000);
  const { harms } = await rollBack(cluster, V5, 5_000);
  expect(harms.map(({ name, reason }) => [name, reason])).toEqual([['web', 'CannotBorrow']]);
  const pods = [...cluster.api.all(PODS)] as Pod[];
  expect(pods.map(({ spec }) => spec.containers[0]?.resources?.requests)).toEqual([{ cpu: '1' }]);
});

test('a burst of a day, and one against only some roles, hold under 0.5.0', async () => {
  const objects = (await storedObjects(V5)).map((object) => {
    const { burst } = (object as AdhocJobObject).status ?? {};
    if (burst?.phase !== 'Running') return object;
    const until = new Date(Date.parse(burst.since) + 86_400_000).toISOString();
    const status = {
      ...(object as AdhocJobObject).status,
      burst: { ...burst, until, against: ['sci/small'] },
    };
    return { ...object, status };
  });
  const cluster = await openUnderFairShare(objects);
  const burstOf = () =>
    (cluster.api.peek(ADHOC_JOBS, { namespace: 'org', name: 'model' }) as AdhocJobObject).status
      ?.burst?.until;
  const until = burstOf();
  expect((await rollBack(cluster, V5)).stopped).toEqual([]);
  expect(Date.parse(burstOf() ?? '')).toBe(Date.parse(until ?? ''));
});
