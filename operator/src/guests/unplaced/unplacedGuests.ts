import { NO_AGENT } from '../../../../common/model/guest.ts';
import { agentId } from '../../../../common/model/ids.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import type { World } from '../../runtime/world.ts';
import { UNPLACED } from '../guestBook.ts';
import { type GuestPod, isGuestPod } from '../rules/members.ts';
import { needsOf } from '../rules/needs.ts';

/** The guests that were released without a node, and have none yet. Their quota is promised to them. */
export class UnplacedGuests {
  readonly #pods: World['pods'];
  readonly #releasing = new Set<GuestPod>();

  constructor({ pods }: Pick<World, 'pods'>) {
    this.#pods = pods;
  }

  /** Counts a Pod from the start of its release until the cache has a later version of it. */
  async whileReleasing(pod: GuestPod, release: () => Promise<unknown>): Promise<void> {
    this.#releasing.add(pod);
    await release().catch((error: unknown) => {
      this.#releasing.delete(pod);
      throw error;
    });
  }

  list(): readonly GuestPod[] {
    for (const pod of this.#releasing)
      if (this.#pods.get(pod.metadata)?.metadata.resourceVersion !== pod.metadata.resourceVersion)
        this.#releasing.delete(pod);
    return [...this.#pods.byIndex(UNPLACED, UNPLACED).filter(isGuestPod), ...this.#releasing];
  }

  promises(): readonly PromisedStart[] {
    return this.list().map((pod) => {
      const { jobKey, role, tier, priority, resources, revocable } = needsOf(pod).group;
      const start = { jobKey, role, tier, resources, revocable, instance: pod.guest.instance };
      // A production Pod may not be evictable, so no higher priority gets its quota.
      const rank = tier === 'production' ? Number.MAX_SAFE_INTEGER : priority;
      return { ...start, priority: rank, agent: agentId(NO_AGENT), replaces: [] };
    });
  }
}
