import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { isKubeError } from '../../../common/ports/kubeApi.ts';

const MAX_PODS = 10_000;

/**
 * A guest does not show who has evicted it, and the chart's policy lets the operator write no reason
 * on it. A task has its reason before it is evicted. So this process remembers its evictions, by the
 * uid of the Pod.
 */
export class OwnEvictions {
  readonly #whys = new BoundedMap<string, string | undefined>(MAX_PODS);
  readonly #unanswered = new Set<string>();

  /** An eviction counts from its request until it is refused. */
  readonly hasEvicted = (uid: string): boolean => this.#whys.has(uid);
  /** True while a request awaits its answer. */
  readonly isEvicting = (uid: string): boolean => this.#unanswered.has(uid);

  /** Returns the reason of an eviction that has happened, or may have. */
  whyOf(uid: string): string | undefined {
    return this.#whys.get(uid);
  }

  /** Notes the reason first, because the watch may show the eviction before the reply comes. */
  async send<T>(uid: string, why: string | undefined, request: () => Promise<T>): Promise<T> {
    const [isFirst, former] = [!this.#whys.has(uid), this.#whys.get(uid)];
    this.#whys.set(uid, why);
    this.#unanswered.add(uid);
    try {
      return await request();
    } catch (error) {
      if (!isKubeError(error, 'unknownOutcome')) this.#whys.set(uid, former);
      if (isFirst && isKubeError(error, 'disruptionForbidden', 'forbidden', 'undecided'))
        this.#whys.delete(uid);
      throw error;
    } finally {
      this.#unanswered.delete(uid);
    }
  }
}
