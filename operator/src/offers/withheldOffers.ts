import type { FrameworkId } from '../../../common/model/ids.ts';
import type { ConnectedFrameworks } from './connectedFrameworks.ts';
import type { OfferBackOffs } from './offerBackOffs.ts';

/**
 * Offers return when nobody else has wanted room for this long. Without the delay, each short job
 * would make Mezzo rescind and repeat an offer for every agent. It is Mesos's default filter, so a
 * framework that keeps its offers causes no more of them than one that declines.
 */
export const QUIET_MS = 5_000;

interface Sources {
  readonly connected: Pick<ConnectedFrameworks, 'ids' | 'wantsAny' | 'touch'>;
  readonly backOffs: Pick<OfferBackOffs, 'all'>;
  /** True if a job or a guest has a pending task. */
  readonly hasPendingTasks: () => boolean;
  readonly hasHeldRoom: (framework: FrameworkId) => boolean;
}

/**
 * Decides which frameworks get no offers: those in a back-off, while somebody else wants room.
 * Some frameworks keep their offers until they have work, which harms nobody on an idle cluster.
 * Another framework counts unless it has suppressed its roles, even if it declines every offer,
 * because nothing announces its next task.
 *
 * Room that was made for a framework is always offered, or its victims would be lost in vain.
 * Leaving that room unused has a back-off of its own (`scheduler/frameworks/decideBackOff.ts`).
 */
export class WithheldOffers {
  readonly #sources: Sources;
  /** The frameworks that get no offers, and until when; in monotonic milliseconds. */
  #untilMs = new Map<FrameworkId, number>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  has(framework: FrameworkId): boolean {
    return this.#untilMs.has(framework);
  }

  /** When the next review is due; infinite if nothing is withheld. */
  nextReviewMs(): number {
    return Math.min(...this.#untilMs.values());
  }

  /** Returns the frameworks that get no offers from now on. */
  review(nowMs: number): readonly FrameworkId[] {
    const { connected, backOffs, hasPendingTasks, hasHeldRoom } = this.#sources;
    const former = this.#untilMs;
    const backedOff = backOffs.all(nowMs);
    const isWanted =
      backedOff.size > 0 &&
      (hasPendingTasks() ||
        [...connected.ids()].some((id) => !backedOff.has(id) && connected.wantsAny(id)));
    this.#untilMs = new Map();
    for (const id of backedOff) {
      const untilMs = isWanted ? nowMs + QUIET_MS : (former.get(id) ?? nowMs);
      if (untilMs > nowMs && !hasHeldRoom(id)) this.#untilMs.set(id, untilMs);
    }
    const begun = [...this.#untilMs.keys()].filter((id) => !former.has(id));
    const ended = [...former.keys()].filter((id) => !this.has(id));
    for (const id of [...begun, ...ended]) connected.touch(id);
    return begun;
  }
}
