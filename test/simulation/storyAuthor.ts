import type { Rng } from '../../common/ports/rng.ts';
import type { Change, NodePlan } from './model/changes.ts';
import { sum } from './model/facts/amounts.ts';

/** Returns the name of the Role, Quota or namespace for a role's path. */
export const objectName = (path: string): string => path.replaceAll('/', '-');

/**
 * The random choices that the authors of all stories make. A seed's story depends on the order and
 * the number of these calls.
 */
export abstract class StoryAuthor {
  protected readonly rng: Rng;
  /** The nodes that have been drawn so far. */
  protected readonly nodes: NodePlan[] = [];

  constructor(rng: Rng) {
    this.rng = rng;
  }

  protected chance(probability: number): boolean {
    return this.rng.next() < probability;
  }

  protected pick<const T>(choices: readonly T[]): T {
    return choices[this.rng.int(choices.length)] as T;
  }

  /** Picks one of the counts, and draws that many values. */
  protected some<T>(counts: readonly number[], draw: () => T): T[] {
    return Array.from({ length: this.pick(counts) }, draw);
  }

  /** Adds a node in one of two zones. */
  protected addNode(cpus: number): Change {
    const node = { name: `node-${this.nodes.length + 1}`, cpus, zone: this.pick(['a', 'b']) };
    this.nodes.push(node);
    return { kind: 'node', ...node };
  }

  /** The CPUs of all nodes. */
  protected get capacity(): number {
    return sum(this.nodes, ({ cpus }) => cpus);
  }
}
