import { Agent } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { adminAccess, createAll } from '../../local-cluster/apiProbe.ts';
import { describeEnd } from '../../local-cluster/support/managedProcess.ts';
import type { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { NODE_FLAGS } from '../harness.ts';
import {
  type ApiConnection,
  copyOf,
  countOf,
  firstOf,
  firstUnscheduled,
  type PodObject,
  podPath,
  podsOf,
} from './benchPods.ts';
import { type CpuMs, cpuPerTask, readCpu } from './cpuClock.ts';
import { LaunchingFramework } from './launchTasks.ts';
import { REST_MS, readRequests, requestsPerTask, requestsWhenIdle } from './operatorRequests.ts';
import { startScheduler } from './startScheduler.ts';
import { until, untilNone } from './until.ts';

/**
 * Number of Pods in a measurement. The warm-up Pods are created before timing starts, so that code
 * is compiled and caches are filled.
 */
export interface LegSize {
  readonly warmUp: number;
  readonly tasks: number;
}

export interface Leg {
  readonly perSecond: number;
  /** Processor milliseconds per Pod, by process. */
  readonly cpu: CpuMs;
}

/**
 * Maximum number of waits for the operator to become idle at startup. It makes no offers until
 * every node has an Agent.
 */
export const MAX_RESTS_AT_FIRST = 100;
/**
 * Maximum number of waits for the operator to become idle. It is small because the operator
 * rescinds unused offers after a minute, and the framework then gets no offers for a while.
 */
export const MAX_RESTS = 8;

/**
 * The three measurements (legs) of tasks. Each leg creates the same Pods on the same cluster, but
 * in a different way.
 */
export class Legs {
  readonly #all: OperatorCluster;
  readonly #asking: ApiConnection;
  readonly #size: LegSize;

  constructor(all: OperatorCluster, size: LegSize) {
    this.#all = all;
    this.#size = size;
    const agent = new Agent({ keepAlive: true, maxSockets: 2 });
    this.#asking = { access: adminAccess(all.cluster), agent };
  }

  close(): void {
    this.#asking.agent.destroy();
  }

  /** Measures launching the Pods from a framework through the operator. Also returns the Pods. */
  async throughMezzo(namespace: string) {
    const { warmUp, tasks } = this.#size;
    const operator = await this.#all.startOperator(
      'operator',
      ['--framework-namespace', namespace],
      { flags: NODE_FLAGS },
    );
    const check = async (): Promise<void> => {
      if (operator.process.ended() !== undefined)
        throw new Error(await describeEnd(operator.process));
      if (framework.failure !== undefined) throw framework.failure;
    };
    await requestsWhenIdle(operator.metricsUrl, MAX_RESTS_AT_FIRST);
    const framework = new LaunchingFramework(operator.url);
    await framework.subscribed;
    await sleep(REST_MS);
    framework.launch(warmUp);
    await until('warm-up', warmUp, async () => {
      await check();
      return framework.running;
    });
    const requests = await requestsWhenIdle(operator.metricsUrl, MAX_RESTS);
    const leg = await this.#measured(async () => {
      framework.launch(tasks);
      await until('launched', tasks, async () => {
        await check();
        return (await countOf(this.#asking, namespace)) - warmUp;
      });
    });
    const requestsAfter = await readRequests(operator.metricsUrl);
    await framework.stop();
    await operator.process.stop(5_000);
    return {
      ...leg,
      launchedAgain: framework.lost,
      requests: requestsPerTask(requests, requestsAfter, tasks),
      pods: await podsOf(this.#asking, namespace),
    };
  }

  /** Measures creating the Pods directly, with their nodes already set. */
  async raw(namespace: string, pods: readonly PodObject[]): Promise<Leg> {
    const copies = pods.map((pod) => copyOf(pod, namespace, true));
    return await this.#posted(namespace, copies, () => Promise.resolve());
  }

  /**
   * Measures creating the Pods without a node, so that kube-scheduler places them. kube-scheduler
   * runs with its client rate limits lifted.
   */
  async throughScheduler(namespace: string, pods: readonly PodObject[]): Promise<Leg> {
    const scheduler = await startScheduler(this.#all.cluster);
    const copies = pods.map((pod) => copyOf(pod, namespace, false));
    const leg = await this.#posted(namespace, copies, () =>
      untilNone('scheduled', () => firstUnscheduled(this.#asking, namespace)),
    );
    await scheduler.stop();
    return leg;
  }

  /**
   * Deletes the Pods directly in etcd. The Pods have finalizers, so deleting them through the API
   * would take longer than creating them.
   */
  async empty(namespace: string): Promise<void> {
    await this.#all.cluster.emptyEtcd(`/registry/pods/${namespace}/`);
    await untilNone(`empty ${namespace}`, () => firstOf(this.#asking, namespace));
    await this.#all.cluster.compactEtcd();
    await sleep(REST_MS);
  }

  async #posted(
    namespace: string,
    copies: readonly object[],
    finish: () => Promise<void>,
  ): Promise<Leg> {
    const { access } = this.#asking;
    await createAll(access, podPath(namespace), copies.slice(0, this.#size.warmUp));
    await finish();
    await sleep(REST_MS);
    return await this.#measured(async () => {
      await createAll(access, podPath(namespace), copies.slice(this.#size.warmUp));
      await finish();
    });
  }

  #measured(run: () => Promise<void>): Promise<Leg> {
    return measureLeg(this.#all.cluster.dir, this.#size.tasks, run);
  }
}

/** Times `run`, which starts `tasks` Pods on the cluster whose state folder is `dir`. */
export async function measureLeg(
  dir: string,
  tasks: number,
  run: () => Promise<void>,
): Promise<Leg> {
  const before = readCpu(dir);
  const startedMs = performance.now();
  await run();
  const perSecond = (tasks * 1_000) / (performance.now() - startedMs);
  return { perSecond, cpu: cpuPerTask(before, readCpu(dir), tasks) };
}
