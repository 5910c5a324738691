import { stableJson } from '../../../../common/model/hash.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import { MAX_INDEX } from '../../../../common/model/indexRanges.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy, memoize } from '../../../../common/model/memo.ts';
import { equal, fits, isEmpty, sizeKey } from '../../../../common/model/resources.ts';
import { isSameList } from '../../capacity/changes.ts';
import type { AcceptedLaunch, Offer } from '../../offers/types.ts';
import type { Need } from './needs.ts';

/** A task that a framework waits for. Its number identifies its hold and its record. */
export interface WaitingTask {
  readonly instance: number;
  /**
   * Equal needs are usually one object. But each task that is restored after a change of leader has
   * an object of its own (`storedTasksOf`).
   */
  readonly need: Need;
}

/** Equal tasks that a framework waits for. */
export interface WaitingLine {
  readonly need: Need;
  readonly group: TaskGroup;
  readonly tasks: readonly WaitingTask[];
  readonly sinceMs: number;
}

/** Returns the agent on which room is held for an instance. */
export type HeldOn = (instance: number) => AgentId | undefined;

const keyOf = memoize((need: Need) => stableJson(need));

/**
 * The tasks that one framework waits for. Each has a number, `instance`, under which room is held for it.
 *
 * Neither a REQUEST nor a launch names a task, so tasks are matched by their *needs*: role, size and
 * template. A task with held room keeps its number for as long as possible, so that the room is not
 * lost.
 */
export class WaitingTasks {
  /** Counts the calls of `replace`. */
  version = 0;
  /** The list stays the same array until it changes. */
  all: readonly WaitingTask[];
  #lastInstance: number;

  constructor(restored: readonly WaitingTask[], lastInstance: number) {
    this.all = restored;
    this.#lastInstance = lastInstance;
  }

  /**
   * Replaces all tasks with one for each of `needs`. Equal tasks stay, those with held room first. If
   * an assumed task with held room goes, a new task that fits in that room takes over its number.
   */
  replace(needs: readonly Need[], heldOn: HeldOn): void {
    this.version += 1;
    const isHeld = ({ instance }: WaitingTask): boolean => heldOn(instance) !== undefined;
    const heldFirst = this.all.toSorted(
      (left, right) => Number(isHeld(right)) - Number(isHeld(left)),
    );
    const former = Map.groupBy(heldFirst, ({ need }) => keyOf(need));
    const wanted = Map.groupBy(needs, keyOf);
    // An *orphan* is an assumed task that is not wanted any more, but still has held room.
    const orphans = new Set(
      heldFirst.filter(
        (task) => isHeld(task) && task.need.source !== 'requested' && !wanted.has(keyOf(task.need)),
      ),
    );
    const wantedSizes = lazy(() => new Set(needs.map(({ resources }) => sizeKey(resources))));
    const takeNumberFor = ({ role, resources }: Need): number => {
      // Room of a size that is still wanted goes only to a task of exactly that size.
      const suits = ({ resources: held }: Need) =>
        wantedSizes().has(sizeKey(held)) ? equal(resources, held) : fits(resources, held);
      const orphan = [...orphans].find(({ need }) => need.role === role && suits(need));
      if (orphan === undefined) return this.#nextInstance();
      orphans.delete(orphan);
      return orphan.instance;
    };
    const all = [...wanted].flatMap(([key, equals]) => {
      const kept = former.get(key) ?? [];
      // A new task shares the need of the first equal one, so that they have one object.
      const shared = kept[0]?.need ?? equals[0];
      return equals.map(
        (need, at) => kept[at] ?? { need: shared ?? need, instance: takeNumberFor(need) },
      );
    });
    if (!isSameList(all, this.all)) this.all = all;
  }

  add(need: Need, instance = this.#nextInstance()): WaitingTask {
    const known = this.all.find((task) => keyOf(task.need) === keyOf(need));
    const task = { need: known?.need ?? need, instance };
    this.all = [...this.all, task];
    return task;
  }

  /**
   * Removes and returns the task that a launch most likely starts. If some tasks of the role have
   * exactly the launch's size and ask for no other agent, it considers only those. It then prefers,
   * in this order: a task whose held room is in the accepted offers (`offered`), one with room held
   * on this agent, one without held room, and a requested one with room held on another agent.
   */
  take(
    { role, agent }: Offer,
    launch: AcceptedLaunch,
    heldOn: HeldOn,
    offered: ReadonlyMap<number, unknown>,
  ): WaitingTask | undefined {
    const isSame = (need: Need): boolean =>
      equal(need.resources, launch.resources) &&
      equal(need.revocable, launch.revocable) &&
      (need.agent ?? agent) === agent;
    const inRole = this.all.filter(
      ({ need }) => need.role === role && isEmpty(need.revocable) === isEmpty(launch.revocable),
    );
    const exact = inRole.filter(({ need }) => isSame(need));
    // Of equal tasks without held room, the last goes first, because a pass may be planning for the first.
    const candidates = exact.length > 0 ? exact.toReversed() : inRole;
    const task =
      candidates.findLast(({ instance }) => offered.has(instance)) ??
      candidates.findLast(({ instance }) => heldOn(instance) === agent) ??
      candidates.find(({ instance }) => heldOn(instance) === undefined) ??
      // The rest have room held on other agents. An assumed task stays, because the framework may
      // want more.
      candidates.find(({ need }) => need.source === 'requested');
    if (task !== undefined) this.all = this.all.filter((other) => other !== task);
    return task;
  }

  /** Gives tasks new numbers, so that they lose their holds and go on waiting. */
  renumber(matches: (task: WaitingTask) => boolean): void {
    if (!this.all.some(matches)) return;
    this.all = this.all.map((task) =>
      matches(task) ? { ...task, instance: this.#nextInstance() } : task,
    );
  }

  #nextInstance(): number {
    this.#lastInstance = (this.#lastInstance + 1) % MAX_INDEX;
    return this.#lastInstance;
  }
}
