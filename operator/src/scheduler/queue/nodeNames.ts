import { AGENT_GATE } from '../../../../common/model/labels.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { isGated } from '../../tasks/agentOfPod.ts';

const MAX_NAMESPACES = 1_000;
const REFUSAL_TTL_MS = 10 * 60_000;

/**
 * Remembers the namespaces in which the API server has refused a Pod because it sets `nodeName`. In
 * those namespaces, Mezzo lets kube-scheduler bind the Pods.
 */
export class NodeNames {
  readonly #refused: ExpiringCache<true>;

  constructor(clock: Clock) {
    this.#refused = new ExpiringCache(clock, MAX_NAMESPACES);
  }

  noteRefusal(namespace: string): void {
    this.#refused.set(namespace, true, REFUSAL_TTL_MS);
  }

  /**
   * Adds a scheduling gate to the Pod if its namespace refuses `nodeName`. A gated Pod is created
   * without `nodeName`, and kube-scheduler binds it later.
   */
  fit(pod: Pod): Pod {
    const isFree = this.#refused.get(pod.metadata.namespace ?? '') === undefined;
    if (isFree || isGated(pod) || pod.guest !== undefined) return pod;
    return { ...pod, spec: { ...pod.spec, schedulingGates: [{ name: AGENT_GATE }] } };
  }
}
