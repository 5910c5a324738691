import { Agent } from 'node:https';
import { LABEL } from '../../common/model/labels.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { adminAccess } from '../../local-cluster/apiProbe.ts';
import { describeEnd } from '../../local-cluster/support/managedProcess.ts';
import {
  NAMESPACE,
  type OperatorCluster,
  type OperatorProcess,
  template,
} from '../../test/integration/operator/operatorCluster.ts';
import { report } from '../harness.ts';
import {
  type ApiConnection,
  countOf,
  firstOf,
  firstPending,
  firstPod,
  type PodObject,
  podsOf,
} from '../launch/benchPods.ts';
import {
  type Requests,
  readRequests,
  requestsWhenIdle,
  writesIn,
} from '../launch/operatorRequests.ts';
import { until, untilNone } from '../launch/until.ts';

export interface FleetSize {
  readonly jobs: number;
  /** Number of instances per job. */
  readonly instances: number;
}

const SMALL = { resources: { cpus: '10m', mem: '16Mi' } };
/** Maximum number of waits for the operator to become idle. */
const MAX_RESTS = 100;
/**
 * Size of the warm-up job. This job makes the API server's watch buffers grow. A new API server has
 * small buffers, and closes watches that fall behind. kwok then relists all Pods and reports each
 * start twice, which would slow down the first measurement.
 */
const MAX_WARM_UP = 1_500;
/** In later turns the API server is warm, and only the new operator is not. */
export const LATER_WARM_UP = 300;
/**
 * Interval for polling the operator's count of created Pods. It is long enough that polling has no
 * measurable cost.
 */
const POLL_MS = 5_000;

/** A set of identical ServiceJobs, and the operator that runs them. */
export class JobFleet {
  readonly instances: number;
  readonly asking: ApiConnection;
  readonly #all: OperatorCluster;
  readonly #startOperator: () => Promise<OperatorProcess>;
  readonly #size: FleetSize;
  #operator: OperatorProcess;

  private constructor(
    all: OperatorCluster,
    startOperator: () => Promise<OperatorProcess>,
    size: FleetSize,
    operator: OperatorProcess,
  ) {
    this.#all = all;
    this.#startOperator = startOperator;
    this.#size = size;
    this.#operator = operator;
    this.instances = size.jobs * size.instances;
    const agent = new Agent({ keepAlive: true, maxSockets: 2 });
    this.asking = { access: adminAccess(all.cluster), agent };
  }

  /**
   * Starts the operator and waits until it knows all nodes. Then starts and deletes one job as a
   * warm-up.
   */
  static async on(
    all: OperatorCluster,
    size: FleetSize,
    startOperator: () => Promise<OperatorProcess>,
    warmUp = MAX_WARM_UP,
  ): Promise<JobFleet> {
    const operator = await startOperator();
    const instances = Math.min(warmUp, size.jobs * size.instances);
    const first = new JobFleet(all, startOperator, { jobs: 1, instances }, operator);
    await first.untilIdle();
    report('warms up');
    await first.start();
    await first.delete();
    first.close();
    await first.untilIdle();
    return new JobFleet(all, startOperator, size, operator);
  }

  get operator(): OperatorProcess {
    return this.#operator;
  }

  close(): void {
    this.asking.agent.destroy();
  }

  /**
   * Waits until the operator writes only the figures of Agents. It spreads those over minutes, and
   * they count against the next phase.
   */
  async untilIdle(): Promise<void> {
    const urgentWrites = (sent: Requests) => writesIn(sent) - (sent.get('update agents') ?? 0);
    await requestsWhenIdle(this.#operator.metricsUrl, MAX_RESTS, urgentWrites);
  }

  /** Creates the jobs; resolves when every instance is running. */
  async start(): Promise<void> {
    const { instances } = this.#size;
    const spec = { role: 'web', instances, template: template('10m', SMALL) };
    await this.#forEach((name) => this.#all.make(SERVICE_JOBS, name, spec));
    await until('started', this.instances, () => this.#count());
    await this.#untilRunning();
  }

  /** Changes the template of every job. Resolves when every instance runs the new template. */
  async update(): Promise<void> {
    const pod = await firstPod(this.asking, NAMESPACE);
    const labels = pod?.metadata['labels'] as { readonly [name: string]: string } | undefined;
    const former = { labelSelector: `${LABEL.templateHash}=${labels?.[LABEL.templateHash]}` };
    const created = await this.#createdSince();
    const image = 'registry.example/app:2';
    await this.#forEach((name) =>
      this.#all.change(SERVICE_JOBS, name, { spec: { template: { image } } }),
    );
    // Listing the remaining old Pods makes the API server scan all Pods, so do that only near the
    // end.
    await until('updated', Math.floor(0.99 * this.instances), created);
    await untilNone('updated', async () => {
      await this.#check();
      return await firstOf(this.asking, NAMESPACE, former);
    });
    await this.#untilRunning();
  }

  /** Deletes the jobs; resolves when no Pod is left. */
  async delete(): Promise<void> {
    await this.#forEach((name) => this.#all.remove(SERVICE_JOBS, name));
    const gone = async (): Promise<number> => this.instances - (await this.#count());
    await until('deleted', this.instances, gone);
  }

  /** Restarts the operator. Returns the milliseconds until it is ready and is the leader. */
  async restart(): Promise<number> {
    await this.#operator.process.stop();
    const startedMs = performance.now();
    this.#operator = await this.#startOperator();
    await untilNone('restart', async () => {
      await this.#check();
      // A timed-out check is not an error; its delay counts towards the result.
      const isLeading = await this.#operator.isLeading().catch(() => false);
      return isLeading ? undefined : 'the lease';
    });
    return performance.now() - startedMs;
  }

  async pods(): Promise<readonly PodObject[]> {
    return await podsOf(this.asking, NAMESPACE);
  }

  async #forEach(work: (name: string) => Promise<unknown>): Promise<void> {
    await Promise.all(Array.from({ length: this.#size.jobs }, (_, index) => work(`job-${index}`)));
  }

  async #count(): Promise<number> {
    await this.#check();
    return await countOf(this.asking, NAMESPACE);
  }

  async #check(): Promise<void> {
    const { process: child } = this.#operator;
    if (child.ended() !== undefined) throw new Error(await describeEnd(child));
  }

  #untilRunning(): Promise<void> {
    return untilNone('running', () => firstPending(this.asking, NAMESPACE));
  }

  /** Counts the Pods that the operator creates from now on. */
  async #createdSince(): Promise<() => Promise<number>> {
    const read = async (): Promise<number> =>
      (await readRequests(this.#operator.metricsUrl)).get('create pods') ?? 0;
    const before = await read();
    let [known, readMs] = [before, performance.now()];
    return async () => {
      await this.#check();
      if (performance.now() - readMs >= POLL_MS)
        [known, readMs] = [await read(), performance.now()];
      return known - before;
    };
  }
}
