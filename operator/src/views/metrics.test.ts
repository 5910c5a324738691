import { beforeEach, describe, expect, test } from '@jest/globals';
import { OPERATOR_METRICS } from '../../../common/ports/metricTable.ts';
import { listedMetrics, servedMetrics } from '../../../test/support/servedMetrics.ts';
import type { RoleView } from '../capacity/roleView.ts';
import { createMetrics, type PromMetrics } from './metrics.ts';
import type { AgentView, JobView, Views } from './types.ts';

const GIB = 2 ** 30;
const AMOUNTS = {
  allocated: { cpus: 1500, mem: GIB, gpus: 7000, disk: GIB, 'hugepages-2Mi': GIB },
  unmeasured: { cpus: 500 },
  offered: { cpus: 500, gpus: 1000 },
  used: { cpus: 250, mem: GIB / 2 },
  revocable: { cpus: 100 },
};
const ONE_GPU = { gpus: 1000 };
const IN_POOL = {
  pool: 'h100',
  dominantSharePpm: 1,
  allocated: ONE_GPU,
  consumed: ONE_GPU,
  entitlement: ONE_GPU,
  borrowed: {},
  guaranteed: {},
  limit: {},
};
const role: RoleView = {
  ...AMOUNTS,
  pools: [{ ...IN_POOL, guaranteed: ONE_GPU, limit: ONE_GPU }],
  role: 'eng/web',
  weight: 1,
  dominantSharePpm: 125_000,
  pastUse: [{ pool: 'h100', used: 1, due: 0.5, factor: 0.25 }],
  guaranteed: { cpus: 1000 },
  limit: { cpus: 0, mem: 2 * GIB, gpus: 7000, 'example.com/fpga': 0 },
  reserved: {},
  consumed: { cpus: 2000, gpus: 7000 },
  saves: { cpus: 1500 },
  entitlement: { cpus: 1000, gpus: 4000 },
  borrowed: { cpus: 500, gpus: 3000 },
  tasks: 3,
};
const job: JobView = {
  ...AMOUNTS,
  namespace: 'apps',
  job: 'shop',
  kind: 'ServiceJob',
  role: 'eng/web',
  tasks: 3,
  sizing: {
    requested: { cpus: 1000, mem: GIB },
    median: { cpus: 50 },
    usual: { cpus: 90 },
    peak: { cpus: 100, mem: GIB / 2 },
    measuredMs: 0,
    suggestion: {
      peak: { used: { cpus: 100, mem: GIB / 2 }, killedAtBytes: 0 },
      suggested: { cpus: 120, mem: GIB },
      saves: { cpus: 880 },
      oversized: 'cpus',
      confidence: 'High',
      limitedBy: [],
      memoryEstimateBytes: undefined,
    },
  },
};
const agent: AgentView = {
  ...AMOUNTS,
  agent: 'node-1',
  capacity: { cpus: 4000, mem: 8 * GIB, gpus: 8000, disk: 9 * GIB, 'example.com/fpga': 2000 },
  foreign: {},
  revocableCapacity: { cpus: 700, mem: GIB },
  schedulable: true,
  reason: undefined,
  tasks: 3,
};
const views = (
  more: Partial<Record<'roles' | 'jobs' | 'agents', readonly unknown[]>> = {},
): Views => ({
  roles: () => (more.roles ?? [role]) as RoleView[],
  jobs: () => (more.jobs ?? [job]) as JobView[],
  agents: () => (more.agents ?? [agent]) as AgentView[],
  tasks: () => [],
  usageOf: () => undefined,
  podScope: () => undefined,
  frameworks: () => new Map(['f', 'f-1'].map((id) => [id, { namespace: 'data', name: 'spark' }])),
  frameworkAccesses: () => new Map(),
  usageHistory: () => ({ pools: [] }),
  why: () => Promise.resolve([]),
  whyNoOffers: () => undefined,
  watchStalenessSeconds: () => new Map([['pods', 1.5]]),
  clusterHealth: () => ({
    waiting: [{ role: 'eng/web', tier: 'production', tasks: 2, oldestSeconds: 90 }],
    owedTasks: new Map(more.roles === undefined ? [['eng/web', 2]] : []),
    idleReserved: new Map(),
    guaranteed: { cpus: 1000, gpus: 1000 },
    liveCapacity: { cpus: 4000 },
    missedRuns: [
      { namespace: 'apps', cronJob: 'tick', runs: 3, missedSeconds: 5, overdueSeconds: 9 },
    ],
    heldTasks: 1,
    refusedPods: [{ namespace: 'apps', reason: 'RoleNotFound', pods: 2 }],
    unreadyQuotas: [{ quota: 'web', reason: 'RoleNotFound' }],
    silentAgents: 1,
    suspectAgents: 2,
    rejectingAgents: 1,
    pools: [
      {
        pool: 'h100',
        liveCapacity: ONE_GPU,
        guaranteed: ONE_GPU,
        pendingTasks: new Map(),
        owedTasks: new Map([['eng/web', 0]]),
      },
    ],
  }),
  processHealth: () => ({
    leaderChanges: 4,
    quarantineSeconds: 0,
    connectedFrameworks: 1,
    drifts: { count: 0 },
    unreadable: new Map([['ServiceJob', 1]]),
    queues: [{ controller: 'role', ready: 1, failing: 2, oldestSeconds: 0.5 }],
  }),
  isLeader: () => true,
});

let metrics: PromMetrics;
beforeEach(() => {
  metrics = createMetrics(() => ({
    memoryBytes: GIB / 4,
    memoryLimitBytes: GIB,
    loopDelaySeconds: 0.01,
  }));
});

/** Series as `name{labels} value`, without histogram buckets. */
const lines = (text: string): string[] =>
  text
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#') && !line.includes('_bucket'));

/** Records one observation for every counter and histogram. */
function countEverything(): void {
  metrics.allocationCycle(12, 3);
  metrics.offer('sent', 'f', 2);
  metrics.launch('created');
  metrics.taskAssigned('production', 2_000);
  metrics.gatedPodDeleted('Job');
  metrics.gateProbe('gated');
  metrics.certificateExpiry('webhook', 1_000);
  metrics.notification('RunFailed', 'delivered');
  metrics.notificationAttempt('Slack', 'ok');
  metrics.taskRunning('production', 9_000);
  metrics.preemption('Intended');
  metrics.move('Intended');
  metrics.reconcile('role', 'error', 5);
  metrics.kubeRequest('get', 'pods', '200', 7);
  metrics.watchRestart('Pod', 'closed');
  metrics.poisonObject('Pod');
  metrics.ledgerDrift();
  metrics.offerAge('declined', 40_000);
  metrics.oldestOffer(3_000);
  metrics.rescind('LimitExceeded');
  metrics.backOff('f-1');
  metrics.taskRefused('f-1', 'REASON_TASK_INVALID');
  metrics.stream('framework', 1);
  metrics.nodeRefusal('OutOfcpu');
  metrics.illegalTransition('KILLED', 'FINISHED');
}

test('reports idle reserved room for every role, and no use for one that only a Reservation names', async () => {
  const idleReserved = new Map([['db', { cpus: 8000 }]]);
  const clusterHealth = () => ({ ...views().clusterHealth(), idleReserved });
  expect(lines(await metrics.render({ ...views(), clusterHealth }))).toEqual(
    expect.arrayContaining([
      'mezzo_role_idle_reserved_cpu_cores{role="eng/web"} 0',
      'mezzo_role_idle_reserved_cpu_cores{role="db"} 8',
      'mezzo_role_allocated_cpu_cores{role="db"} 0',
      'mezzo_role_used_cpu_cores{role="db"} 0',
    ]),
  );
});

describe('metric names', () => {
  test('match the metric table exactly, including type, labels and help', async () => {
    countEverything();
    expect(servedMetrics(await metrics.render(views()))).toEqual(listedMetrics(OPERATOR_METRICS));
  });
  test('end in a base unit or in a noun for the items counted', () => {
    for (const name of Object.keys(OPERATOR_METRICS))
      expect(name).toMatch(
        /^mezzo_.*(total|seconds|bytes|cores|units|ratio|tasks|leader|objects|frameworks|streams|agents|pods)$/,
      );
  });
});

describe('metric values', () => {
  test('are in cores, bytes and ratios', async () => {
    const text = lines(await metrics.render(views()));
    expect(text).toEqual(
      expect.arrayContaining([
        'mezzo_leader 1',
        'mezzo_leader_changes_total 4',
        'mezzo_pending_tasks{role="eng/web",tier="production"} 2',
        'mezzo_role_owed_tasks{role="eng/web"} 2',
        'mezzo_missed_runs_total{namespace="apps",cron_job="tick"} 3',
        'mezzo_failing_objects{controller="role"} 2',
        'mezzo_watch_staleness_seconds{kind="pods"} 1.5',
        'mezzo_role_allocated_cpu_cores{role="eng/web"} 1.5',
        `mezzo_role_allocated_memory_bytes{role="eng/web"} ${GIB}`,
        'mezzo_role_offered_cpu_cores{role="eng/web"} 0.5',
        'mezzo_role_used_cpu_cores{role="eng/web"} 0.25',
        'mezzo_role_limit_cpu_cores{role="eng/web"} 0',
        'mezzo_role_dominant_share_ratio{role="eng/web"} 0.125',
        'mezzo_role_tasks{role="eng/web"} 3',
        'mezzo_role_past_use_ratio{role="eng/web",pool="h100"} 1',
        'mezzo_role_past_due_ratio{role="eng/web",pool="h100"} 0.5',
        'mezzo_role_weight_factor_ratio{role="eng/web",pool="h100"} 0.25',
        'mezzo_job_used_cpu_cores{namespace="apps",job="shop",kind="ServiceJob",role="eng/web"} 0.25',
        'mezzo_job_instance_cpu_cores{namespace="apps",job="shop",kind="ServiceJob",role="eng/web",quantile="1"} 0.1',
        'mezzo_job_suggested_cpu_cores{namespace="apps",job="shop",kind="ServiceJob",role="eng/web"} 0.12',
        'mezzo_job_saves_cpu_cores{namespace="apps",job="shop",kind="ServiceJob",role="eng/web"} 2.64',
        'mezzo_role_saves_cpu_cores{role="eng/web"} 1.5',
        'mezzo_agent_capacity_cpu_cores{agent="node-1"} 4',
        'mezzo_agent_revocable_cpu_cores{agent="node-1"} 0.7',
        `mezzo_agent_revocable_memory_bytes{agent="node-1"} ${GIB}`,
      ]),
    );
  });
  test('count no capacity for an agent whose node is not ready', async () => {
    const dead = { ...agent, agent: 'dead', schedulable: false, reason: 'NodeNotReady' };
    expect(lines(await metrics.render(views({ agents: [agent, dead] })))).toEqual(
      expect.arrayContaining([
        'mezzo_agent_capacity_cpu_cores{agent="dead"} 0',
        'mezzo_live_capacity_cpu_cores 4',
      ]),
    );
  });
  test('cover every resource, with disk in bytes and devices in items', async () => {
    expect(lines(await metrics.render(views()))).toEqual(
      expect.arrayContaining([
        `mezzo_role_limit_memory_bytes{role="eng/web"} ${2 * GIB}`,
        'mezzo_role_limit_resource_units{role="eng/web",resource="gpus"} 7',
        'mezzo_role_limit_resource_units{role="eng/web",resource="example.com/fpga"} 0',
        'mezzo_role_consumed_resource_units{role="eng/web",resource="gpus"} 7',
        `mezzo_role_allocated_resource_units{role="eng/web",resource="disk"} ${GIB}`,
        `mezzo_role_allocated_resource_units{role="eng/web",resource="hugepages-2Mi"} ${GIB}`,
        'mezzo_role_unmeasured_cpu_cores{role="eng/web"} 0.5',
        'mezzo_guaranteed_resource_units{resource="gpus"} 1',
        'mezzo_agent_capacity_resource_units{agent="node-1",resource="gpus"} 8',
        'mezzo_agent_allocated_resource_units{agent="node-1",resource="example.com/fpga"} 0',
        'mezzo_live_capacity_resource_units{resource="gpus"} 0',
      ]),
    );
  });
  test('include counters and durations in seconds', async () => {
    countEverything();
    const text = lines(await metrics.render(views()));
    expect(text).toEqual(
      expect.arrayContaining([
        'mezzo_allocation_cycle_duration_seconds_sum 0.012',
        'mezzo_allocation_offers_total 3',
        'mezzo_offers_total{event="sent",framework="f",namespace="data",framework_name="spark"} 2',
        'mezzo_task_assigned_seconds_sum{tier="production"} 2',
        'mezzo_task_running_seconds_sum{tier="production"} 9',
        'mezzo_reconcile_errors_total{controller="role"} 1',
        'mezzo_kube_requests_total{verb="get",resource="pods",code="200"} 1',
        'mezzo_node_refusals_total{reason="OutOfcpu"} 1',
        'mezzo_illegal_transitions_total{from="KILLED",to="FINISHED"} 1',
      ]),
    );
  });
  test('do not count a successful reconciliation as an error', async () => {
    metrics.reconcile('role', 'ok', 5);
    expect(await metrics.render(views())).not.toMatch(/mezzo_reconcile_errors_total\{/);
  });
});

describe('absent series', () => {
  test('offers have a series in a cluster without external frameworks', async () => {
    const series = 'mezzo_offers_total{event="sent",framework="mezzo-jobs"} 0';
    expect(await metrics.render(views())).toContain(series);
  });
  test('a removed framework has no series, even for offers that end after its removal', async () => {
    for (const framework of ['f', 'gone']) {
      metrics.offer('sent', framework, 2);
      metrics.backOff(framework);
    }
    expect(await metrics.render(views())).not.toContain('"gone"');
    metrics.offer('rescinded', 'gone', 2);
    const text = await metrics.render(views());
    expect(text).not.toContain('"gone"');
    expect(text).toContain('mezzo_offers_total{event="sent",framework="f",');
  });
  test('a removed role, job or agent has no series', async () => {
    await metrics.render(views());
    const text = lines(await metrics.render(views({ roles: [], jobs: [], agents: [] })));
    expect(text.filter((line) => /^mezzo_(role|job|agent)_/.test(line))).toEqual([]);
  });
  test('a non-leader omits the leader change count instead of reporting zero', async () => {
    expect(await metrics.render(views())).toMatch(/^mezzo_leader_changes_total 4$/m);
    const processHealth = () => ({ ...views().processHealth(), leaderChanges: undefined });
    const text = await metrics.render({ ...views(), processHealth });
    expect(text).not.toMatch(/^mezzo_leader_changes_total /m);
  });
  test('a role without a limit has no limit series', async () => {
    const text = lines(await metrics.render(views({ roles: [{ ...role, limit: {} }] })));
    expect(text.filter((line) => line.startsWith('mezzo_role_limit'))).toEqual([]);
  });
  test('unmeasured usage is omitted instead of being reported as zero', async () => {
    const unmeasured = { used: undefined };
    const text = lines(
      await metrics.render(
        views({
          roles: [{ ...role, ...unmeasured }],
          jobs: [{ ...job, ...unmeasured }],
          agents: [{ ...agent, ...unmeasured }],
        }),
      ),
    );
    expect(text.filter((line) => line.includes('_used_'))).toEqual([]);
    expect(text.filter((line) => /_allocated_(cpu|memory)/.test(line))).toHaveLength(6);
  });
  test('an agent has series for at most 32 other resources, including those in use', async () => {
    const devices = Array.from({ length: 40 }, (_, index) => [`example.com/d${index}`, 1000]);
    const capacity = { ...Object.fromEntries(devices), gpus: 8000 };
    const text = lines(await metrics.render(views({ agents: [{ ...agent, capacity }] })));
    const shown = text.filter((line) => line.startsWith('mezzo_agent_capacity_resource_units'));
    expect(shown).toHaveLength(32);
    expect(shown.join()).toContain('resource="gpus"} 8');
  });
  test('only the 2,000 largest jobs have series', async () => {
    const jobs = Array.from({ length: 2_100 }, (_, index) => ({
      ...job,
      job: `j${index}`,
      allocated: { cpus: index },
    }));
    const text = lines(await metrics.render(views({ jobs })));
    const shown = text.filter((line) => line.startsWith('mezzo_job_allocated_cpu_cores'));
    expect(shown).toHaveLength(2_000);
    expect(shown.some((line) => line.includes('job="j99"'))).toBe(false);
    expect(shown.some((line) => line.includes('job="j100"'))).toBe(true);
  });
});

test('at most 2,000 roles in pools have series, among them those with a quota', async () => {
  const many = Array.from({ length: 2_000 }, (_, at) => ({
    ...role,
    role: `r${at}`,
    pools: [IN_POOL],
  }));
  const text = await metrics.render(views({ roles: [...many, role] }));
  expect(text.match(/^mezzo_pool_role_allocated_units/gm)).toHaveLength(2_000);
  expect(text.match(/^mezzo_pool_role_limit_units.*/gm)).toEqual([
    'mezzo_pool_role_limit_units{pool="h100",role="eng/web",resource="gpus"} 1',
  ]);
});
