import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { StopCause } from '../../../common/model/causes/stopCause.ts';
import { isKubeError } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { CacheReader } from './cache.ts';

const MAX_PODS = 10_000;

export interface OwnEviction {
  readonly cause: StopCause;
  readonly why: string;
  /** The `rule` of a preemption. */
  readonly rule?: string | undefined;
}

/**
 * A guest does not show who has evicted it, and the chart's policy lets the operator write no reason
 * on it. A task has its reason before it is evicted. So this process remembers its evictions, by the
 * uid of the Pod.
 */
export class OwnEvictions {
  readonly #reasons = new BoundedMap<string, OwnEviction | undefined>(MAX_PODS);
  readonly #unanswered = new Set<string>();
  readonly #inDoubt = new BoundedMap<string, (pod: Pod | undefined) => void>(MAX_PODS);
  #isFollowing = false;

  /** An eviction counts from its request until it is refused. */
  readonly hasEvicted = (uid: string): boolean => this.#reasons.has(uid);
  /** True while a request awaits its answer. */
  readonly isEvicting = (uid: string): boolean => this.#unanswered.has(uid);

  /** Returns the reason of an eviction that has happened, or may have. */
  reasonOf(uid: string): OwnEviction | undefined {
    return this.#reasons.get(uid);
  }

  /**
   * For an eviction whose reply was lost: calls back once the Pod is being deleted, unless a later
   * request succeeds first. The argument is undefined if the Pod's last version was not seen.
   */
  awaitDeletion(
    pods: CacheReader<Pod>,
    { metadata }: Pod,
    onDeleted: (pod: Pod | undefined) => void,
  ): void {
    const cached = pods.get(metadata);
    if (cached?.metadata.uid !== metadata.uid) onDeleted(undefined);
    else if (cached?.metadata.deletionTimestamp) onDeleted(cached);
    else this.#inDoubt.set(metadata.uid ?? '', onDeleted);
    if (this.#isFollowing) return;
    this.#isFollowing = true;
    pods.subscribeToChanges((event) => {
      const { uid = '', deletionTimestamp } = event.object.metadata;
      if (event.kind !== 'deleted' && deletionTimestamp === undefined) return;
      const isUnseen = event.kind === 'deleted' && event.learntFrom === 'list';
      this.#inDoubt.get(uid)?.(isUnseen ? undefined : event.object);
      this.#inDoubt.delete(uid);
    });
  }

  /** Notes the reason first, because the watch may show the eviction before the reply comes. */
  async send<T>(
    uid: string,
    order: OwnEviction | undefined,
    request: () => Promise<T>,
  ): Promise<T> {
    const isFirst = !this.#reasons.has(uid);
    const former = this.#reasons.get(uid);
    // The order's other fields would keep its callbacks alive.
    this.#reasons.set(uid, order && { cause: order.cause, why: order.why, rule: order.rule });
    this.#unanswered.add(uid);
    try {
      const reply = await request();
      this.#inDoubt.delete(uid);
      return reply;
    } catch (error) {
      if (!isKubeError(error, 'unknownOutcome')) this.#reasons.set(uid, former);
      if (isFirst && isKubeError(error, 'disruptionForbidden', 'forbidden', 'undecided'))
        this.#reasons.delete(uid);
      throw error;
    } finally {
      this.#unanswered.delete(uid);
    }
  }
}
