import { join } from 'node:path';
import { bundle, PROGRAMS } from '../../images/bundle.ts';
import type { Prometheus } from '../../local-cluster/prometheus.ts';
import {
  eventually,
  type OperatorCluster,
  type OperatorProcess,
} from '../integration/operator/operatorCluster.ts';

/** Runs one operator at a time, and has Prometheus scrape it. */
export class OperatorSeat {
  readonly #all: OperatorCluster;
  readonly #prometheus: Prometheus;
  readonly #flags: readonly string[];
  readonly #program: string;
  #operator: OperatorProcess | undefined;

  private constructor(
    all: OperatorCluster,
    prometheus: Prometheus,
    flags: readonly string[],
    program: string,
  ) {
    this.#all = all;
    this.#prometheus = prometheus;
    this.#flags = flags;
    this.#program = program;
  }

  /**
   * Starts the first operator, and resolves when it is the leader. The operator runs from a bundle,
   * which starts faster than the sources.
   */
  static async fill(
    all: OperatorCluster,
    prometheus: Prometheus,
    flags: readonly string[],
  ): Promise<OperatorSeat> {
    const dir = join(all.cluster.dir, 'dist');
    const { operator, journal } = PROGRAMS;
    const [program] = await bundle(dir, { operator, journal });
    const seat = new OperatorSeat(all, prometheus, flags, program?.path ?? '');
    await seat.replace();
    return seat;
  }

  /** URL at which frameworks subscribe. */
  get url(): string {
    return this.#operator?.url ?? '';
  }

  /** Stops the current leader. Resolves when Prometheus sees the next operator as the leader. */
  async replace(): Promise<void> {
    await this.#operator?.process.stop();
    const { metricsUrl } = await this.#start();
    const address = new URL(metricsUrl).host;
    await this.#prometheus.scrape([{ address }]);
    const leads = async (): Promise<true | undefined> =>
      (await this.#prometheus.valueOf(`mezzo_leader{instance="${address}"}`)) === 1 || undefined;
    await eventually('an operator to lead', leads);
  }

  async #start(): Promise<OperatorProcess> {
    const program = { program: this.#program };
    this.#operator = await this.#all.startOperator('operator', this.#flags, program);
    return this.#operator;
  }
}
