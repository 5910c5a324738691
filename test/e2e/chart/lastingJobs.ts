import { expect } from '@jest/globals';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { type ChartCluster, eventually, lastWords } from './cluster.ts';
import { listOf, roleOf, sleepers } from './manifests.ts';

const SERVICE = ['servicejob', 'lasting', '-n', 'default'];

interface ServiceJob {
  readonly spec: { readonly instances: number };
  readonly status?: {
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly message: string;
    }[];
  };
}

/** User jobs whose tasks must survive every change to the release. */
export class LastingJobs {
  readonly #cluster: () => ChartCluster;

  constructor(cluster: () => ChartCluster) {
    this.#cluster = cluster;
  }

  /** Starts the jobs, unless an earlier suite already did. */
  async start(): Promise<void> {
    const service = sleepers('ServiceJob', { name: 'lasting', role: 'lasting' });
    const once = sleepers('AdhocJob', { name: 'lasting-once', role: 'lasting' });
    await this.#cluster().apply(listOf(roleOf('lasting'), service, once));
    await this.#running((count) => count >= 2);
  }

  pods(): Promise<readonly Pod[]> {
    return this.#cluster().reader.list(PODS, 'mezzo.dev/role=lasting');
  }

  #service(): Promise<ServiceJob> {
    return this.#cluster().reader.get(SERVICE_JOBS, 'lasting');
  }

  /**
   * Maps each Pod name to a value that changes on any kind of restart. Leaves out Pods that are
   * being removed by a scale-down, because they stay listed for a while.
   */
  async runs(): Promise<Readonly<Record<string, string>>> {
    const pods = await this.pods();
    const wanted = pods.filter(
      ({ metadata }) => metadata.annotations?.[ANNOTATION.intent] === undefined,
    );
    return Object.fromEntries(
      wanted.map(({ metadata, status }) => {
        const started = status?.containerStatuses?.map(
          (container) => container.state?.running?.startedAt,
        );
        return [metadata.name, `${metadata.uid} ${status?.phase} since ${String(started)}`];
      }),
    );
  }

  /** Scales the job up or down by `count` instances. */
  async scaleBy(count: number): Promise<void> {
    const { spec } = await this.#service();
    await this.#cluster().kubectl(['scale', ...SERVICE, `--replicas=${spec.instances + count}`]);
  }

  /** Checks that the current leader can add an instance, and that no running task was disturbed. */
  async expectOneMore(before: Readonly<Record<string, string>>): Promise<void> {
    await this.scaleBy(1);
    await this.expectRunning(Object.keys(before).length + 1);
    expect(await this.runs()).toMatchObject(before);
  }

  expectRunning(count: number): Promise<void> {
    return this.#running((seen) => seen === count);
  }

  /** Waits until the status and message of the ServiceJob's Ready condition start with `start`. */
  expectReady(start: string): Promise<void> {
    const read = async (): Promise<true | string> => {
      const ready = await this.#ready();
      return ready.startsWith(start) || ready;
    };
    const explain = (): Promise<string> => lastWords(this.#cluster());
    return eventually(`the job to say "${start}"`, 60_000, read, explain);
  }

  async #ready(): Promise<string> {
    const { status } = await this.#service();
    const ready = status?.conditions?.find(({ type }) => type === 'Ready');
    return ready === undefined ? 'nothing yet' : `${ready.status} ${ready.message}`;
  }

  #running(isEnough: (count: number) => boolean): Promise<void> {
    return eventually('the tasks to run', 120_000, async () => {
      const lines = Object.values(await this.runs());
      const isDone = isEnough(lines.length) && lines.every((line) => line.includes(' Running '));
      return isDone || `${lines.join(', ')}; ${await this.#ready()}`;
    });
  }
}
