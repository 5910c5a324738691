/**
 * Keeps younger jobs from overtaking the large job that is next in line.
 *
 * While one large job accumulates room, the next can begin only in a pass after the first has
 * started. Small jobs would have taken all free room by then. So younger jobs wait during the
 * *changeover*: from when the first job has its room until that pass.
 *
 * Example: gangs A and B wait, in this order. A running gang ends, and frees enough for A and half of
 * B. A starts, and small jobs wait until a pass has held the rest for B.
 *
 * Source: EASY backfilling, which reserves room for the new head of the queue before it backfills.
 */

import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import type { Hold } from '../../capacity/hold.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import { compareRanks, rankOfWaiting } from '../../sharing/rank.ts';
import type { SchedulerTools } from '../schedulerTools.ts';

/** How long an instance waits before room is accumulated for it. */
export const ACCUMULATE_AFTER_MS = 30_000;
/** A changeover ends after this time, even if the accumulating workload has not started. */
const MAX_CHANGEOVER_MS = 10_000;
/** The members of a gang usually end within this time of each other. */
const GANG_END_MS = 3_000;

/** A workload that accumulates room, and the workloads that wait for the same pool. */
export interface Lineup {
  /** The `Workload.key` of the accumulating workload. */
  readonly accumulating: string;
  /** The first task of each other workload, in the order of their turns. */
  readonly waiting: readonly PendingTask[];
  /** The uids of the gangs that run on the accumulating workload's agents. */
  readonly gangs: ReadonlySet<string | undefined>;
  /** Compares the users of two groups in a fair role. The ages of the jobs decide only if it returns 0. */
  readonly byUser: (left: TaskGroup, right: TaskGroup) => number;
  readonly mayUsePool: (group: TaskGroup) => boolean;
}

interface Entry extends Lineup {
  waiting: readonly PendingTask[];
  /** Set once the accumulating workload has its room. */
  changeoverEndsMs?: number;
  hasStarted?: boolean;
  /** For each of `gangs` that has begun to end, when the rest of it should have ended. */
  readonly gangEndsMs: Map<string | undefined, number>;
}

interface Options extends Pick<SchedulerTools, 'world' | 'clock' | 'workloads'> {
  readonly isRunning: (jobUid: string) => boolean;
  /** Returns how many waiting tasks of the group are essential. */
  readonly lackedBy: (group: TaskGroup) => number;
  readonly onChangeoverEnd: () => void;
}

/** A growing hold takes its Pod slot only once it covers the whole instance. */
const isComplete = ({ podSlots }: Hold): boolean => podSlots > 0;

export class NextInLine {
  readonly #options: Options;
  readonly #entries = new Map<string, Entry>();
  #holdsByJob: ReadonlyMap<string, readonly Hold[]> = new Map();

  constructor(options: Options) {
    this.#options = options;
    options.world.pods.track((before, after) => {
      const task = before && this.#entries.size > 0 ? liveTaskOf(before) : undefined;
      if (task && !(after && liveTaskOf(after))) this.#noteEnd(task.jobUid);
    });
  }

  /** Replaces the lineups. A changeover goes on, and one that has timed out is not repeated. */
  set(lineups: readonly Lineup[]): void {
    for (const [key, entry] of this.#entries) {
      const isListed = lineups.some(({ accumulating }) => accumulating === key);
      if (!isListed && !this.#isInChangeover(entry)) this.end(key);
    }
    for (const lineup of lineups)
      this.#entries.set(lineup.accumulating, {
        gangEndsMs: new Map(),
        ...this.#entries.get(lineup.accumulating),
        ...lineup,
      });
  }

  /** Begins the changeover of each accumulating workload whose holds are complete. */
  noteHolds(read: () => readonly Hold[]): void {
    if (this.#entries.size === 0) return;
    this.#holdsByJob = Map.groupBy(read(), ({ jobKey }) => jobKey);
    for (const [key, entry] of this.#entries)
      if (this.#holdsByJob.get(key)?.every(isComplete)) this.#beginChangeover(entry);
  }

  notePlaced({ jobKey }: TaskGroup): void {
    for (const entry of this.#entries.values()) {
      entry.waiting = entry.waiting.filter(({ group }) => group.jobKey !== jobKey);
      if (entry.accumulating !== jobKey) continue;
      entry.hasStarted = true;
      this.#beginChangeover(entry);
    }
  }

  /** True if the group must wait for the end of a changeover. */
  delays(group: TaskGroup): boolean {
    const changing = this.#entries.values().filter((entry) => this.#isInChangeover(entry));
    return changing.some((entry) => this.#isBehindNext(group, entry));
  }

  /**
   * Returns the lineups whose accumulating workload has started, once neither it nor the next one is
   * a gang in the middle of its start. Call `end` after the next workload has searched.
   */
  due(): readonly Lineup[] {
    return [...this.#entries.values()].filter(
      ({ hasStarted, accumulating, waiting: [next] }) =>
        hasStarted &&
        [accumulating, next?.group.jobKey].every((key) => this.#phaseOf(key) !== 'Starting'),
    );
  }

  end(accumulating: string): void {
    if (this.#entries.get(accumulating)?.changeoverEndsMs !== undefined)
      this.#options.onChangeoverEnd();
    this.#entries.delete(accumulating);
  }

  /**
   * A gang may free other agents a moment before it frees the agents of the accumulating workload.
   * So the end of its first task counts as a changeover for `GANG_END_MS`.
   */
  #noteEnd(jobUid: string | undefined): void {
    for (const { gangs, gangEndsMs } of this.#entries.values())
      if (gangs.has(jobUid) && !gangEndsMs.has(jobUid))
        gangEndsMs.set(jobUid, this.#options.clock.monotonicMs() + GANG_END_MS);
  }

  #beginChangeover(entry: Entry): void {
    entry.changeoverEndsMs ??= this.#options.clock.monotonicMs() + MAX_CHANGEOVER_MS;
  }

  #isInChangeover({ changeoverEndsMs = 0, gangEndsMs }: Entry): boolean {
    return this.#options.clock.monotonicMs() < Math.max(changeoverEndsMs, ...gangEndsMs.values());
  }

  #phaseOf(key: string | undefined) {
    return key && this.#options.workloads.get(key)?.records.gathering?.phase;
  }

  /** True if the group would take room that the next large workload of the lineup should get. */
  #isBehindNext(group: TaskGroup, { accumulating, waiting, mayUsePool, byUser }: Entry): boolean {
    const { clock, workloads, isRunning, lackedBy } = this.#options;
    const [next] = waiting;
    const own = workloads.get(group.jobKey);
    if (next === undefined || own === undefined || group.tier === 'revocable') return false;
    const nextKey = next.group.jobKey;
    if ([accumulating, nextKey].includes(own.key) || this.#holdsByJob.has(own.key)) return false;

    const isNextOverdue = clock.nowMs() - next.sinceMs >= ACCUMULATE_AFTER_MS;
    const isNextAccumulating = this.#phaseOf(nextKey) === 'Gathering';
    if (!isNextOverdue || isNextAccumulating) return false;

    const byAge = (own.createdAtMs ?? 0) - (workloads.get(nextKey)?.createdAtMs ?? next.sinceMs);
    const comesFirst = (byUser(group, next.group) || byAge) < 0;
    // A running service (which has no `deadlineMs`) or gang must be able to replace its tasks.
    const isServiceOrGang = own.deadlineMs === undefined || own.gang !== undefined;
    if (comesFirst || (isServiceOrGang && isRunning(own.uid))) return false;

    const rankOf = (each: TaskGroup) => rankOfWaiting(each, lackedBy(each));
    const outranksNext = compareRanks(rankOf(group), rankOf(next.group)) > 0;
    return !outranksNext && mayUsePool(group);
  }
}
