import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { agentOfPod } from './agentOfPod.ts';

const keyOf = ({ metadata }: Pod): string => `${metadata.namespace ?? ''}/${metadata.name}`;

/**
 * Pods that are being created, by name. Also indexed by agent, because each accepted offer looks up
 * one agent among thousands.
 */
export class AssumedPods {
  readonly #all = new Map<string, Pod>();
  readonly #byAgent = new Map<string | undefined, Set<Pod>>();

  /** Adds a Pod, replacing any Pod with the same name. */
  add(pod: Pod): void {
    this.delete(pod);
    this.#all.set(keyOf(pod), pod);
    const agent = agentOfPod(pod);
    this.#byAgent.set(agent, (this.#byAgent.get(agent) ?? new Set<Pod>()).add(pod));
  }

  /** Deletes the Pod of this name. */
  delete(pod: Pod): void {
    const known = this.#all.get(keyOf(pod));
    if (known === undefined) return;
    this.#all.delete(keyOf(pod));
    const agent = agentOfPod(known);
    const others = this.#byAgent.get(agent);
    others?.delete(known);
    if (others?.size === 0) this.#byAgent.delete(agent);
  }

  /** Lists all assumed Pods, or only the given agent's. */
  list(agent?: string): Pod[] {
    return [...(agent === undefined ? this.#all.values() : (this.#byAgent.get(agent) ?? []))];
  }
}
