import { setTimeout as sleep } from 'node:timers/promises';
import {
  eventually,
  type OperatorCluster,
  type OperatorProcess,
} from '../integration/operator/operatorCluster.ts';

const LEADS_WITHIN_MS = 180_000;

/** Operator replicas that are restarted when they exit, as a kubelet would do. */
export class Replicas {
  readonly #all: OperatorCluster;
  readonly #flags: readonly string[];
  readonly #live = new Map<string, OperatorProcess>();
  #isOver = false;

  constructor(all: OperatorCluster, names: readonly string[], flags: readonly string[]) {
    this.#all = all;
    this.#flags = flags;
    for (const name of names) void this.#tend(name);
  }

  /** Waits until a replica is the leader. */
  async leader(): Promise<OperatorProcess> {
    return await eventually(
      'an operator to lead',
      async () => {
        for (const replica of this.#live.values())
          if (await replica.isLeading().catch(() => false)) return replica;
        return undefined;
      },
      LEADS_WITHIN_MS,
    );
  }

  /** Stops restarting replicas. */
  stop(): void {
    this.#isOver = true;
  }

  async #tend(name: string): Promise<void> {
    while (!this.#isOver) {
      // A replica that never becomes ready is also restarted: the API server may be down.
      const operator = await this.#all.startOperator(name, this.#flags).catch(() => undefined);
      if (operator === undefined) continue;
      this.#live.set(name, operator);
      while (operator.process.ended() === undefined && !this.#isOver) await sleep(200);
      this.#live.delete(name);
    }
  }
}
