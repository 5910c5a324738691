/**
 * Predicts what one framework will do with an offer, from what it has asked for and from the offers
 * that it has left unused. The allocation cycle asks:
 * - `taskSizeFor`: will this outstanding offer become tasks, and of which size?
 * - `oneTaskOf`: to which size can an offer be *cut*, so that other roles get the rest of the agent?
 * - `isScrap`: is this room too small for any of the framework's tasks?
 * A *line* is equal tasks that it waits for. It `hasBorrowed` once it has launched a revocable one.
 */

import type { RolePath } from '../../../../common/model/ids.ts';
import { memoize } from '../../../../common/model/memo.ts';
import {
  add,
  amountOf,
  fits,
  isEmpty,
  max,
  type Resources,
} from '../../../../common/model/resources.ts';
import type { FrameworkObject } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import type { PlannedOffer } from '../../allocator/types.ts';
import { totalsIn } from '../../capacity/clusterTotals.ts';
import { poolOfAgentOrDefault } from '../../capacity/poolBook.ts';
import {
  ANSWER_WAIT_MS,
  declined,
  type Offer,
  type OfferAnswer,
  type OfferCuts,
} from '../../offers/types.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { selectsNode } from '../../placement/podRules/nodeSelector.ts';
import { copiesIn } from '../../placement/roomWhenEmpty.ts';
import type { AnswerHistory } from './answerHistory.ts';
import type { SearchSubject } from './decideBackOff.ts';
import type { FrameworkSources } from './gatherAssumed.ts';
import { type Subscriber, statedSizeOf, subscriberId } from './needs.ts';
import type { WaitingLine } from './waitingTasks.ts';

interface Owner {
  readonly subscriber: () => Subscriber;
  readonly lines: () => readonly WaitingLine[];
  readonly hasRequested: () => boolean;
  readonly historyOf: (role: RolePath) => AnswerHistory;
}

/** An offer is measured in such tasks until the framework has shown the size of its own. */
export const SMALLEST_TASK = { cpus: 100, mem: 32 * 2 ** 20 };

/**
 * Returns the sizes to assume if nothing is known: a GPU task, and a task with the ratio of memory to
 * CPU of the pool's `total`. With that ratio, the scarcer resource of an offer decides how many tasks
 * fit.
 */
function smallestTasksIn(total: Resources): readonly Resources[] {
  const { cpus, mem: step } = SMALLEST_TASK;
  const steps = (amountOf(total, 'mem') * cpus) / Math.max(1, amountOf(total, 'cpus')) / step;
  return [
    { ...SMALLEST_TASK, gpus: 1_000 },
    { cpus, mem: step * Math.max(1, Math.floor(steps)) },
  ];
}

export const searchSubjectOf = memoize((object: FrameworkObject): SearchSubject => {
  const size = statedSizeOf(object);
  return { frameworkId: subscriberId(object), ...(size && { taskSize: formatResources(size) }) };
});

export class OfferUse implements OfferCuts {
  readonly #sources: FrameworkSources;
  readonly #owner: Owner;
  /** The unanswered offers that have been counted as unused. */
  readonly #overdue = new WeakSet<Offer>();
  /** The offers that were cut, and what each would have contained. */
  readonly #cutFrom = new WeakMap<Offer, Resources>();

  constructor(sources: FrameworkSources, owner: Owner) {
    this.#sources = sources;
    this.#owner = owner;
  }

  /**
   * Returns the size of the tasks that an offer would become. Returns undefined if the framework is
   * unlikely to use it: no waiting task fits, or it has recently left such room unused.
   *
   * A framework can combine its offers of one agent, so they are judged together: a CPU that comes free
   * may need the memory of an unanswered offer. Once it has left such a piece unused, the piece is judged
   * alone. Otherwise a framework that declines two pieces in turns would keep both for ever.
   */
  taskSizeFor(offer: Offer): Resources | undefined {
    const { member } = this.#owner.subscriber();
    const { role } = offer;
    const history = this.#owner.historyOf(role);
    const isSubscribed = member !== undefined;
    if (!isSubscribed || this.#overdue.has(offer)) return undefined;
    const pool = this.poolOf(offer);
    const resources = history.hasLeftUnused(pool, offer.resources)
      ? offer.resources
      : add(offer.resources, this.#sources.allocation().offeredBeside(offer));
    if (this.#owner.hasRequested()) {
      const lines = this.#linesFor({ ...offer, resources });
      return lines.find(({ need }) => !history.isPassedOver(need))?.group.resources;
    }
    // No task is assumed in a role that the framework has suppressed since the offer.
    if (member.suppressedRoles?.includes(role)) return undefined;
    const unused = history.unusedIn(pool);
    const sizes = history.neededWhole.has(pool) ? [offer.resources] : this.#assumedSizes(offer);
    const mostLeftUnused = (size: Resources): number =>
      Math.max(0, ...unused.map((room) => copiesIn(room.resources, size)));
    // The offer must hold more such tasks than any room that the framework has left unused.
    return sizes.find((size) => copiesIn(resources, size) > mostLeftUnused(size));
  }

  /** Returns the size to cut the offer to. There may be new work, so unused offers do not count. */
  oneTaskOf(whole: PlannedOffer): Resources | undefined {
    const history = this.#owner.historyOf(whole.role);
    if (history.neededWhole.has(this.poolOf(whole))) return whole.resources;
    const lines = this.#owner.hasRequested() ? this.#linesFor(whole) : [];
    const notRevocable = lines.filter(({ need }) => isEmpty(need.revocable));
    const line = notRevocable.find(({ need }) => !history.isPassedOver(need)) ?? notRevocable[0];
    const requestedSizes = line ? [line.group.resources] : [];
    const sizes = lines.length > 0 ? requestedSizes : this.#assumedSizes(whole);
    return sizes
      .map((size) => max(size, this.#minimumIn(whole.role) ?? {}))
      .find((size) => !isEmpty(size) && fits(size, whole.resources));
  }

  /** Notes that `whole` was cut. `sent` is the cut offer, unless a filter or a minimum has withheld it. */
  noteCut(whole: PlannedOffer, sent: Offer | undefined): void {
    if (sent !== undefined) this.#cutFrom.set(sent, whole.resources);
    // A filter may last for a year, and would withhold each cut offer. So offer the whole room from
    // now on.
    else this.#owner.historyOf(whole.role).neededWhole.set(this.poolOf(whole), whole.resources);
  }

  /**
   * A framework that declines a cut offer may need the whole room. `neededWhole` then has that room,
   * and offers in the pool are not cut, until the framework launches or declines that much too.
   */
  noteAnswer(answer: OfferAnswer): void {
    const [offer] = answer.offers;
    const pool = this.poolOf(offer);
    const { neededWhole } = this.#owner.historyOf(offer.role);
    const isSizeKnown = this.#owner.hasRequested() || statedSizeOf(this.#owner.subscriber().object);
    const beforeCut = isSizeKnown ? undefined : this.#cutFrom.get(offer);
    if (answer.launches.length > 0) neededWhole.delete(pool);
    else if (beforeCut !== undefined) neededWhole.set(pool, beforeCut);
    else if (fits(neededWhole.get(pool) ?? {}, answer.left)) neededWhole.delete(pool);
    this.#noteUnused(offer, answer);
  }

  isScrap(where: Pick<Offer, 'role' | 'agent'>, room: Resources): boolean {
    const { lines, hasRequested } = this.#owner;
    const sizes = hasRequested()
      ? lines().flatMap(({ need }) => (need.role === where.role ? [need.resources] : []))
      : this.#smallestSizes(where, room);
    return sizes.length > 0 && sizes.every((size) => !fits(size, room));
  }

  /** Counts the offers that the framework has not answered in time as unused. */
  noteOverdue(): void {
    const { allocation, clock } = this.#sources;
    for (const offer of allocation().offersOf(subscriberId(this.#owner.subscriber().object))) {
      const isDue = clock.monotonicMs() - offer.issuedAtMs >= ANSWER_WAIT_MS;
      if (!isDue || this.#overdue.has(offer)) continue;
      this.#overdue.add(offer);
      this.#noteUnused(offer, declined(offer, 0));
    }
  }

  #noteUnused(offer: Offer, { launches, left, refuseMs }: Omit<OfferAnswer, 'offers'>): void {
    const history = this.#owner.historyOf(offer.role);
    const { clock } = this.#sources;
    const isFreeRoom = isEmpty(offer.fromHold);
    const hasLaunched = launches.length > 0;
    if (isFreeRoom || hasLaunched) history.noteUnused(this.poolOf(offer), left, refuseMs);
    if (hasLaunched) return;
    const issuedAtWallMs = clock.nowMs() - (clock.monotonicMs() - offer.issuedAtMs);
    // The framework has *passed over* each task that waited at the time of the offer and fitted in it.
    for (const { need, sinceMs } of this.#linesFor(offer)) {
      if (sinceMs > issuedAtWallMs) continue;
      if (need.source === 'requested') history.notePassedOver(need);
      // An autoscaler may have added this room for the assumed task, and must not do so for ever.
      else if (isFreeRoom) this.noteUnrequested(offer, offer.resources);
    }
  }

  noteUnrequested(where: Pick<Offer, 'role' | 'agent'>, offered: Resources): void {
    const subject = searchSubjectOf(this.#owner.subscriber().object);
    const pool = this.poolOf(where);
    this.#owner.historyOf(where.role).noteUnrequested({ subject, pool, offered });
  }

  poolOf({ agent }: Pick<Offer, 'agent'>): string {
    return poolOfAgentOrDefault(this.#sources.world.nodes, agent);
  }

  /** Returns the sizes that a task without a REQUEST may have, the likeliest first. */
  #assumedSizes(where: Pick<Offer, 'role' | 'agent'>): readonly Resources[] {
    const { lastTask, hasBorrowed } = this.#owner.historyOf(where.role);
    const known = statedSizeOf(this.#owner.subscriber().object) ?? lastTask;
    if (known !== undefined) return [known];
    if (hasBorrowed) return [];
    const minimum = this.#minimumIn(where.role);
    if (minimum !== undefined) return [{ ...SMALLEST_TASK, ...minimum }];
    const totals = this.#sources.allocation().lastTotals();
    return smallestTasksIn(totalsIn(totals, this.poolOf(where)).total);
  }

  /**
   * Returns the sizes of which one must fit, if a framework without a REQUEST is to use the room.
   * Small executors may follow a large driver. So room that is too small for the last task counts as
   * scrap only after the framework has left such room unused.
   */
  #smallestSizes(where: Pick<Offer, 'role' | 'agent'>, room: Resources): readonly Resources[] {
    const history = this.#owner.historyOf(where.role);
    const stated = statedSizeOf(this.#owner.subscriber().object);
    const last = history.lastTask;
    if (stated !== undefined) return [stated];
    if (history.hasBorrowed) return [];
    if (last === undefined) return [SMALLEST_TASK];
    return history.hasLeftUnused(this.poolOf(where), room) ? [last] : [last, SMALLEST_TASK];
  }

  #minimumIn(role: RolePath): Resources | undefined {
    return this.#owner.subscriber().member?.minAllocatableByRole?.[role]?.[0];
  }

  /** Returns the lines of which a task could start on the offer, except the guessed ones. */
  #linesFor({ role, agent, resources, revocable }: Offer | PlannedOffer): readonly WaitingLine[] {
    const labels = () => this.#sources.world.nodes.get({ name: agent })?.metadata.labels ?? {};
    return this.#owner
      .lines()
      .filter(
        ({ need, group }) =>
          !group.offer?.isGuess &&
          need.role === role &&
          (need.agent ?? agent) === agent &&
          fits(need.resources, resources) &&
          fits(need.revocable, revocable) &&
          selectsNode(groupPlacement(group), { name: agent, labels: labels() }),
      );
  }
}
