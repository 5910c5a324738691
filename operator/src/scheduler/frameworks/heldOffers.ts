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
/** Nobody knows which assumed task is the last, so the launch of one counts only this much in a series. */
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
 *
 * A task is *requested* if the framework has named it in the call REQUEST. Otherwise Mezzo has
 * *assumed* it.
 */
export class HeldOffers {
  /**
   * What became of the held room of each instance. The preemption controller ends its record
   * accordingly.
   */
  readonly outcomes = new BoundedMap<number, OfferOutcome>(2 * MAX_OPEN);
  /** The resources that admission added to the last Pod, such as those of a sidecar. */
  added = NO_RESOURCES;
  /** Until this time no further task is assumed. */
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

  /** The number of preemptions that the framework may have at a time. */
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
    const offered = this.#holdsIn(offers);
    const used = resourcesOf(launches);
    for (const launch of launches) {
      const task = this.#owner.tasks.take(offers[0], launch, heldOn, offered);
      history.noteLaunch(pool, launch, task?.need);
      const hold = task && offered.get(task.instance);
      if (hold) offered.delete(hold.instance);
      const isHeld = Boolean(task && heldOn(task.instance));
      void this.#followLaunch(launch, { task, hold, agent, role, used, isHeld });
    }
    // A framework may launch one task per offer. The room that it has left is offered again.
    let rest = launches.length === 0 ? NO_RESOURCES : left;
    for (const hold of offered.values())
      if (fits(hold.resources, rest)) rest = subtract(rest, hold.resources);
      else if (this.#owner.hasRequested()) this.#endRequested(hold, used);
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
    { task, hold, agent, role, used, isHeld }: Launched,
  ): Promise<void> {
    const { clock } = this.#sources;
    const { version } = this.#owner.tasks;
    const hadVictims = hold?.purpose.evictions !== undefined;
    if (task && isHeld) this.outcomes.set(task.instance, { kind: 'launching' });
    if (hadVictims) this.assumesFromMs = clock.nowMs() + SUPPRESS_MS;
    const { isCreated, added } = await launch.result;
    const hasAdmissionAddedMore = !fits(added, this.added);
    if (!equal(added, this.added)) this.added = added;
    // A requested task whose Pod is refused outside its held room goes on waiting and keeps its hold,
    // unless a new REQUEST has come since. Otherwise each offer of a node that its rules exclude
    // would end both.
    const wasRequested = task?.need.source === 'requested';
    const isStillRequested = wasRequested && version === this.#owner.tasks.version;
    if (isStillRequested && !isCreated && !hold) {
      this.outcomes.delete(task.instance);
      this.#owner.tasks.add(task.need, task.instance);
      this.#owner.publish();
    } else if (task && isHeld)
      this.outcomes.set(task.instance, isCreated ? { kind: 'placed', agent } : { kind: 'unused' });
    if (isCreated && isEmpty(launch.revocable))
      this.#owner.historyOf(role).noteNewPod(launch.resources, hold !== undefined);
    // No back-off follows if an assumed task was larger than the real one. Nor does one follow if the
    // Pod was refused because admission added more than before: the next room includes that.
    if (hold && isCreated && !wasRequested) this.#release(hold, used);
    else if (hold && (isCreated || !hasAdmissionAddedMore))
      this.#endRequested(hold, isCreated ? add(used, added) : NO_RESOURCES);
    const assumedGrowth = hadVictims ? ASSUMED_GROWTH : 0;
    const growth = wasRequested ? 1 : assumedGrowth;
    if (isCreated && growth > 0)
      this.#series = {
        launches: this.#launchesInSeries() + growth,
        untilMs: clock.nowMs() + SERIES_MS,
      };
  }

  #endUnused(hold: Hold, offered: Resources): void {
    if (this.#owner.hasRequested()) return this.#endRequested(hold, NO_RESOURCES);
    this.#owner.noteUnrequested(hold, offered);
    this.#release(hold, NO_RESOURCES);
  }

  /**
   * Ends a hold that the framework has asked for, by a REQUEST or a refused launch. Little use starts
   * a back-off.
   */
  #endRequested(hold: Hold, used: Resources): void {
    this.#owner.historyOf(hold.role).noteEndOfHold(hold.resources, used);
    this.#release(hold, used);
  }

  /**
   * Records the outcome of a hold. If its task still waits, a new number separates the task from the
   * hold.
   */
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

interface Owner {
  readonly id: FrameworkId;
  readonly tasks: WaitingTasks;
  readonly historyOf: (role: RolePath) => AnswerHistory;
  readonly hasRequested: () => boolean;
  readonly noteUnrequested: (where: Pick<Hold, 'role' | 'agent'>, offered: Resources) => void;
  readonly publish: () => void;
}

interface Launched {
  readonly task: WaitingTask | undefined;
  /** True if room was held for the task. `hold` is set if the task starts in that room. */
  readonly isHeld: boolean;
  readonly hold: Hold | undefined;
  readonly agent: AgentId;
  readonly role: RolePath;
  /** The resources of all launches of the call. */
  readonly used: Resources;
}
