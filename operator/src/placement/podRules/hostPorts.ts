import { equalJson } from '../../../../common/model/hash.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import type { HostPort, PodPlacement } from '../../../../common/model/podPlacement.ts';
import type { Veto } from '../vetoes.ts';
import type { SeenCluster, SeenNode, SeenPod } from './seen.ts';

const EVERY_ADDRESS = '0.0.0.0';

/**
 * True if two host ports conflict when used on the same node.
 * Source: Kubernetes `HostPortInfo.CheckConflict`.
 */
export const isSamePort = (first: HostPort, other: HostPort): boolean =>
  first.port === other.port &&
  first.protocol === other.protocol &&
  (first.address === other.address ||
    first.address === EVERY_ADDRESS ||
    other.address === EVERY_ADDRESS);

/** Detects conflicts between a Pod's host ports and the ports already in use on nodes. */
export class HostPorts {
  readonly #wanted: readonly HostPort[];
  readonly #cluster: SeenCluster;
  readonly #taken = new Map<string, readonly HostPort[]>();

  constructor({ hostPorts }: PodPlacement, cluster: SeenCluster) {
    this.#wanted = hostPorts;
    this.#cluster = cluster;
  }

  /** Updates the used ports after a Pod was added (`by` = 1) or removed (`by` = -1). */
  change({ node, placement: { hostPorts } }: SeenPod, by: 1 | -1): void {
    if (hostPorts.length === 0) return;
    const taken = this.#takenOn(node);
    this.#taken.set(
      node,
      by === 1 ? [...taken, ...hostPorts] : hostPorts.reduce(withoutOne, taken),
    );
  }

  conflictsWith({ placement }: SeenPod): boolean {
    return placement.hostPorts.some((used) => this.#wanted.some((port) => isSamePort(used, port)));
  }

  /**
   * Checks the Pod's host ports on the node. Returns a veto for the first port that is in use, or
   * undefined if all ports are free.
   */
  faultOn({ name }: SeenNode): Veto | undefined {
    const taken = this.#takenOn(name);
    for (const wanted of this.#wanted)
      for (const used of taken)
        if (isSamePort(used, wanted)) return { code: 'HostPort', detail: String(wanted.port) };
    return undefined;
  }

  #takenOn(node: string): readonly HostPort[] {
    return entryOf(this.#taken, node, () =>
      this.#cluster.podsOn(node).flatMap((pod) => pod.placement.hostPorts),
    );
  }
}

function withoutOne(ports: readonly HostPort[], gone: HostPort): readonly HostPort[] {
  const at = ports.findIndex((port) => equalJson(port, gone));
  return at < 0 ? ports : ports.toSpliced(at, 1);
}
