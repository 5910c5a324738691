import { Agent } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { adminAccess, createAll } from '../../local-cluster/apiProbe.ts';
import { describeEnd } from '../../local-cluster/support/managedProcess.ts';
import { CONCURRENT_CREATIONS } from '../../operator/src/tasks/launcher.ts';
import {
  NAMESPACE,
  OperatorCluster,
  type OperatorProcess,
  template,
} from '../../test/integration/operator/operatorCluster.ts';
import { report } from '../harness.ts';
import { round } from '../statistics.ts';
import {
  type ApiConnection,
  copyOf,
  countOf,
  firstPending,
  type PodObject,
  podPath,
  podsOf,
  withOtherKeys,
} from './benchPods.ts';
import { type Leg, MAX_RESTS_AT_FIRST, measureLeg } from './legs.ts';
import { REST_MS, type Requests, requestsWhenIdle, writesIn } from './operatorRequests.ts';
import { QUIET_NODES } from './quietNodes.ts';
import { startBundledOperator } from './taskLegs.ts';
import { until, untilNone } from './until.ts';

const JOB = 'job-0';
const RAW_NAMESPACE = 'raw';
const TEMPLATE = template('10m', { resources: { cpus: '10m', mem: '16Mi' } });
/**
 * The warm-up job makes the API server's watch buffers grow. A new API server has small buffers,
 * and closes watches that fall behind. kwok then relists all Pods and reports each start twice.
 */
const MAX_WARM_UP = 1_500;

interface Run {
  readonly all: OperatorCluster;
  readonly connection: ApiConnection;
  readonly operator: OperatorProcess;
}

/** Times the start of a ServiceJob with `tasks` instances, and then that of the same Pods alone. */
export async function measureJob(size: { readonly nodes: number; readonly tasks: number }) {
  const { nodes, tasks } = size;
  report(`job: starts a cluster with ${nodes} nodes, and warms up`);
  const all = await OperatorCluster.start({
    chart: true,
    fakeNodes: nodes,
    relaysWatches: true,
    ...QUIET_NODES,
  });
  const connection = { access: adminAccess(all.cluster), agent: new Agent({ keepAlive: true }) };
  try {
    await all.cluster.kubectl(['create', 'namespace', RAW_NAMESPACE]);
    await all.make(ROLES, 'web', { path: 'web' });
    const operator = await startBundledOperator(all, ['--lease-seconds=60']);
    const run = { all, connection, operator };
    await playJob(run, Math.min(MAX_WARM_UP, tasks));
    const { pods, ...job } = await playJob(run, tasks);
    await operator.process.stop();
    const raw = await startCopies(run, pods);
    return {
      seconds: round(tasks / job.perSecond),
      rawSeconds: round(tasks / raw.perSecond),
      ratioRaw: round(job.perSecond / raw.perSecond),
      cpu: { mezzo: job.cpu, raw: raw.cpu },
    };
  } finally {
    connection.agent.destroy();
    await all.stop();
  }
}

/** The operator spreads the figures of Agents over minutes, so nothing waits for these writes. */
export const urgentWrites = (sent: Requests): number =>
  writesIn(sent) - (sent.get('update agents') ?? 0);

/** Times a job from its creation until all instances run. Then deletes it, and returns its Pods. */
async function playJob({ all, connection, operator }: Run, instances: number) {
  const untilIdle = () => requestsWhenIdle(operator.metricsUrl, MAX_RESTS_AT_FIRST, urgentWrites);
  const count = async (): Promise<number> => {
    if (operator.process.ended() !== undefined)
      throw new Error(await describeEnd(operator.process));
    return await countOf(connection, NAMESPACE);
  };
  await untilIdle();
  const leg = await measureLeg(all.cluster.dir, instances, async () => {
    await all.make(SERVICE_JOBS, JOB, { role: 'web', instances, template: TEMPLATE });
    await until('job: created', instances, count);
    await untilNone('job: running', () => firstPending(connection, NAMESPACE));
  });
  await untilIdle();
  const pods = await podsOf(connection, NAMESPACE);
  await all.remove(SERVICE_JOBS, JOB);
  await until('job: deleted', instances, async () => instances - (await count()));
  return { ...leg, pods };
}

/** The copies have no owner or finalizer. As many requests are in flight as the operator has. */
async function startCopies({ all, connection }: Run, pods: readonly PodObject[]): Promise<Leg> {
  const copies = pods.map(({ metadata, spec }) =>
    copyOf(withOtherKeys({ metadata: { ...metadata, finalizers: [] }, spec }), RAW_NAMESPACE, true),
  );
  await all.cluster.compactEtcd();
  await sleep(REST_MS);
  return await measureLeg(all.cluster.dir, pods.length, async () => {
    await createAll(connection.access, podPath(RAW_NAMESPACE), copies, CONCURRENT_CREATIONS);
    await untilNone('raw: running', () => firstPending(connection, RAW_NAMESPACE));
  });
}
