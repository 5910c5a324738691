/**
 * Keeps a long queue cheap. Workloads that differ only in their names and waiting times form a
 * *backlog*, sorted by urgency. Placement, passes and reports examine only its first `FRONT` members,
 * the *front*, because a member behind the front can get nothing that the front cannot.
 *
 * A member *leaves* when it gets room, or when anything else sets it apart. It is then examined by
 * itself, and the next member moves up.
 */

import { countWhile } from '../../../../common/model/countWhile.ts';
import type { RolePath } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { addCount, entryOf } from '../../../../common/model/memo.ts';
import { MAX_EXACT } from '../../../../common/model/queuePosition.ts';
import { byUrgency } from '../../placement/jobOrder.ts';
import type { Demand } from '../workload.ts';

/** The length of a front. No workload behind it has an exact position. */
export const FRONT = MAX_EXACT;

/** A workload in a backlog. */
export interface Member {
  readonly key: string;
  readonly backlog: Backlog;
  readonly demands: readonly Demand[];
  /** The most urgent task. */
  readonly task: PendingTask;
  isBehind: boolean;
  /** The rounded position that the workload was last given. */
  position?: number | undefined;
}

export interface Backlog {
  readonly key: string;
  readonly role: RolePath;
  /** The most urgent member comes first. */
  readonly members: Member[];
  /** The number of members behind the front, by their number of tasks. */
  readonly sizes: Map<number, number>;
}

interface Options {
  /** Returns the key of the workload's backlog, or undefined if anything sets the workload apart. */
  readonly keyOf: (demands: readonly Demand[]) => string | undefined;
  /** Called when a change of another workload moves a member into the front, or out of it. */
  readonly onMove: (member: Member) => void;
}

export const headOf = ({ members }: Backlog): PendingTask => (members[0] as Member).task;

/** Returns the tasks of the first `count` members behind the front. */
export const tasksBehind = ({ members }: Backlog, count = members.length): readonly PendingTask[] =>
  members.slice(FRONT, FRONT + count).flatMap(({ demands }) => demands.map(({ task }) => task));

export class Backlogs {
  /** The backlogs that are longer than their front. */
  readonly long = new Set<Backlog>();
  readonly #options: Options;
  readonly #byKey = new Map<string, Backlog>();
  readonly #members = new Map<string, Member>();
  /** The waiting workloads that have left. If they could return, they might fill a front by turns. */
  readonly #left = new Set<string>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Replaces the pending tasks of a workload. */
  set(key: string, demands: readonly Demand[]): void {
    const old = this.#members.get(key);
    if (old) this.#remove(old);
    if (demands.length === 0) this.#left.delete(key);
    const isAlone = demands.length === 0 || this.#left.has(key);
    const backlogKey = isAlone ? undefined : this.#options.keyOf(demands);
    if (backlogKey !== undefined) {
      const task = demands
        .map((demand) => demand.task)
        .reduce((first, other) => (byUrgency(other, first) < 0 ? other : first));
      const backlog = entryOf(this.#byKey, backlogKey, () => ({
        key: backlogKey,
        role: task.group.role,
        members: [],
        sizes: new Map(),
      }));
      this.#insert({ key, backlog, demands, task, isBehind: false, position: old?.position });
      this.#moveFront(backlog);
    }
    if (old) this.#moveFront(old.backlog);
  }

  /** Takes a workload out of its backlog. Returns the member that moves up for it. */
  leave(key: string): Member | undefined {
    const member = this.#members.get(key);
    if (member === undefined) return undefined;
    const wasBehind = member.isBehind;
    this.#remove(member);
    this.#left.add(key);
    this.#moveFront(member.backlog);
    const lastOfFront = member.backlog.members[FRONT - 1];
    if (!wasBehind) return lastOfFront;
    // The workload is no longer behind a front, so it must be examined from now on.
    this.#options.onMove(member);
    return undefined;
  }

  /**
   * Removes each member of a front whose key has changed, because it no longer stands for those
   * behind it.
   */
  review(): void {
    for (const { members, key } of this.long)
      for (let at = 0; at < FRONT && members.length > FRONT; ) {
        const member = members[at] as Member;
        if (this.#options.keyOf(member.demands) === key) at += 1;
        else this.leave(member.key);
      }
  }

  /** Returns the workload's backlog, if that is longer than its front. */
  of(key: string): Backlog | undefined {
    const backlog = this.#members.get(key)?.backlog;
    return backlog && this.long.has(backlog) ? backlog : undefined;
  }

  /** Returns the workload as a member, if it waits behind a front. */
  behind(key: string): Member | undefined {
    const member = this.#members.get(key);
    return member?.isBehind ? member : undefined;
  }

  /** Returns the long backlogs that have one of these tasks. */
  among(tasks: readonly Pick<PendingTask, 'group'>[]): readonly Backlog[] {
    if (this.long.size === 0) return [];
    return [...new Set(tasks.flatMap(({ group }) => this.of(group.jobKey) ?? []))];
  }

  #insert(member: Member): void {
    const { members } = member.backlog;
    const at = countWhile(members, ({ task }) => byUrgency(task, member.task) < 0);
    members.splice(at, 0, member);
    this.#members.set(member.key, member);
    setBehind(member, at >= FRONT);
  }

  #remove(member: Member): void {
    const { members } = member.backlog;
    members.splice(members.indexOf(member), 1);
    this.#members.delete(member.key);
    setBehind(member, false);
  }

  /**
   * Corrects `isBehind` of the two members at the end of the front.
   * Assumes: at most one member was removed, and one inserted, since the last call.
   */
  #moveFront(backlog: Backlog): void {
    const { members, key } = backlog;
    if (members.length === 0) this.#byKey.delete(key);
    if (members.length > FRONT) this.long.add(backlog);
    else this.long.delete(backlog);
    for (const at of [FRONT - 1, FRONT]) {
      const member = members[at];
      const hasMoved = member && setBehind(member, at >= FRONT);
      if (hasMoved) this.#options.onMove(member);
    }
  }
}

/** Returns false if nothing changes. */
function setBehind(member: Member, isBehind: boolean): boolean {
  if (member.isBehind === isBehind) return false;
  member.isBehind = isBehind;
  addCount(member.backlog.sizes, member.demands.length, isBehind ? 1 : -1);
  return true;
}
