import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { AgentId, FrameworkId, RolePath } from '../../../../common/model/ids.ts';
import { memoize } from '../../../../common/model/memo.ts';
import {
  add,
  equal,
  fits,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  resourcesOf,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { type Hold, isUsable } from '../../capacity/hold.ts';
import type { AcceptedLaunch, OfferAnswer } from '../../offers/types.ts';
import { FREE_ATTEMPTS } from '../records/decidePause.ts';
import { MAX_OPEN } from '../records/preemptionRecords.ts';
import type { Demand, OfferOutcome } from '../workload.ts';
import { AnswerHistory } from './answerHistory.ts';
import type { FrameworkSources } from './gatherAssumed.ts';
import { type HeldOn, type WaitingTask, WaitingTasks } from './waitingTasks.ts';

/** How long held room waits for a framework that is disconnected, or that does not answer. */
export const PATIENCE_MS = 60_000;
/**
 * A framework has this long to say that it has no more work (the call SUPPRESS), after a launch in
 * the room of victims or after a change of leader.
 */
export const SUPPRESS_MS = 5_000;
/** A series of launches ends after a pause of this length. */
const SERIES_MS = 600_000;
/** The launch of an assumed task counts only this much, because no further task may follow. */
const ASSUMED_GROWTH = 1 / 4;
const NO_SERIES = { launches: 0, untilMs: 0 };

const byFramework = memoize((holds: readonly Hold[]) =>
  Map.groupBy(holds, ({ framework }) => framework),
);

/**
 * Follows the room that is held for one framework, until its answer to the offer of that room ends
 * each hold.
 *
 * Mezzo cannot make a framework launch, so it preempts for one task first. Launches then build trust:
 * each one in a *series* allows one more preemption at a time (`maxOpen`). Unused room ends the
 * series, and starts a back-off (`AnswerHistory`).
 */
export class HeldOffers {
  /** What became of the held room of each instance. The preemption controller ends its record by that. */
  readonly outcomes = new BoundedMap<number, OfferOutcome>(2 * MAX_OPEN);
  /** The resources that admission added to the last Pod, such as those of a sidecar. */
  added = NO_RESOURCES;
  /** Until this time no further task is assumed, so that the framework can call SUPPRESS. */
  assumesFromMs = 0;
  readonly #sources: FrameworkSources;
  readonly #owner: Owner;
  #series = NO_SERIES;
  /** How often in a row the framework has stopped waiting for a task after victims were evicted for it. */
  #withdrawals = 0;
  /** Since when the room of each instance has been usable. */
  #usableSinceMs = new Map<number, number>();

  constructor(sources: FrameworkSources, owner: Owner) {
    this.#sources = sources;
    this.#owner = owner;
  }

  get maxOpen(): number {
    return Math.min(MAX_OPEN, 1 + Math.floor(this.#launchesInSeries()));
  }

  list(): readonly Hold[] {
    return byFramework(this.#sources.holds().list()).get(this.#owner.id) ?? [];
  }

  /** Ends the holds that have waited too long for an answer. */
  expire(): void {
    const former = this.#usableSinceMs;
    const nowMs = this.#sources.clock.nowMs();
    this.#usableSinceMs = new Map();
    for (const hold of this.list().filter(isUsable)) {
      const sinceMs = former.get(hold.instance) ?? nowMs;
      this.#usableSinceMs.set(hold.instance, sinceMs);
      if (nowMs - sinceMs > PATIENCE_MS) this.#endUnused(hold, hold.resources);
    }
  }

  /**
   * Call this with the new pending tasks, before they replace the old ones. If a task is gone for
   * which evictions have begun, the series ends. The `FREE_ATTEMPTS`th time in a row, a back-off
   * begins too.
   */
  noteWithdrawn(pending: readonly Demand[]): void {
    const hold = this.list().find(
      ({ purpose, instance }) =>
        purpose.evictions === 'begun' &&
        !this.outcomes.has(instance) &&
        pending.every(({ task }) => task.instance !== instance),
    );
    if (hold === undefined) return;
    this.#series = NO_SERIES;
    this.#withdrawals += 1;
    if (this.#withdrawals >= FREE_ATTEMPTS)
      this.#owner.historyOf(hold.role).noteEndOfHold(hold.resources, NO_RESOURCES);
  }

  /** Removes the launched tasks, and ends the holds whose room the framework has used or declined. */
  noteAnswer({ offers, launches, left }: OfferAnswer, pool: string, heldOn: HeldOn): void {
    const [{ agent, role }] = offers;
    const history = this.#owner.historyOf(role);
    const offeredHolds = this.#holdsIn(offers);
    const used = resourcesOf(launches);
    for (const launch of launches) {
      const task = this.#owner.tasks.take(offers[0], launch, heldOn, offeredHolds);
      history.noteLaunch(pool, launch, task?.need);
      const usedHold = task && offeredHolds.get(task.instance);
      if (usedHold) offeredHolds.delete(usedHold.instance);
      const hadHold = Boolean(task && heldOn(task.instance));
      void this.#followLaunch(launch, { task, usedHold, agent, role, used, hadHold });
    }
    // A framework may launch one task per offer. The room that it has left is offered again.
    let rest = launches.length === 0 ? NO_RESOURCES : left;
    for (const hold of offeredHolds.values())
      if (fits(hold.resources, rest)) rest = subtract(rest, hold.resources);
      else if (this.#owner.hasRequested()) this.#endAndJudge(hold, used);
      // Without a REQUEST the size was only assumed, so any launch avoids a back-off.
      else if (launches.length > 0) this.#release(hold, used);
      else this.#endUnused(hold, resourcesOf(offers));
  }

  /** Returns the holds whose whole room is in these offers, by instance. Older tasks go first. */
  #holdsIn(offers: OfferAnswer['offers']): Map<number, Hold> {
    const [{ agent, role }] = offers;
    const found = new Map<number, Hold>();
    let rest = sumOf(offers.map(({ fromHold }) => fromHold));
    const here = isEmpty(rest) ? [] : this.list().filter((hold) => hold.agent === agent);
    for (const hold of here.sort((left, right) => left.instance - right.instance)) {
      if (hold.role !== role || !isUsable(hold) || !fits(hold.resources, rest)) continue;
      rest = subtract(rest, hold.resources);
      found.set(hold.instance, hold);
    }
    return found;
  }

  /**
   * Waits until the Pod of a launch is created or refused, and then ends the hold and extends the
   * series. Held room in which no Pod could be created counts as unused.
   */
  async #followLaunch(
    launch: AcceptedLaunch,
    { task, usedHold, agent, role, used, hadHold }: Launched,
  ): Promise<void> {
    const { clock } = this.#sources;
    const requestVersion = this.#owner.tasks.version;
    const wasRequested = task?.need.source === 'requested';
    const hadVictims = usedHold?.purpose.evictions !== undefined;
    if (task && hadHold) this.outcomes.set(task.instance, { kind: 'launching' });
    if (hadVictims) this.assumesFromMs = clock.nowMs() + SUPPRESS_MS;

    const { isCreated, added } = await launch.result;
    const hasAdmissionAddedMore = !fits(added, this.added);
    if (!equal(added, this.added)) this.added = added;
    // A newer REQUEST raises the version, and replaces the tasks of the old one.
    const isStillRequested = wasRequested && requestVersion === this.#owner.tasks.version;
    const isRefusedOutsideHold = !isCreated && !usedHold;
    if (isStillRequested && isRefusedOutsideHold) this.#keepWaiting(task);
    else if (task && hadHold)
      this.outcomes.set(task.instance, isCreated ? { kind: 'placed', agent } : { kind: 'unused' });
    if (isCreated && isEmpty(launch.revocable))
      this.#owner.historyOf(role).noteNewPod(launch.resources, usedHold !== undefined);
    if (!isCreated) {
      // If admission has added more than before, the next room includes that, so no back-off follows.
      if (usedHold && !hasAdmissionAddedMore) this.#endAndJudge(usedHold, NO_RESOURCES);
      return;
    }
    // An assumed task may be larger than the real one, so little use of its room starts no back-off.
    if (usedHold && wasRequested) this.#endAndJudge(usedHold, add(used, added));
    else if (usedHold) this.#release(usedHold, used);
    if (wasRequested || hadVictims) this.#extendSeries(wasRequested ? 1 : ASSUMED_GROWTH);
  }

  /** A task whose Pod was refused outside its hold waits again, and keeps its number and hold. */
  #keepWaiting({ need, instance }: WaitingTask): void {
    // Otherwise each offer of a node that its rules exclude would end both the task and the hold.
    this.outcomes.delete(instance);
    this.#owner.tasks.add(need, instance);
    this.#owner.publish();
  }

  #extendSeries(growth: number): void {
    const launches = this.#launchesInSeries() + growth;
    this.#series = { launches, untilMs: this.#sources.clock.nowMs() + SERIES_MS };
  }

  #endUnused(hold: Hold, offered: Resources): void {
    if (this.#owner.hasRequested()) return this.#endAndJudge(hold, NO_RESOURCES);
    this.#owner.noteUnrequested(hold, offered);
    this.#release(hold, NO_RESOURCES);
  }

  /** For requested room or a refused launch. If little of the room was used, a back-off begins. */
  #endAndJudge(hold: Hold, used: Resources): void {
    this.#owner.historyOf(hold.role).noteEndOfHold(hold.resources, used);
    this.#release(hold, used);
  }

  /** Records the hold's outcome. A task that still waits gets a new number, so it has no hold. */
  #release({ instance, agent, role }: Hold, used: Resources): void {
    if (isEmpty(used) || this.#owner.historyOf(role).pausedUntilMs !== undefined)
      this.#series = NO_SERIES;
    else this.#withdrawals = 0;
    this.outcomes.set(instance, isEmpty(used) ? { kind: 'unused' } : { kind: 'placed', agent });
    this.#owner.tasks.renumber((task) => task.instance === instance);
  }

  #launchesInSeries(): number {
    return this.#sources.clock.nowMs() < this.#series.untilMs ? this.#series.launches : 0;
  }
}

/** The `FrameworkDemand` of the framework. `publish` derives its pending tasks from `tasks`. */
interface Owner {
  readonly id: FrameworkId;
  readonly tasks: WaitingTasks;
  readonly historyOf: (role: RolePath) => AnswerHistory;
  readonly hasRequested: () => boolean;
  /** Notes that room for an assumed task stayed unused, which can start a back-off. */
  readonly noteUnrequested: (where: Pick<Hold, 'role' | 'agent'>, offered: Resources) => void;
  readonly publish: () => void;
}

interface Launched {
  readonly task: WaitingTask | undefined;
  /** True if room was held for the task on any agent. `usedHold` is set if the task starts in it. */
  readonly hadHold: boolean;
  readonly usedHold: Hold | undefined;
  readonly agent: AgentId;
  readonly role: RolePath;
  /** The resources of all launches of the call. */
  readonly used: Resources;
}
