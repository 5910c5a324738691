import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { GuestWorld } from '../guests/guestWorld.ts';

interface Kind {
  /** The CPUs of each node. */
  readonly nodes?: readonly number[];
  readonly order?: number;
  readonly fallbackSeconds?: number;
}

/** Test fixture: one Pool for each value of the node label `kind`, and the roles a and b. */
export class KindsWorld extends GuestWorld {
  #nodes = 0;

  /** By default the Pools come in the given order, and before the pool `default`. */
  constructor(kinds: Readonly<Record<string, Kind>>, config = {}) {
    super({ nodes: [], roles: { a: {}, b: {} }, config });
    for (const [at, [name, { nodes = [], ...spec }]] of Object.entries(kinds).entries()) {
      this.pool(name, { selector: { kind: name }, order: at - 10, ...spec });
      for (const cpus of nodes) this.node(name, cpus);
    }
  }

  async lead(): Promise<this> {
    this.startOperator();
    await this.pass(2);
    return this;
  }

  pool(name: string, spec: object): void {
    this.apply({ kind: 'create', of: 'pool', name, spec });
  }

  /** Adds the node `KIND-NUMBER`. The numbers count all nodes, from 1. */
  node(kind: string, cpus: number): void {
    this.apply({ kind: 'node', name: `${kind}-${++this.#nodes}`, cpus, labels: { kind } });
  }

  /** Counts the running tasks of a job by the kind in their node's name. */
  kindsOf(job: string): Record<string, number> {
    return countBy(this.runningTasks(job), ({ spec }) => spec.nodeName?.split('-')[0] ?? '');
  }
}

export const countBy = (pods: readonly Pod[], keyOf: (pod: Pod) => string) =>
  Object.fromEntries(Array.from(Map.groupBy(pods, keyOf), ([key, { length }]) => [key, length]));
