import { describe, expect, test } from '@jest/globals';
import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import { type AgentId, agentId, rolePath } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import type { PodRules } from '../../../common/model/podRules.ts';
import { type Resources, sumOf } from '../../../common/model/resources.ts';
import { type HandPod, handCluster } from '../../../test/support/placement/handCluster.ts';
import { withSummary } from '../../../test/support/waits.ts';
import type { AllocatorAgent, TierAmounts } from '../allocator/types.ts';
import { decidePendingReport } from './decidePendingReport.ts';
import { readPlacement } from './podRules/placementOf.ts';
import type { SeenCluster } from './podRules/seen.ts';
import type { Refusal } from './refusals.ts';
import { Simulation } from './simulation.ts';

const GIB = 2 ** 30;

const agent = (id: string, more: Partial<AllocatorAgent> = {}): AllocatorAgent => ({
  id: agentId(id),
  total: { cpus: 4000, mem: 8 * GIB },
  revocable: {},
  reservations: [],
  attributes: { zone: 'a' },
  schedulable: true,
  hasGpus: false,
  ...more,
});

const group = (more: Partial<TaskGroup> = {}): TaskGroup => ({
  jobKey: 'Workload/apps/shop',
  jobUid: 'uid',
  role: rolePath('eng/web'),
  tier: 'preemptible',
  priority: 0,
  resources: { cpus: 1500, mem: GIB },
  revocable: {},
  constraints: [],
  ...more,
});

const closed = (id: string, reason: string): AllocatorAgent =>
  agent(id, { schedulable: false, unschedulableReason: reason });

const report = (
  agents: readonly AllocatorAgent[],
  options: {
    readonly free?: { readonly [agent: string]: Resources };
    readonly group?: Partial<TaskGroup>;
    readonly limits?: Resources;
    readonly consumed?: Resources;
    readonly tierLimits?: TierAmounts;
    /** Guarantee of role db, which uses no resources. */
    readonly guarantee?: Resources;
    readonly cluster?: SeenCluster;
    readonly refusals?: ReadonlyMap<AgentId, Refusal>;
    readonly roomBeingMade?: WaitCause;
  } = {},
) => {
  const wanted = group(options.group);
  const hosts = agents.map((candidate) => ({
    agent: candidate,
    role: wanted.role,
    resources: options.free?.[candidate.id] ?? candidate.total,
    revocable: candidate.revocable,
  }));
  const simulation = new Simulation({
    hosts,
    attributesOf: () => ({ zone: 'a' }),
    agentsOfJob: () => [],
    cluster: options.cluster,
    refusedBy: () => options.refusals ?? new Map(),
    quota: {
      kept: [],
      free: sumOf(hosts.map((host) => host.resources)),
      roles: [
        {
          path: rolePath('eng'),
          weightMilli: 1000,
          guarantees: {},
          limits: options.limits ?? {},
          ...(options.tierLimits === undefined ? {} : { tierLimits: options.tierLimits }),
        },
        {
          path: rolePath('db'),
          weightMilli: 1000,
          guarantees: options.guarantee ?? {},
          limits: {},
        },
      ],
      consumed: new Map([['eng', options.consumed ?? {}]]),
    },
  });
  return withSummary(
    decidePendingReport(simulation, wanted, { roomBeingMade: options.roomBeingMade }),
  );
};

const stopping = (count: number, node: string): WaitCause => ({
  code: 'StoppingVictims',
  count,
  later: 0,
  nodes: [node],
  untilMs: undefined,
  rules: [],
});

describe('reporting of placement rules from the template and other Pods', () => {
  const gpu = { key: 'gpu', value: 'yes', effect: 'NoSchedule' as const };
  const names = ['node-1', 'node-2', 'node-3'];
  const summaryFor = (spec: PodRules, pods: readonly HandPod[] = []): string => {
    const placement = readPlacement({ metadata: { labels: { app: 'web' } }, spec }, 'apps');
    const nodes = names.map((name) => ({
      name,
      labels: { host: name },
      taints: name === 'node-3' ? [gpu] : [],
    }));
    const agents = names.map((id) =>
      id === 'node-3'
        ? agent(id, { schedulable: false, unschedulableReason: 'NodeTainted', taints: [gpu] })
        : agent(id),
    );
    return report(agents, { group: { placement }, cluster: handCluster(nodes, pods) }).summary;
  };
  const port = { containers: [{ ports: [{ containerPort: 8080, hostPort: 8080 }] }] };
  const tainted = '1 node has the taint gpu=yes:NoSchedule, which the job does not tolerate';

  test('lists each reason with its number of agents', () => {
    const taken = ['node-1', 'node-2'].map((on) => ({ on, spec: port, namespace: 'apps' }));
    expect(summaryFor(port, taken)).toBe(
      `none of 3 nodes fits; 2 nodes have port 8080 taken; ${tainted}`,
    );
  });
  test('a tolerated taint excludes no agent', () => {
    const taken = ['node-1', 'node-2'].map((on) => ({ on, spec: port, namespace: 'apps' }));
    expect(summaryFor({ ...port, tolerations: [{ operator: 'Exists' }] }, taken)).toBe(
      '1 of 3 nodes has capacity; waiting for its turn; 2 nodes have port 8080 taken',
    );
  });
  test('reports a node selector that matches no agent', () => {
    expect(summaryFor({ nodeSelector: { disk: 'ssd' } })).toBe(
      'none of 3 nodes fits; 3 nodes are not selected by nodeSelector or nodeAffinity of the template',
    );
  });
  test('reports an agent that refused a task', () => {
    const refusals = new Map([[agentId('node-1'), { reason: 'OutOfcpu', isFresh: true }]]);
    expect(report([agent('node-1')], { refusals }).summary).toBe(
      'the only node does not fit; 1 node refused a task of the job just now (OutOfcpu)',
    );
  });
});

describe('the pending summary', () => {
  test('first mentions the tasks that are being stopped to make room', () => {
    const roomBeingMade = stopping(2, 'node-1');
    const { summary } = report([agent('node-1')], { free: { 'node-1': {} }, roomBeingMade });
    expect(summary).toMatch(/^2 tasks are being stopped to free capacity on node-1; the only node/);
  });

  test('names the agent that is closest to fitting and the resources it lacks', () => {
    const free = { 'node-1': { cpus: 200, mem: 8 * GIB }, 'node-2': { cpus: 1000, mem: 8 * GIB } };
    const { summary, heldBack } = report([agent('node-1'), agent('node-2')], { free });
    expect(summary).toBe(
      'none of 2 nodes fits; 2 nodes have too little cpus free (nearest: node-2, which lacks 500m cpus)',
    );
    expect(heldBack).toEqual([
      {
        check: 'Insufficient:cpus',
        agents: 2,
        nearestAgent: 'node-2',
        shortfall: { cpus: '500m' },
      },
    ]);
  });
  test('names every resource that is lacking on the agent closest to fitting', () => {
    const { summary } = report([agent('node-1')], { free: { 'node-1': { cpus: 500 } } });
    expect(summary).toBe(
      'the only node does not fit; 1 node has too little cpus free (nearest: node-1, which lacks 1 cpus, 1Gi mem)',
    );
  });
  test.each([
    ['NodeNotReady', '1 node is not ready'],
    ['AgentSuspect', '1 node may be down, since its node agent has stopped reporting'],
    ['NodeCordoned', '1 node is cordoned'],
    ['NodeDeleting', '1 node is being deleted'],
    ['AgentFrozen', '1 node is frozen (spec.freeze)'],
    ['InMaintenance', '1 node is in a maintenance window'],
    ['PodLimitReached', '1 node is at its Pod limit'],
    ['SomethingNew', '1 node is excluded by SomethingNew'],
  ])('describes an unschedulable agent (%s)', (reason, words) => {
    expect(report([closed('node-1', reason)]).summary).toBe(`the only node does not fit; ${words}`);
  });
  test('lists the most frequent cause first', () => {
    const agents = [
      closed('n1', 'NodeCordoned'),
      closed('n2', 'AgentFrozen'),
      closed('n3', 'AgentFrozen'),
    ];
    expect(report(agents).summary).toBe(
      'none of 3 nodes fits; 2 nodes are frozen (spec.freeze); 1 node is cordoned',
    );
  });
  test('reports the constraint that excludes agents', () => {
    const constraints = [{ attribute: 'zone', operator: 'In' as const, values: ['z'] }];
    expect(report([agent('n1'), agent('n2')], { group: { constraints } }).summary).toBe(
      'none of 2 nodes fits; 2 nodes break the constraint on zone',
    );
  });
  test('reports that a task is too large for every agent, even an empty agent', () => {
    expect(report([agent('n1')], { group: { resources: { mem: 9 * GIB } } }).summary).toBe(
      'no node has 9Gi mem even when empty; the largest has 8Gi; ask for less mem or add a larger node',
    );
  });
  test('reports how many agents have room', () => {
    expect(report([agent('n1'), closed('n2', 'NodeCordoned')]).summary).toBe(
      '1 of 2 nodes has capacity; waiting for its turn; 1 node is cordoned',
    );
  });
  test('names the role for whose guarantee the free capacity is set aside', () => {
    const agents = [agent('n1'), agent('n2')];
    const free = { n1: { cpus: 2000, mem: GIB }, n2: { cpus: 100, mem: GIB } };
    const { summary, heldBack } = report(agents, { free, guarantee: { cpus: 700 } });
    expect(summary).toContain(
      'none of 2 nodes fits; 1 node has free capacity that is guaranteed to role db; 1 node has too little cpus free',
    );
    expect(heldBack[0]).toEqual({ check: 'HeldForGuarantee:db', agents: 1 });
    expect(report(agents, { free, guarantee: { cpus: 500 } }).summary).toContain(
      '1 of 2 nodes has capacity',
    );
  });
  test.each([
    [[0, 0], /^oversubscription is turned off on every node, so waiting does not help/],
    [
      [0, 400],
      /^no node may offer 500m cpus even when idle, so waiting does not help; the most is 400m/,
    ],
    [[0, 500], /^none of 2 nodes fits; 2 nodes offer too little/],
  ])('says whether waiting helps if agents may lend %j', (maxima, summary) => {
    const agents = maxima.map((mostLentCpu, at) => agent(`n${at}`, { mostLentCpu }));
    const lent = { tier: 'revocable' as const, resources: {}, revocable: { cpus: 500 } };
    expect(report(agents, { group: lent }).summary).toMatch(summary);
  });

  test("says that waiting does not help a task above its tier's limit", () => {
    const lent = { tier: 'revocable' as const, resources: {}, revocable: { cpus: 500 } };
    const tierLimits = { revocable: { cpus: 400 } };
    expect(report([agent('n1')], { group: lent, tierLimits }).summary).toContain(
      'needs 500m, which is more than the whole limit, so waiting does not help',
    );
  });

  test('reports a lack of revocable capacity', () => {
    const lent = { tier: 'revocable' as const, resources: { mem: GIB }, revocable: { cpus: 500 } };
    expect(report([agent('n1')], { group: lent }).summary).toBe(
      'the only node does not fit; 1 node offers too little revocable cpus (nearest: n1, which lacks 500m cpus)',
    );
  });
  test('reports that the cluster has no agents', () => {
    expect(report([]).summary).toBe('there are no nodes: none has joined the cluster');
  });
  test('reports a tier at its limit, with the amounts and the remedy', () => {
    const { summary } = report([agent('n1')], { tierLimits: { preemptible: { cpus: 1000 } } });
    expect(summary).toBe(
      'the quota of role eng limits tier preemptible of role eng to cpus 1: its tasks hold 0 and one more needs 1500m, ' +
        'which is more than the whole limit, so waiting does not help; raise spec.tierLimits or ask for less',
    );
    const production = { tier: 'production' as const };
    expect(
      report([agent('n1')], { tierLimits: { preemptible: {} }, group: production }).summary,
    ).toContain('has capacity');
  });

  test('gives no advice about limits while tasks are being stopped to make room', () => {
    const { summary } = report([agent('n1')], {
      limits: { cpus: 4000 },
      consumed: { cpus: 3000 },
      tierLimits: { preemptible: { cpus: 500 } },
      roomBeingMade: stopping(1, 'n1'),
    });
    expect(summary).toMatch(
      /^role eng is at its limit: [^;]*; the quota of [^;]*; 1 task is being stopped to free capacity on n1$/,
    );
  });

  test('reports every exceeded limit of the role and of the tier', () => {
    const { summary } = report([agent('n1')], {
      limits: { cpus: 4000, mem: GIB },
      consumed: { cpus: 3000, mem: GIB },
      tierLimits: { preemptible: { cpus: 500, mem: GIB / 2 } },
    });
    expect(summary).toMatch(
      /^role eng is at its limit: cpus limit 4, .*; mem limit 1Gi, .*raise the Quota.* to cpus 500m: .* to mem 512Mi: /,
    );
  });

  test('reports a reached quota limit before any other cause, with the amounts and the remedy', () => {
    const { summary } = report([agent('n1')], { limits: { cpus: 4000 }, consumed: { cpus: 3000 } });
    expect(summary).toBe(
      'role eng is at its limit: cpus limit 4, consumed 3, one instance needs 1500m; raise the Quota or stop other work of the role',
    );
  });
});

test('truncates rows and texts to the size limits of the status', () => {
  const long = `example.com/${'x'.repeat(300)}`;
  const agents = Array.from({ length: 40 }, (_, index) => closed(`n${index}`, `Reason${index}`));
  const { heldBack } = report(agents);
  expect(heldBack).toHaveLength(16);
  const { heldBack: rows, summary } = report([agent('n1')], {
    group: { resources: { [long]: 1000 } },
  });
  expect(rows[0]?.check.length).toBe(64);
  expect(summary.length).toBeLessThanOrEqual(2048);
});
