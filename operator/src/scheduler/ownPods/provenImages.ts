import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { componentOf, releaseOf } from '../../capacity/chartPods.ts';
import { taskViewOf } from '../../tasks/taskView.ts';

/** A container without a readiness probe is ready from its start, even if it crashes a moment later. */
const STEADY_MS = 10_000;
const FORGET_MS = 600_000;
const MAX_PODS = 100;

export const isReady = (pod: Pod): boolean =>
  taskViewOf(pod).readySinceMs !== undefined && pod.metadata.deletionTimestamp === undefined;

/** A service mesh may put its own container first. */
export const imageOf = (pod: Pod): string | undefined =>
  (pod.spec.containers.find(({ name }) => name === componentOf(pod)) ?? pod.spec.containers[0])
    ?.image;

/**
 * Tells whether an image of Mezzo runs on a node. All Pods of the chart have one image, and a
 * rollout replaces the node agent in place, so the node agent is usually the proof.
 *
 * Does not: start a Pod to try the image. The chart's policies forbid the operator to run Pods in its
 * own namespace, and a rollback restores the policies of the earlier release.
 */
export class ProvenImages {
  readonly #clock: Clock;
  /** When this process first saw each Pod ready. The clock of a node may be minutes off. */
  readonly #seenMs: ExpiringCache<number>;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#seenMs = new ExpiringCache(clock, MAX_PODS);
  }

  /** True if one of `onNode` has been ready for a while with the image and release of `pod`. */
  isProven(pod: Pod, onNode: readonly Pod[]): boolean {
    return onNode
      .filter(({ metadata }) => metadata.namespace === pod.metadata.namespace)
      .filter((other) => imageOf(other) === imageOf(pod) && releaseOf(other) === releaseOf(pod))
      .some((other) => isReady(other) && this.#readyForMs(other) >= STEADY_MS);
  }

  #readyForMs(pod: Pod): number {
    const key = `${pod.metadata.uid}/${taskViewOf(pod).readySinceMs}`;
    const nowMs = this.#clock.monotonicMs();
    const seenMs = this.#seenMs.get(key) ?? nowMs;
    this.#seenMs.set(key, seenMs, FORGET_MS);
    return nowMs - seenMs;
  }
}
