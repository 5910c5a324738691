import type { TaskGroup } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import type { PendingReport } from '../../placement/decidePendingReport.ts';
import { type Backlog, type Backlogs, FRONT, headOf } from '../queue/backlogs.ts';
import type { Workloads } from '../workload.ts';
import type { Obstacles } from './obstacles.ts';
import { OBSTACLES, type Obstacle } from './obstacleTable.ts';

/** A reason names an obstacle for this long after the head of the backlog last met it. */
const LASTS_MS = 300_000;

interface Options {
  readonly backlogs: Backlogs;
  readonly obstacles: Obstacles;
  readonly workloads: Pick<Workloads, 'get'>;
}

/**
 * Explains why the workloads behind the front of a backlog wait. They share one reason, which follows
 * from the *obstacles* of the first member, the *head*: a limit, too little room, and so on.
 *
 * The reason has no figures, and names all recent obstacles as alternatives. So it stays true while
 * tasks start and end, and thousands of statuses need not be written again.
 */
export class BacklogReasons {
  readonly #options: Options;
  /** When the head of a backlog last met each obstacle. */
  readonly #metBy = memoize((_backlog: Backlog) => new Map<Obstacle, number>());

  constructor(options: Options) {
    this.#options = options;
  }

  /** Returns undefined unless the group waits behind a front that has an obstacle. */
  of({ jobKey }: TaskGroup): PendingReport | undefined {
    const { backlogs, obstacles } = this.#options;
    const backlog = backlogs.behind(jobKey)?.backlog;
    if (backlog === undefined) return undefined;
    const met = this.#metBy(backlog);
    if (met.size === 0) {
      obstacles.refresh();
      this.#examine(backlog);
    }
    const awaited = OBSTACLES.filter((obstacle) => met.has(obstacle));
    if (awaited.length === 0) return undefined;
    obstacles.forget(jobKey); // Its own obstacles need not be followed any more.
    const causes = [{ code: 'BehindBacklog', count: FRONT, awaited }] as const;
    return { fits: false, causes, heldBack: [], isLasting: true };
  }

  /** Asks the workloads whose reason has changed for a report. Assumes: the obstacles are refreshed. */
  review(): void {
    const { backlogs, workloads } = this.#options;
    for (const backlog of backlogs.long)
      if (this.#examine(backlog))
        for (const { key } of backlog.members.slice(FRONT)) workloads.get(key)?.requestReport();
  }

  /** Notes the head's present obstacle, and forgets old ones. True if the reason has changed. */
  #examine(backlog: Backlog): boolean {
    const { obstacles } = this.#options;
    const met = this.#metBy(backlog);
    const { nowMs } = obstacles.sources;
    const before = [...met.keys()].join();
    const obstacle = obstacles.obstacleOf(headOf(backlog).group);
    if (obstacle !== undefined) met.set(obstacle, nowMs);
    for (const [old, atMs] of met) if (nowMs - atMs > LASTS_MS) met.delete(old);
    return [...met.keys()].join() !== before;
  }
}
