import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { isKubeError } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { CacheReader } from './cache.ts';

const MAX_PODS = 10_000;

/**
 * A guest does not show who has evicted it, and the chart's policy lets the operator write no reason
 * on it. A task has its reason before it is evicted. So this process remembers its evictions, by the
 * uid of the Pod.
 */
export class OwnEvictions {
  readonly #whys = new BoundedMap<string, string | undefined>(MAX_PODS);
  readonly #unanswered = new Set<string>();
  readonly #inDoubt = new BoundedMap<string, (pod: Pod | undefined) => void>(MAX_PODS);
  #isFollowing = false;

  /** An eviction counts from its request until it is refused. */
  readonly hasEvicted = (uid: string): boolean => this.#whys.has(uid);
  /** True while a request awaits its answer. */
  readonly isEvicting = (uid: string): boolean => this.#unanswered.has(uid);

  /** Returns the reason of an eviction that has happened, or may have. */
  whyOf(uid: string): string | undefined {
    return this.#whys.get(uid);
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
  async send<T>(uid: string, why: string | undefined, request: () => Promise<T>): Promise<T> {
    const [isFirst, former] = [!this.#whys.has(uid), this.#whys.get(uid)];
    this.#whys.set(uid, why);
    this.#unanswered.add(uid);
    try {
      const reply = await request();
      this.#inDoubt.delete(uid);
      return reply;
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
