import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createNodeHostFiles } from '../../../agent-daemonset/src/adapters/nodeHostFiles.ts';
import type { Alert, Prometheus } from '../../../local-cluster/prometheus.ts';
import { CHART, type ChartCluster, eventually, NAMESPACE, needChart, RELEASE } from './cluster.ts';
import { Dashboards } from './dashboards.ts';
import { listOf, quotaOf, roleOf, sleepers } from './manifests.ts';
import { rendered, startMonitoring } from './monitors.ts';

// Tests a few alerts as the chart installs them. The drills `alerts` and `node-alerts` test that
// most other alerts fire and resolve.

/** Jobs that only sleep. Role `idle` holds 1.2 cores, and role `small` holds 0.12. */
const JOBS = ['idle', 'small'].flatMap((role) => {
  const cpus = role === 'idle' ? '600m' : '60m';
  return [roleOf(role), sleepers('ServiceJob', { name: role, role, instances: 2, cpus })];
});

/**
 * Data for the dashboards: a role with a limit, a production job, an instance that fits on no node,
 * and a job to measure.
 */
const VARIETY = [
  roleOf('varied'),
  quotaOf('varied', { limits: { cpus: '50', mem: '50Gi', gpus: '1' } }),
  sleepers('ServiceJob', { name: 'vital', role: 'varied', instances: 1, tier: 'production' }),
  sleepers('ServiceJob', { name: 'huge', role: 'varied', instances: 1, cpus: '40' }),
  sleepers('ServiceJob', { name: 'measured', role: 'varied', instances: 0, cpus: '200m' }),
];

/**
 * The job status that an operator would have written after a week of measuring. The running
 * operator continues from this status.
 */
const MEASURED = {
  measuredSeconds: 8 * 86_400,
  peaks: Array.from({ length: 8 }, () => ({ used: { cpus: '20m', mem: '8Mi' } })),
  requested: { cpus: '200m', mem: '32Mi' },
  usual: { cpus: '10m', mem: '8Mi' },
};

/**
 * Panels that are expected to be empty here, each with the reason. A panel that shows data must be
 * removed from this list.
 */
const SHOW_NOTHING: { readonly [query: string]: string } = {
  'Mezzo / Pending instances / B': 'no Pod is refused; the drill `alerts` has a refused Pod',
  'Mezzo / Preemptions in an hour / A':
    'nobody has to free capacity; the drill `alerts` has preemptions',
  'Mezzo: nodes / Revocable Pods limited by the actuator / A': 'there is none by default',
  'Mezzo: nodes / Revocable Pods limited by the actuator / B': 'there is none by default',
  ...(createNodeHostFiles().readText('/proc/pressure/cpu') === undefined && {
    'Mezzo: nodes / Share of the time in which a task waited for a CPU / A':
      'the kernel of this machine does not count it',
  }),
};

let cluster: ChartCluster;
let prometheus: Prometheus;

async function dashboards(): Promise<Dashboards> {
  const { data } = await rendered<{ readonly data: Readonly<Record<string, string>> }>(
    cluster,
    'monitoring/dashboard',
    'dashboard.enabled=true',
  );
  // This cluster has no Pools. `test/integration/chart/poolQueries.test.ts` runs their queries.
  const { 'mezzo-pool.json': _ofPools, ...others } = data;
  return new Dashboards(prometheus, Object.values(others));
}

async function measured(): Promise<void> {
  const job = ['servicejob', 'measured', '-n', 'default'];
  const status = JSON.stringify({ status: { sizing: MEASURED } });
  await cluster.kubectl(['patch', ...job, '--subresource=status', '--type=merge', '-p', status]);
  await cluster.kubectl(['scale', ...job, '--replicas=1']);
}

async function awaitFiring(name: string): Promise<readonly Alert[]> {
  let seen: readonly Alert[] = [];
  await eventually(`${name} firing`, 90_000, async () => {
    seen = await prometheus.alerts(name);
    return seen.some(({ state }) => state === 'firing') || JSON.stringify(seen);
  });
  return seen;
}

function awaitInactive(name: string): Promise<void> {
  return eventually(`no alert ${name}`, 60_000, async () => {
    const left = await prometheus.alerts(name);
    return left.length === 0 || JSON.stringify(left);
  });
}

export function prometheusSuite(shared: () => ChartCluster): void {
  describe('Prometheus', () => suite(shared));
}

function suite(shared: () => ChartCluster): void {
  beforeAll(async () => {
    cluster = shared();
    await needChart(cluster);
    await cluster.apply(listOf(...JOBS, ...VARIETY));
    await measured();
    prometheus = await startMonitoring(cluster);
  }, 10 * 60_000);

  afterAll(async () => {
    await prometheus?.stop();
  }, 60_000);

  test('loads every rule of the chart, and scrapes operators and agents', async () => {
    await eventually('four targets up', 60_000, async () => {
      const up = await prometheus.valueOf('sum(up)');
      return up === 4 || `${up} up`;
    });
    const health = await prometheus.ruleHealth();
    expect(health.length).toBeGreaterThan(10);
    expect(health.filter((state) => state === 'err')).toEqual([]);
    await eventually('one leader', 60_000, async () => {
      const leaders = await prometheus.valueOf('sum(mezzo_leader)');
      return leaders === 1 || `${leaders} leaders`;
    });
  }, 90_000);

  test('records the allocated and used resources of roles', async () => {
    await eventually('1.2 cores allocated, memory measured', 90_000, async () => {
      const cores = await prometheus.valueOf('role:mezzo_allocated_cpu_cores:max{role="idle"}');
      const usedBytes = await prometheus.valueOf('role:mezzo_used_memory_bytes:max{role="idle"}');
      return (
        (Math.abs(cores - 1.2) < 1e-9 && usedBytes > 0) || `${cores} cores, ${usedBytes} bytes`
      );
    });
  }, 120_000);

  test('every panel of every dashboard has data', async () => {
    const all = await dashboards();
    await eventually('an instance of production to run', 60_000, async () => {
      const ran = 'sum(mezzo_task_running_seconds_count{tier="production"})';
      const count = await prometheus.valueOf(ran);
      return count > 0 || `${count} ran`;
    });
    // A counter that was incremented only before the first scrape shows no increase.
    await cluster.kubectl(['scale', 'servicejob/vital', '-n', 'default', '--replicas=2']);
    let silent: ReadonlyMap<string, string> = new Map();
    await eventually('something in every panel', 90_000, async () => {
      silent = await all.silent();
      const unexpected = [...silent].filter(([name]) => !(name in SHOW_NOTHING));
      return unexpected.length === 0 || unexpected.map((entry) => entry.join(': ')).join('\n');
    });
    expect([...silent.keys()].toSorted()).toEqual(Object.keys(SHOW_NOTHING).toSorted());
  }, 180_000);

  test('AllocatedCpuUnused fires for an idle role that holds more than one core', async () => {
    const [alert, ...others] = await awaitFiring('AllocatedCpuUnused');
    expect(others).toEqual([]);
    expect(alert).toMatchObject({
      state: 'firing',
      labels: { alertname: 'AllocatedCpuUnused', role: 'idle', severity: 'info' },
    });
    expect(alert?.annotations['summary']).toMatch(/^Role idle uses [0-9.]+% of the CPU/);
    expect(alert?.annotations['runbook']).toBe('docs/guide/alerts.md#allocatedcpuunused');
  }, 120_000);

  test('AllocatedCpuUnused resolves when the job releases its unused CPU', async () => {
    const small = '{"spec":{"instances":1}}';
    const patch = ['patch', 'servicejob', 'idle', '-n', 'default', '--type=merge', '-p', small];
    await cluster.kubectl(patch);
    await awaitInactive('AllocatedCpuUnused');
  }, 90_000);

  test('MezzoNoLeader fires when the operator is gone, and not before', async () => {
    // One scrape that takes over a second makes the alert pending.
    await awaitInactive('MezzoNoLeader');
    const upgrade = ['upgrade', RELEASE, CHART, `--namespace=${NAMESPACE}`, '--reuse-values'];
    await cluster.helm('helm', ...upgrade, '--set=operator.replicas=0');
    const [alert] = await awaitFiring('MezzoNoLeader');
    expect(alert?.labels['severity']).toBe('critical');
  }, 240_000);
}
