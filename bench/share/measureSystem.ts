import { Agent } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { NAMESPACES } from '../../common/schema/kubeKinds.ts';
import { adminAccess, apiGet } from '../../local-cluster/apiProbe.ts';
import { describeEnd, type ManagedProcess } from '../../local-cluster/support/managedProcess.ts';
import { waitForStart } from '../../local-cluster/support/waitForStart.ts';
import type { TestCluster, TestClusterOptions } from '../../local-cluster/testCluster.ts';
import { clientFor } from '../../test/integration/kube/harness.ts';
import { report } from '../harness.ts';
import { type CpuMs, cpuPerTask, readCpu } from '../launch/cpuClock.ts';
import { REST_MS, type Requests, requestsPerTask } from '../launch/operatorRequests.ts';
import { quantile, round } from '../statistics.ts';
import { type Figures, figuresOf } from './figures.ts';
import { WORKERS } from './kueueManager.ts';
import { Play } from './play.ts';
import { queuesOf, type Scale, workloadsOf } from './recipe.ts';
import { readServerRequests } from './serverRequests.ts';
import type { StartSystem } from './system.ts';

export interface Measurement extends Figures {
  readonly p95SubmitSeconds: number;
  readonly busyCores: number;
  readonly writesPerWorkload: Readonly<Record<string, number>>;
  readonly cpuMsPerWorkload: CpuMs;
}

const NO_LIMIT = 100_000;
const WARM_UP = { workloadsPerQueue: 5, timeFactor: 1 };
const MAX_RESTS = 20;
const WRITES = new Set(['POST', 'PUT', 'PATCH', 'APPLY', 'DELETE', 'DELETECOLLECTION']);

/** The nodes have over twice the quota, so that whatever Kueue admits finds a node. */
const clusterOf = ({ cohorts }: Scale): TestClusterOptions => ({
  fakeNodes: 4 * cohorts,
  allocatable: { cpu: '64', memory: '256Gi', pods: '110', 'ephemeral-storage': '100Gi' },
  apiServerArgs: ['--enable-priority-and-fairness=false'],
  controllerManagerArgs: [
    `--kube-api-qps=${NO_LIMIT}`,
    `--kube-api-burst=${NO_LIMIT}`,
    `--concurrent-job-syncs=${WORKERS}`,
  ],
});

/** Plays the recipe on a fresh cluster. */
export async function measureSystem(start: StartSystem, scale: Scale): Promise<Measurement> {
  const system = await start(clusterOf(scale));
  const { cluster, name } = system;
  const kube = clientFor(cluster, { qps: NO_LIMIT, burst: NO_LIMIT, deadlineMs: 120_000 });
  const children: ManagedProcess[] = [];
  const check = async (): Promise<void> => {
    const ended = children.find((child) => child.ended() !== undefined);
    if (ended !== undefined) throw new Error(await describeEnd(ended));
  };
  try {
    report(`${name}: starts and warms up`);
    const queues = queuesOf(scale);
    for (const { queue } of queues) await kube.create(NAMESPACES, { metadata: { name: queue } });
    await system.install({ kube, queues, supervise: (child) => void children.push(child) });
    for (const { queue } of queues) await untilServiceAccount(cluster, queue);
    await new Play(system, kube, workloadsOf({ ...scale, ...WARM_UP }, 'warm-')).toEnd(check);
    const measurement = await measure(cluster, new Play(system, kube, workloadsOf(scale)), check);
    // The other system may still fail.
    report(`${name}: ${measurement.seconds} s at ${measurement.usagePercent} % usage`);
    return measurement;
  } finally {
    await Promise.all(children.map((child) => child.stop()));
    await kube.close();
    await system.stop();
  }
}

async function measure(
  cluster: TestCluster,
  play: Play,
  check: () => Promise<void>,
): Promise<Measurement> {
  const writes = await writesWhenIdle(cluster);
  const cpu = readCpu(cluster.dir);
  const startedMs = performance.now();
  await play.toEnd(check);
  const cores = cpuPerTask(cpu, readCpu(cluster.dir), performance.now() - startedMs);
  const writesAfter = await writesWhenIdle(cluster);
  const workloads = play.submitsMs.length;
  return {
    ...figuresOf(play.runs),
    p95SubmitSeconds: round(quantile(play.submitsMs, 0.95) / 1_000),
    busyCores: cores['total'] ?? 0,
    writesPerWorkload: requestsPerTask(writes, writesAfter, workloads),
    cpuMsPerWorkload: cpuPerTask(cpu, readCpu(cluster.dir), workloads),
  };
}

async function untilServiceAccount(cluster: TestCluster, namespace: string): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts/default`;
  const exists = async () => (await apiGet(adminAccess(cluster), path)).status === 200 || undefined;
  await waitForStart(`the service account of ${namespace}`, exists);
}

/** Returns the write requests of all clients, once the writes that they had put off are done. */
async function writesWhenIdle(cluster: TestCluster): Promise<Requests> {
  const connection = { access: adminAccess(cluster), agent: new Agent() };
  const isCounted = (resource: string, verb: string) => WRITES.has(verb) && resource !== 'leases';
  let before: number | undefined;
  for (let rests = 0; ; rests += 1) {
    const writes = await readServerRequests(connection, isCounted);
    const total = [...writes.values()].reduce((sum, count) => sum + count, 0);
    if (total === before || rests === MAX_RESTS) return new Map([...writes, ['total', total]]);
    before = total;
    await sleep(REST_MS);
  }
}
