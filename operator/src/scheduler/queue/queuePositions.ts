/**
 * Computes the position of each waiting workload in its role's queue, for its status. The positions
 * follow the order in which the scheduler tries to place tasks.
 *
 * Only the first `FRONT` *members* (workloads) of a backlog are sorted into the role's queue. A
 * `long` backlog has more, which `countWhile` counts by binary search. Their positions are rounded
 * up to a power of ten, such as 37 to 100, so that statuses seldom change.
 */

import { countWhile } from '../../../../common/model/countWhile.ts';
import type { RolePath } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { roundedPosition } from '../../../../common/model/queuePosition.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { byTurn, type JobShares, nextTurnOf, type Turn } from '../../placement/jobOrder.ts';
import { type Backlog, type Backlogs, FRONT, type Member } from './backlogs.ts';

/** With up to this many workloads, the queues are sorted again for every lookup. */
const FEW_WORKLOADS = 20;
/** With more, the sorted queues are reused for this long, unless that number changes by a tenth. */
const MAX_AGE_MS = 1_000;

interface QueueSources {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly backlogs: Backlogs;
  /** The workloads with pending tasks, by key, except for those behind the front of a backlog. */
  readonly queued: ReadonlyMap<string, unknown>;
  /** Returns one of the workload's pending tasks, or undefined if none may start now. */
  readonly nextTask: (key: string) => PendingTask | undefined;
  readonly shares: () => JobShares;
}

/** Returns the sort keys of a member. It is no service and has used nothing, so its shares are 0. */
const turnOf = ({ task }: Member, users: JobShares['users']): Turn => ({
  task,
  user: users?.of(task.group),
  rank: task.group,
  isDrained: false,
  share: 0,
  pastShare: 0,
});

export class QueuePositions {
  readonly #sources: QueueSources;
  #queues: ReadonlyMap<RolePath, readonly Turn[]> = new Map();
  #turns = new Map<string, Turn>();
  /** The users' shares by which the queues were sorted. With newer ones, equal tasks would not tie. */
  #users: JobShares['users'];
  #sorted = { atMs: 0, size: 0 };

  constructor(sources: QueueSources) {
    this.#sources = sources;
  }

  /** Returns the position, starting at 1, or undefined if no task of the workload may start now. */
  of(key: string): number | undefined {
    const task = this.#sources.nextTask(key);
    if (task === undefined) return undefined;
    this.#maybeSort();
    const turn = this.#turns.get(key) ?? {
      ...nextTurnOf(task, this.#sources.shares()),
      user: this.#users?.of(task.group),
    };
    const { backlogs } = this.#sources;
    const position = this.#positionOf(
      turn,
      [...backlogs.long].filter(({ role }) => role === task.group.role),
    );
    const member = backlogs.behind(key);
    if (member === undefined) return position;
    // Remember the answer for `outdated`. Stale queues must not put the member into the front.
    member.position = roundedPosition(Math.max(position, FRONT + 1));
    return member.position;
  }

  /** Yields the workloads behind a front whose rounded position has changed since they asked for it. */
  *outdated(): Generator<string> {
    const { long } = this.#sources.backlogs;
    if (long.size > 0) this.#maybeSort();
    for (const inRole of Map.groupBy(long, ({ role }) => role).values())
      for (const backlog of inRole) yield* this.#outdatedIn(backlog, inRole);
  }

  /** Goes through the members in runs that have the same rounded position: 100, 1000 and so on. */
  *#outdatedIn({ members }: Backlog, inRole: readonly Backlog[]): Generator<string> {
    let at = FRONT;
    let rounded = FRONT;
    while (at < members.length) {
      rounded = roundedPosition(rounded + 1);
      const end = countWhile(
        members,
        (each) => this.#positionOf(turnOf(each, this.#users), inRole) <= rounded,
      );
      for (; at < end; at++) {
        const member = members[at] as Member;
        if (member.position === undefined || member.position === rounded) continue;
        member.position = rounded;
        yield member.key;
      }
    }
  }

  #positionOf(turn: Turn, backlogs: readonly Backlog[]): number {
    const isAhead = (other: Turn): boolean => byTurn(other, turn) < 0;
    let ahead = countWhile(this.#queues.get(turn.task.group.role) ?? [], isAhead);
    for (const { members } of backlogs) {
      const inBacklog = countWhile(members, (member) => isAhead(turnOf(member, this.#users)));
      ahead += Math.max(0, inBacklog - FRONT); // The queue has counted the front.
    }
    return ahead + 1;
  }

  #maybeSort(): void {
    const { clock, queued, nextTask } = this.#sources;
    const { atMs, size } = this.#sorted;
    const isRecent = clock.monotonicMs() - atMs < MAX_AGE_MS;
    if (size > FEW_WORKLOADS && isRecent && Math.abs(queued.size - size) < size / 10) return;
    const shares = this.#sources.shares();
    this.#users = shares.users;
    this.#turns = new Map();
    for (const key of queued.keys()) {
      const task = nextTask(key);
      if (task !== undefined && !task.isExpected) this.#turns.set(key, nextTurnOf(task, shares));
    }
    const turns = [...this.#turns.values()].sort(byTurn);
    this.#queues = Map.groupBy(turns, ({ task }) => task.group.role);
    this.#sorted = { atMs: clock.monotonicMs(), size: queued.size };
  }
}
