import { expect, test } from '@jest/globals';
import { agentId, rolePath } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { FRAMEWORKS, QUOTAS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { gatherSnapshot } from '../../../test/support/gatherSnapshot.ts';
import { nodeOf, OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { USABLE_HOLD } from '../../../test/support/usableHold.ts';
import { anyCause, withSummary } from '../../../test/support/waits.ts';
import { quotaLedgerAt } from './clusterFigures.ts';
import { decidePendingReport, type PreemptionNotes } from './decidePendingReport.ts';
import { gatherSimulation } from './gather/gatherSimulation.ts';
import { CachedCluster } from './gather/seenCluster.ts';

const GIB = 2 ** 30;
const LOST_AT = '2026-01-01T00:00:00Z';
const JOB = 'Batch/apps/shop';

/** A cluster with the node `a` of 2 CPUs and 4 GiB, and a job of role `web` that needs 1.5 CPUs. */
interface Cluster {
  readonly otherNodes?: readonly Node[];
  readonly pods?: readonly Pod[];
  /** Deletes all Pods this long before the report. Their grace period is 30 seconds. */
  readonly deletedAgoMs?: number;
  readonly reserved?: readonly [agent: string, role: string, cpus: number];
  readonly heldFor?: string;
  /** The size of the hold. Default: 1.5 CPUs. */
  readonly held?: Resources;
  readonly limit?: string;
  readonly needs?: Resources;
  readonly notes?: PreemptionNotes;
}

function reportOn(cluster: Cluster) {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const { world } = all;
  const { pods = [], reserved, heldFor, held = { cpus: 1500 }, deletedAgoMs, limit } = cluster;
  all.node('a', { cpu: '2', memory: '4Gi' });
  for (const node of cluster.otherNodes ?? []) all.api.create(NODES, node);
  all.make(ROLES, 'web', { path: 'web' });
  all.make(FRAMEWORKS, 'mezzo-1-0000', { frameworkName: 'spark' });
  if (limit !== undefined) all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: limit } });
  for (const pod of pods) all.pod(pod);
  for (const { metadata } of deletedAgoMs === undefined ? [] : pods)
    all.api.delete(PODS, { name: metadata.name, namespace: metadata.namespace ?? '' }, {});
  const nowMs = clock.nowMs() + (deletedAgoMs ?? 0);
  const role = rolePath('web');
  const hold = { agent: agentId('a'), role, instance: 7, resources: held };
  const [agent = '', owner = '', cpus = 0] = reserved ?? [];
  const reservation = { role: rolePath(owner || 'none'), resources: { cpus }, reservationId: 'r' };
  const gathered = gatherSnapshot({
    world,
    nowMs,
    assumed: [],
    offers: [],
    frameworks: [],
    filters: [],
    counts: [],
    holds: heldFor === undefined ? [] : [{ ...USABLE_HOLD, ...hold, jobKey: heldFor }],
    reservations: new Map([[agent, [reservation]]]),
    inMaintenance: new Set(),
  });
  const group: TaskGroup = {
    jobKey: JOB,
    jobUid: 'uid',
    role,
    tier: 'production',
    priority: 0,
    resources: cluster.needs ?? { cpus: 1500 },
    revocable: {},
    constraints: [],
  };
  const seen = new CachedCluster(world, () => []);
  const sources = {
    ...gathered,
    world,
    role,
    nowMs,
    kept: quotaLedgerAt(gathered),
    tasks: [],
    cluster: seen,
  };
  return withSummary(decidePendingReport(gatherSimulation(sources), group, cluster.notes));
}

const foreign = (namespace: string, name: string, cpu: string): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { namespace, name },
  spec: {
    nodeName: 'a',
    containers: [{ name: 'c', image: 'c', resources: { requests: { cpu } } }],
  },
  status: RUNNING,
});
const task = (cpus: string): Pod => taskPod({ job: 'old', agent: 'a', cpus, status: RUNNING });
const large = (spec: NonNullable<Node['spec']>): Node =>
  nodeOf('b', { cpu: '8', memory: '1Gi' }, { spec });

const ONLY = 'the only node does not fit; 1 node';
const NEAREST = '(nearest: a, which lacks 500m cpus)';
const FILLED = `${ONLY} is filled by Pods that Mezzo does not manage ${NEAREST}; on a,`;

test.each<[string, Cluster, string, string]>([
  [
    "the largest foreign Pod if it is in the job's namespace",
    { pods: [foreign('apps', 'db', '700m'), foreign('secret', 'x', '300m'), task('100m')] },
    'ForeignPods',
    '2 unmanaged Pods request 1 cpus, and the largest (apps/db) requests 700m cpus',
  ],
  [
    'only the amount of a foreign Pod in another namespace',
    { pods: [foreign('secret', 'x', '1')] },
    'ForeignPods',
    `${FILLED} 1 unmanaged Pod (in another namespace) requests 1 cpus`,
  ],
  [
    'no foreign Pod that leaves enough capacity',
    { pods: [foreign('apps', 'db', '200m'), task('800m')] },
    'Insufficient:cpus',
    `${ONLY} has too little cpus free ${NEAREST}`,
  ],
  [
    'no foreign Pods where a lost task takes the capacity',
    {
      pods: [taskPod({ agent: 'a', status: RUNNING, annotations: { [ANNOTATION.lost]: LOST_AT } })],
    },
    'Insufficient:cpus',
    'too little cpus free',
  ],
  [
    'the role for which the capacity is reserved',
    { reserved: ['a', 'db', 1000] },
    'ReservedForRole:db',
    `${ONLY} has capacity that is reserved for role db ${NEAREST}`,
  ],
  [
    'no reservation that would not give enough capacity',
    { reserved: ['a', 'db', 1000], pods: [task('1')] },
    'Insufficient:cpus',
    'too little cpus free',
  ],
  [
    'the hold of another job',
    { heldFor: 'Batch/apps/other' },
    'HeldForOtherJob',
    'has capacity that is reserved for another job',
  ],
  [
    "the job's own hold",
    { heldFor: JOB },
    'HeldForThisJob',
    'reserved for an instance of this job',
  ],
  [
    'no resource that has been gathered for the job in full',
    {
      heldFor: JOB,
      held: { cpus: 1500, mem: 3 * GIB },
      pods: [task('100m')],
      needs: { cpus: 1500, mem: 4 * GIB },
    },
    'Insufficient:mem',
    'too little mem free',
  ],
  [
    'no hold whose victim still runs',
    { heldFor: 'Batch/apps/other', pods: [task('1')] },
    'Insufficient:cpus',
    'too little cpus free',
  ],
  [
    'a task that is stuck in Terminating',
    { pods: [task('1')], deletedAgoMs: 60_000 },
    'StuckTerminating',
    `stuck in Terminating ${NEAREST}; on a, 1 stuck Pod (apps/old-0-0) requests 1 cpus`,
  ],
  [
    'a foreign Pod that is stuck in Terminating',
    { pods: [foreign('secret', 'x', '1')], deletedAgoMs: 60_000 },
    'StuckTerminating',
    '1 stuck Pod (in another namespace)',
  ],
  [
    'no Pod that is within its grace period',
    { pods: [task('1')], deletedAgoMs: 20_000 },
    'Insufficient:cpus',
    'too little cpus free',
  ],
  [
    'the taint of the only node that is large enough',
    {
      otherNodes: [large({ taints: [{ key: 'gpu', effect: 'NoSchedule' }] })],
      needs: { cpus: 3000 },
    },
    'NodeTainted:gpu:NoSchedule',
    'none of 2 nodes fits; 1 node has the taint gpu:NoSchedule, which the job does not tolerate; 1 node is too small',
  ],
  [
    'all resources if each node lacks another one',
    { otherNodes: [large({})], needs: { cpus: 3000, mem: 2 * GIB } },
    'Insufficient:mem',
    'no node has all of 3 cpus, 2Gi mem even when empty',
  ],
  [
    "the tainted node that has the role's reservation, not only the limit",
    {
      otherNodes: [large({ taints: [{ key: 'lab', effect: 'NoSchedule' }] })],
      reserved: ['b', 'web', 2000],
      limit: '2',
    },
    'RoleLimit',
    "1 node has capacity only outside the role's reservations, where the role is at its limit; Reservations (r) keep 2 cpus for role web",
  ],
])('the report names %s', (_what, cluster, check, text) => {
  const { summary, heldBack } = reportOn(cluster);
  expect(summary).toContain(text);
  expect(heldBack.map((row) => row.cause ?? row.check)).toContain(check);
  for (const row of heldBack) if (row.cause) expect(row.check).toMatch(/^Insufficient:/);
});

test('what an agent lacks leaves out the room that is held for the job', () => {
  const accumulating = {
    heldFor: JOB,
    held: { cpus: 1500, mem: 3 * GIB },
    pods: [task('100m')],
    needs: { cpus: 1500, mem: 4 * GIB },
  };
  expect(reportOn(accumulating).heldBack[0]?.shortfall).toEqual({ mem: '64Mi' });
  expect(reportOn({ heldFor: JOB }).summary).not.toContain('lacks');
});

test('a role at its limit is told of its own reservations, and not of those of others', () => {
  const summaryWith = (role: string) =>
    reportOn({ reserved: ['a', role, 1000], limit: '1' }).summary;
  expect(summaryWith('web')).toContain(
    'Reservations (r) keep 1 cpus for role web and its sub-roles, which counts as consumed',
  );
  expect(summaryWith('ops')).toMatch(/stop other work of the role$/);
});

test('a role at its limit is told that the holds of other jobs count as consumed', () => {
  expect(reportOn({ heldFor: 'Batch/apps/other', limit: '2' }).summary).toMatch(
    /consumed 1500m, .*; role web has 1500m cpus reserved for other waiting tasks, which counts as consumed; the largest part is for Batch other$/,
  );
  expect(reportOn({ heldFor: 'Framework/apps/mezzo-1-0000', limit: '2' }).summary).toMatch(
    /consumed; the largest part is for Framework spark$/,
  );
  expect(reportOn({ heldFor: 'Batch/private/other', limit: '2' }).summary).toMatch(
    /consumed; the largest part is for work in another namespace$/,
  );
  expect(reportOn({ heldFor: JOB, limit: '1' }).summary).toMatch(/stop other work of the role$/);
});

test('a role at its limit waits only for its turn if its reservation has room', () => {
  expect(reportOn({ reserved: ['a', 'web', 2000], limit: '2' }).fits).toBe(true);
  expect(reportOn({ reserved: ['a', 'web', 1000], limit: '1' }).summary).toMatch(
    /^role web is at its limit/,
  );
});

test.each<PreemptionNotes>([
  { roomBeingMade: anyCause('the note') },
  { whyNotPreempting: () => [anyCause('the note')] },
])('the summary of a limit ends with the note about preemption: %p', (notes) => {
  expect(reportOn({ limit: '1', notes }).summary).toMatch(/^role web is at its .*; the note$/);
});

test('the nearest agent lacks the fewest devices', () => {
  const otherNodes = [nodeOf('b', { cpu: '2', memory: '4Gi', 'nvidia.com/gpu': '6' })];
  expect(reportOn({ otherNodes, needs: { gpus: 8000 } }).heldBack).toMatchObject([
    { agents: 2, nearestAgent: 'b', shortfall: { gpus: '2' } },
  ]);
});
