import { Agent } from 'node:https';
import { join } from 'node:path';
import { bundle } from '../../images/bundle.ts';
import { adminAccess, apiCall } from '../../local-cluster/apiProbe.ts';
import type { ManagedProcess } from '../../local-cluster/support/managedProcess.ts';
import { CONCURRENT_CREATIONS } from '../../operator/src/tasks/launcher.ts';
import type { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { CONTAINER_HEAP, NODE_FLAGS } from '../harness.ts';
import { copyOf, firstPod, podPath, withOtherKeys } from './benchPods.ts';
import { LaunchingFramework, PER_OFFER } from './launchTasks.ts';
import { MAX_RESTS_AT_FIRST } from './legs.ts';
import { requestsWhenIdle } from './operatorRequests.ts';

/** One way to start Pods. */
export interface TaskLeg {
  readonly name: 'mezzo' | 'raw' | 'kubeScheduler';
  /** The program that only this leg needs. It is suspended during the turns of the others. */
  readonly program?: ManagedProcess | undefined;
  readonly framework?: LaunchingFramework;
  start(pods: number): Promise<void> | void;
}

const TASK_NAMESPACE = 'bench-mezzo';
/** The lease and the offers must outlast the time for which the operator is suspended. */
const TIMEOUTS = ['--lease-seconds=600', '--offer-timeout-seconds=3600'];

/** Starts the operator of the image, with the heap of the chart's container. */
export async function startBundledOperator(all: OperatorCluster, flags: readonly string[]) {
  const [program] = await bundle(join(all.cluster.dir, 'dist'), {
    operator: 'operator/src/main.ts',
  });
  const node = { flags: [CONTAINER_HEAP, ...NODE_FLAGS], program: program?.path ?? '' };
  return await all.startOperator('operator', flags, node);
}

/** Starts the operator, and a framework that launches tasks through it. */
export async function mezzoLeg(all: OperatorCluster) {
  await all.cluster.kubectl(['create', 'namespace', TASK_NAMESPACE]);
  const flags = ['--framework-namespace', TASK_NAMESPACE, ...TIMEOUTS];
  const { url, metricsUrl, process } = await startBundledOperator(all, flags);
  await requestsWhenIdle(metricsUrl, MAX_RESTS_AT_FIRST);
  const framework = new LaunchingFramework(url);
  await framework.subscribed;
  const start = (pods: number): void => framework.launch(pods);
  return { name: 'mezzo', program: process, framework, metricsUrl, start } as const;
}

/**
 * Creates copies of a Pod that Mezzo has launched, with as many requests in flight as the operator
 * has. Without a `scheduler`, the copies already have a node.
 */
export async function copyingLeg(
  { cluster }: OperatorCluster,
  nodes: number,
  scheduler?: ManagedProcess,
): Promise<TaskLeg> {
  const namespace = scheduler ? 'bench-scheduler' : 'bench-raw';
  await cluster.kubectl(['create', 'namespace', namespace]);
  const access = adminAccess(cluster);
  const agent = new Agent({ keepAlive: true });
  const task = await firstPod({ access, agent }, TASK_NAMESPACE);
  if (task === undefined) throw new Error('Mezzo has launched no Pod to copy');
  const model = withOtherKeys(task);
  const create = async (index: number): Promise<void> => {
    const nodeName = `mezzo-fake-${(Math.floor(index / PER_OFFER) % nodes) + 1}`;
    const metadata = { ...model.metadata, name: `${model.metadata.name}-${index}` };
    const pod = copyOf({ metadata, spec: { ...model.spec, nodeName } }, namespace, !scheduler);
    const path = podPath(namespace);
    const reply = await apiCall(access, { method: 'POST', path, body: JSON.stringify(pod), agent });
    if (reply.status !== 201)
      throw new Error(`POST ${path} answered ${reply.status}: ${reply.body}`);
  };
  let created = 0;
  return {
    name: scheduler ? 'kubeScheduler' : 'raw',
    program: scheduler,
    async start(pods) {
      const end = created + pods;
      const work = async (): Promise<void> => {
        while (created < end) await create(created++);
      };
      await Promise.all(Array.from({ length: CONCURRENT_CREATIONS }, work));
    },
  };
}
