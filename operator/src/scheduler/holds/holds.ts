/**
 * Keeps the list of all holds. A *source* is a feature that requests holds, such as preemption or
 * rolling updates. A hold ends for good when its instance gets a task, when its gang cannot start,
 * or when a task takes its room that could preempt or reclaim the hold's task (`gatherYielding`).
 * Its source may also withdraw it. Until then, it is in one of three states:
 *
 *              a source requests room
 *                │                  │
 *     unchecked: 'waiting'   unchecked: 'usable'
 *                ▼                  ▼
 *   ┌──────┐ 1 ┌─────────┐  3  ┌────────┐
 *   │ idle │──►│ waiting │────►│ usable │──► the instance's task starts, and replaces the hold
 *   │      │◄──│         │◄────│        │
 *   └──────┘ 2 └─────────┘  4  └────────┘
 *
 *   1. The instance could start if it had the room, and some of that room is free.
 *   2. A partial hold has no room, or its instance could not start even with enough room.
 *   3. All victims have ended, and the last pass found that the quota admits the instance.
 *   4. A pass found that the instance must wait for quota, or that its room will not become free.
 *
 * The state that a pass decides for a hold is called a *verdict*. Verdicts exist only in the
 * leader's memory. A hold without a verdict, such as one that a new leader has just restored,
 * starts in the state that `purpose.unchecked` names. A verdict may be outdated, because
 * every start is checked against the limits (`capacity/limits.ts`).
 */

import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { RolePath } from '../../../../common/model/ids.ts';
import { entryOf, lazy, memoizeInKey } from '../../../../common/model/memo.ts';
import { resourcesOf, subtract } from '../../../../common/model/resources.ts';
import { isSameList } from '../../capacity/changes.ts';
import { type Hold, type HoldTarget, holdKey } from '../../capacity/hold.ts';
import { isUsed } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { jobOfPod } from '../../tasks/jobOfPod.ts';
import type { Launcher } from '../../tasks/launcher.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { unendedTaskOf } from '../records/preemptionRecords.ts';
import type { Workloads } from '../workload.ts';
import { AccumulatedHolds } from './accumulatedHolds.ts';
import { AssumedHolds } from './assumedHolds.ts';
import { ComingRoomHolds } from './comingRoomHolds.ts';
import { gatherEndedHolds } from './endedHolds.ts';
import { gatherMissedVacancies } from './gatherMissedVacancies.ts';
import { type Decided, HoldBook, type HoldRequest, type HoldSource } from './holdBook.ts';
import { HoldTable, QUOTAS } from './holdTable.ts';
import { moveHolds } from './moveHolds.ts';
import { preemptionHolds } from './preemptionHolds.ts';
import type { ReplacementSources } from './replacements.ts';
import { SuccessorHolds } from './successorHolds.ts';

export interface HoldsOptions extends ReplacementSources {
  readonly workloads: Workloads;
  readonly launcher: Pick<Launcher, 'assumed' | 'follow'>;
  /** Whether tasks are moved to make room. */
  readonly move?: boolean | undefined;
  /** Called when room may have become free without an event. */
  readonly onRelease?: () => void;
  readonly allocation: () => Pick<
    AllocationState,
    'agent' | 'watchAgents' | 'launches' | 'lastFigures' | 'snapshot' | 'unspent' | 'limits'
  >;
}

export interface Verdict extends Decided {
  readonly target: HoldTarget;
  /**
   * Why the held room will never become usable, if so. The text follows the instance's name in a
   * message, as in "cannot start on node-1, which no longer exists".
   */
  readonly whyBroken?: string;
}

const MAX_ENDED = 10_000;

interface Lists {
  readonly holds: readonly Hold[];
  readonly requests: readonly HoldRequest[];
  readonly allRequests: readonly HoldRequest[];
}

/**
 * Lists the held room of all sources, and owns the state of each hold.
 * Guarantees: a list, a request and a hold stay the same object until they change.
 */
export class Holds {
  readonly comingRoom: ComingRoomHolds;
  readonly successors: SuccessorHolds;
  readonly accumulated: AccumulatedHolds;
  readonly assumed: AssumedHolds;
  /** If two sources request the same room, or room for the same instance, the earlier one wins. */
  readonly #sources: readonly HoldSource[];
  readonly #options: HoldsOptions;
  /** The `id` of each hold that has ended recently. `endedHolds.ts` stores and restores them. */
  readonly #ended = new BoundedMap<string, { readonly why?: string }>(MAX_ENDED);
  readonly #table: HoldTable;
  /** Undefined until the first read, which also begins to watch the caches. */
  #lists: Lists | undefined;
  /** Increases with each change of `#ended` or `#verdicts`. */
  #version = 0;
  #inheritedAtMs = 0;
  #verdicts = new Map<string, Decided>();
  /** The `waiterKey` of each hold that is broken, or that a pass has yet to check. */
  #doubted = new Set<string>();

  /**
   * `laterSources` request holds for particular kinds of jobs, such as jobs with local volumes.
   * They rank below the scheduler's own sources, but above accumulated room.
   */
  constructor(options: HoldsOptions, laterSources: readonly HoldSource[] = []) {
    this.#options = options;
    this.#table = new HoldTable(options.clock);
    this.comingRoom = new ComingRoomHolds(options.clock);
    this.successors = new SuccessorHolds(options);
    this.accumulated = new AccumulatedHolds(options);
    this.assumed = new AssumedHolds({
      ...options,
      onEnd: (doubted) => {
        for (const key of doubted) this.#doubted.add(key);
        options.onRelease?.();
      },
    });
    this.#sources = [
      ...(options.move ? [moveHolds(options)] : []),
      preemptionHolds(options),
      this.comingRoom,
      this.successors,
      ...laterSources,
      this.accumulated,
      this.assumed,
    ];
  }

  /**
   * A new leader calls this method once its caches are complete, before it offers anything.
   * `formerRenewal` is when the former leader last renewed its lease, if there was a former leader.
   */
  inherit(formerRenewal: string | undefined): void {
    const { successors } = this;
    const { world, workloads, allocation, clock } = this.#options;
    this.#inheritedAtMs = clock.nowMs();
    for (const id of gatherEndedHolds(world, workloads)) this.#ended.set(id, {});
    this.#version += 1;
    // A standby has not counted the Reservations yet. Taking a snapshot adds them to its sums.
    if (world.reservations.size > 0) allocation().snapshot();
    successors.inherit();
    this.#doubted = new Set(this.requests().map(waiterKey));
    const awayFromMs = timeOf(formerRenewal);
    if (awayFromMs === undefined) return;
    // Guests may have ended while no operator ran. Hold their room for their replacements. These
    // guests are only `presumed`, and other tasks may have taken their quota (`hasLapsed`).
    const sources = { holds: this.list(), successors, world, allocation: allocation() };
    for (const old of gatherMissedVacancies(sources, awayFromMs))
      successors.replacements.addGuest(old, { cause: 'presumed', hasLapsed: true });
  }

  get inheritedAtMs(): number {
    return this.#inheritedAtMs;
  }

  /** Ends a hold for good. The instance also loses the holds that this one has superseded. */
  end(request: HoldRequest, cause: { readonly why?: string } = {}): void {
    if (request.id !== undefined) {
      this.#ended.set(request.id, cause);
      this.#version += 1;
    }
    this.comingRoom.release(request);
    this.successors.release(request);
    this.assumed.release(request);
  }

  /** Says which work took an ended hold's room. The write that records it may have failed. */
  whyEnded(id: string): string | undefined {
    return this.#ended.get(id)?.why;
  }

  hasEnded(id: string): boolean {
    return this.#ended.has(id);
  }

  /** True while no task may be stopped for the instance, because it might not start in its room. */
  isInDoubt({ preemptor: jobKey, instance }: { preemptor: string; instance: number }): boolean {
    const key = holdKey({ jobKey, instance });
    return this.#doubted.has(key) || this.assumed.isOutdated(key);
  }

  list(): readonly Hold[] {
    return this.#read().holds;
  }

  /** Includes the requests whose holds are `idle`. Only `allRequests` has those that accumulate. */
  requests(): readonly HoldRequest[] {
    return this.#read().requests;
  }

  allRequests(): readonly HoldRequest[] {
    return this.#read().allRequests;
  }

  /**
   * Stores the hold states that a pass has decided, and forgets all earlier ones. Returns the roles
   * of the holds for which the decided state has changed.
   */
  judge(verdicts: readonly Verdict[]): ReadonlySet<RolePath> {
    const changed = verdicts.filter(({ target, state }) => state !== this.#verdictOn(target).state);
    this.#version += 1;
    this.#verdicts = new Map(
      verdicts.map(({ target, state, deferred, deferredFor }) => [
        verdictKey(target),
        { state, deferred, deferredFor },
      ]),
    );
    const doubted = verdicts.filter(
      ({ target, whyBroken }) =>
        whyBroken !== undefined ||
        this.#options.workloads.get(target.jobKey)?.isPendingKnown === false,
    );
    this.#doubted = new Set(doubted.map(({ target }) => waiterKey(target)));
    return new Set(changed.map(({ target }) => target.role));
  }

  /** Sets the states of holds that a pass is about to create, until the next call of `judge`. */
  expect(verdicts: readonly Verdict[]): void {
    this.#version += 1;
    for (const { target, state } of verdicts) {
      this.#verdicts.set(verdictKey(target), { state });
      this.#doubted.delete(waiterKey(target));
    }
  }

  /** For tests: returns the cached lists and freshly derived ones, if the cache is current. */
  recount(): readonly [kept: Lists, derived: Lists] | undefined {
    if (!this.#lists || !this.#table.isCurrent) return undefined;
    return [this.#lists, this.#derive(new HoldTable(this.#options.clock))];
  }

  #read(): Lists {
    if (this.#lists === undefined) this.#watch();
    if (!this.#table.isCurrent)
      this.#table.update(() => {
        this.#lists = this.#derive(this.#table);
      });
    return this.#lists as Lists;
  }

  /**
   * Asks all sources for their requests. `table` caches the work. A value that changes without an
   * event is read through `table.poll`, so that the table can notice a change and derive again.
   */
  #derive(table: HoldTable): Lists {
    const { world, workloads } = this.#options;
    table.poll(() => [this.#version]);
    const polledByJob = new Map<string, readonly unknown[]>();
    // A blocked workload cannot start however much room is free, so its holds end.
    const isBlocked = ({ jobKey, purpose }: HoldRequest): boolean => {
      const read = () => [workloads.get(jobKey)?.isBlocked];
      // `SuccessorHolds` is told of each change of a workload, so its holds need no poll.
      const isOfSuccessor = purpose.takesOver !== undefined;
      const [blocked] = isOfSuccessor
        ? read()
        : entryOf(polledByJob, jobKey, () => table.poll(read));
      return blocked === true;
    };
    // A framework's hold lasts while its task is pending, which ends in the step that launches it.
    const isAwaited = ({ jobKey, instance }: HoldRequest) =>
      table.poll(() => [workloads.get(jobKey)?.needs(instance)])[0] === true;
    const starting = lazy(() => this.accumulated.startingKeys());
    const book = new HoldBook(table, {
      version: this.#version,
      isStarting: (key) => starting().has(key),
      verdictOn: (request) => withFreedRoom(world, table, this.#verdictOn(request)),
      figuresOf: (name) => {
        const node = world.nodes.get({ name });
        return node && this.#options.allocation().agent(node);
      },
      maybeEnd: (request) => {
        if (request.id !== undefined && this.hasEnded(request.id)) return true;
        if (request.framework !== undefined) return !isAwaited(request);
        const isOver = isUsed(world, request) || isBlocked(request);
        // A hold is *used* once its instance starts. A `recount` has a new table, and ends nothing.
        if (isOver && !table.isNew) this.end(request);
        return isOver;
      },
    });
    for (const source of this.#sources) source.addTo(book);
    const allRequests = reuse(this.#lists?.allRequests, book.requests);
    const requests = reuse(
      this.#lists?.requests,
      allRequests.filter(({ purpose }) => purpose.covers !== 'growing'),
    );
    return { holds: reuse(this.#lists?.holds, book.holds), requests, allRequests };
  }

  /** Outdates the cached holds whenever an agent, a quota or a Pod that they depend on changes. */
  #watch(): void {
    const { world, allocation } = this.#options;
    const table = this.#table;
    this.#lists = { holds: [], requests: [], allRequests: [] };
    allocation().watchAgents((agent) => table.touch(agent));
    for (const cache of [world.roles, world.quotas]) cache.track(() => table.touch(QUOTAS));
    world.pods.track((...versions) => {
      for (const pod of table.isEmpty ? [] : versions.filter((each) => each !== undefined)) {
        table.touch(cacheKey(pod.metadata));
        const jobKey = jobOfPod(pod)?.key;
        table.touch(jobKey);
        if (jobKey) table.touch(holdKey({ jobKey, instance: taskViewOf(pod).instance }));
      }
    });
  }

  #verdictOn(target: HoldTarget): Decided {
    return this.#verdicts.get(verdictKey(target)) ?? { state: target.purpose.unchecked };
  }
}

const hasEnded = (world: World, { key, pod }: TaskView): boolean =>
  unendedTaskOf(world, key, pod.metadata.uid) === undefined;

/** A hold does not keep its `deferred` room until the tasks in it end. Subtracts the ended ones. */
function withFreedRoom(world: World, table: HoldTable, verdict: Decided): Decided {
  const { state, deferred, deferredFor = [] } = verdict;
  if (deferred === undefined) return verdict;
  const ended = table.poll(() => deferredFor.filter((task) => hasEnded(world, task)));
  return { state, deferred: subtract(deferred, resourcesOf(ended)) };
}

/** Returns the former list if it is equal, because callers cache by the identity of a list. */
const reuse = <Item>(former: readonly Item[] | undefined, list: readonly Item[]) =>
  former && isSameList(former, list) ? former : list;

/** Names the instance for which tasks are stopped: the hold's own, or the one its move serves. */
const waiterKey = (target: HoldTarget): string => holdKey(target.movesFor ?? target);

const verdictKey = memoizeInKey(
  (target: HoldTarget) => `${target.purpose.source} ${holdKey(target)}@${target.agent}`,
);
