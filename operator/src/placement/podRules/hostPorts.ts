import type { Veto } from '../../../../common/model/causes/veto.ts';
import { addCount, entryOf } from '../../../../common/model/memo.ts';
import type { HostPort, PodPlacement } from '../../../../common/model/podPlacement.ts';
import type { SeenCluster, SeenNode, SeenPod } from './seen.ts';

const EVERY_ADDRESS = '0.0.0.0';

const keyOf = ({ port, protocol }: HostPort): string => `${port}/${protocol}`;

/**
 * Detects conflicts between a Pod's host ports and the ports already in use on nodes.
 * Source: Kubernetes `HostPortInfo.CheckConflict`.
 */
export class HostPorts {
  /** The addresses on which the Pod wants each port. */
  readonly #wanted = new Map<string, Set<string>>();
  readonly #cluster: SeenCluster;
  /** For each node, how often each wanted port is in use. */
  readonly #conflicts = new Map<string, Map<number, number>>();

  constructor({ hostPorts }: PodPlacement, cluster: SeenCluster) {
    for (const port of hostPorts)
      entryOf(this.#wanted, keyOf(port), () => new Set()).add(port.address);
    this.#cluster = cluster;
  }

  /** Updates the used ports after a Pod was added (`by` = 1) or removed (`by` = -1). */
  change(pod: SeenPod, by: 1 | -1): void {
    for (const { port } of this.#conflictsOf(pod)) {
      const conflicts = this.#conflictsOn(pod.node);
      if (by === 1 || conflicts.has(port)) addCount(conflicts, port, by);
    }
  }

  conflictsWith(pod: SeenPod): boolean {
    return this.#conflictsOf(pod).length > 0;
  }

  /** Returns a veto for the lowest wanted port that is in use on the node, if there is one. */
  faultOn({ name }: SeenNode): Veto | undefined {
    const conflicts = this.#conflictsOn(name);
    if (conflicts.size === 0) return undefined;
    const lowest = [...conflicts.keys()].reduce((left, right) => Math.min(left, right));
    return { code: 'HostPort', detail: String(lowest) };
  }

  #conflictsOf({ placement }: SeenPod): readonly HostPort[] {
    return placement.hostPorts.filter((used) => {
      const addresses = this.#wanted.get(keyOf(used));
      return (
        addresses !== undefined &&
        (used.address === EVERY_ADDRESS ||
          addresses.has(EVERY_ADDRESS) ||
          addresses.has(used.address))
      );
    });
  }

  #conflictsOn(node: string): Map<number, number> {
    return entryOf(this.#conflicts, node, () => {
      const conflicts = new Map<number, number>();
      for (const pod of this.#cluster.podsOn(node))
        for (const { port } of this.#conflictsOf(pod)) addCount(conflicts, port, 1);
      return conflicts;
    });
  }
}
