/**
 * During a burst, the fair shares of other roles do not evict the work. A burst covers one task, or the
 * minimum of a gang. `BurstCover` tells a search for victims which tasks and holds are covered.
 *
 * Example: two equal roles share 64 GPUs, and a gang of role b needs 48. During its burst, role a
 * cannot reclaim the 16 GPUs beyond b's share.
 */

import { minimumSizeOf } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import { fits, type Resources } from '../../../../common/model/resources.ts';
import type { Burst } from '../../../../common/schema/crd/accumulation.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { holdsAgainst } from '../../sharing/decideBurst.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { spareAmong } from '../gangParts.ts';
import type { Essentials } from './essentials.ts';
import type { TaskIndex } from './taskIndex.ts';

/** A workload whose status may record a burst. */
export interface BurstOwner {
  readonly uid: string;
  readonly key: string;
  readonly records: { readonly burst?: Burst | undefined };
}

/** The tasks as they are now, or as a `Forecast` expects them. */
type View = { index: TaskIndex; essentials?: Essentials; isGone?(task: TaskView): boolean };

export const workloadUidOf = ({ jobUid, pod }: TaskView): string =>
  jobUid ?? pod.metadata.ownerReferences?.[0]?.uid ?? '';

/** The burst of a gang (`tasks` > 1) matches all members in its role. Any other matches tasks of at least its size. */
const matchesBurst = (burst: Burst, role: string, size: Resources): boolean =>
  role === burst.role && (burst.tasks > 1 || fits(parseResources(burst.resources), size));

export class BurstCover {
  /** By the uid of the workload. */
  readonly #bursts = new Map<string | undefined, Burst & { readonly key: string }>();
  readonly #view: View;
  readonly #tasks = new Map<Burst, readonly TaskView[]>();

  constructor(owners: readonly BurstOwner[], view: View) {
    for (const { uid, key, records } of owners)
      if (records.burst) this.#bursts.set(uid, { ...records.burst, key });
    this.#view = view;
  }

  /**
   * Whether the fair share of `rival` may take the room of this work's burst, if it finds no other.
   * A burst yields in two cases:
   * - The rival is an essential task, whose service would otherwise stay down.
   * - The rival's role is not among those that had used more, and so must wait (`holdsAgainst`).
   *   That does not apply to a task that Mezzo only guesses a framework to want: it may never start.
   */
  yieldsTo(work: TaskView | TaskGroup, rival: TaskGroup): boolean {
    const burst = this.#bursts.get('pod' in work ? workloadUidOf(work) : work.jobUid);
    return burst !== undefined && this.#yields(burst, rival);
  }

  anyYieldsTo(rival: TaskGroup): boolean {
    return [...this.#bursts.values()].some((burst) => this.#yields(burst, rival));
  }

  #yields(burst: Burst, rival: TaskGroup): boolean {
    const essentialWaiting = this.#view.essentials?.lackedBy(rival) ?? 0;
    if (essentialWaiting > 0) return true;
    return !rival.offer?.isGuess && !holdsAgainst(burst, rival.role);
  }

  /** Returns the tasks of a workload that match its burst, except terminating tasks and victims. */
  tasksOf(uid: string | undefined): readonly TaskView[] {
    const burst = this.#bursts.get(uid);
    if (burst === undefined) return [];
    const all = entryOf(this.#tasks, burst, () =>
      this.#view.index
        .kinds()
        .flatMap(({ rank, tasks }) => (rank.role === burst.role ? [...tasks] : []))
        .filter((task) => workloadUidOf(task) === uid && this.has(task)),
    );
    return all.filter((task) => !this.#view.isGone?.(task));
  }

  /** Whether the task matches the burst of its workload, and is not terminating. */
  has(task: TaskView): boolean {
    const burst = this.#bursts.get(workloadUidOf(task));
    if (!burst || task.deleting || !matchesBurst(burst, task.role, task.resources)) return false;
    // The parts of a gang may run in several pools.
    return burst.tasks > 1 || sharesPool(burst, this.#view.index.classOf(task).pool);
  }

  /** Whether too few tasks of a burst would remain without this one. `gang` is the task's gang. */
  needs(task: TaskView, gang: TaskGroup['gang']): boolean {
    const burst = this.#bursts.get(workloadUidOf(task));
    if (burst === undefined || !this.has(task)) return false;
    const others = this.tasksOf(workloadUidOf(task)).filter(({ key }) => key !== task.key);
    if (gang === undefined) return others.length < burst.tasks;
    return gang.minCount <= burst.tasks && spareAmong(gang, others) < 0;
  }

  /** Whether the waiting group has a burst for which too few tasks run. */
  awaits(group: TaskGroup): boolean {
    const burst = this.#bursts.get(group.jobUid);
    if (!burst || !matchesBurst(burst, group.role, minimumSizeOf(group))) return false;
    return this.tasksOf(group.jobUid).length < burst.tasks;
  }

  /**
   * Like `awaits`, with one exception. A burst may be due to take over the room of another workload's
   * burst (`follows`). It keeps no room while all tasks of that other burst still run.
   */
  keepsRoomFor(group: TaskGroup): boolean {
    if (!this.awaits(group)) return false;
    const follows = this.#bursts.get(group.jobUid)?.follows;
    return ![...this.#bursts].some(
      ([uid, { key, tasks }]) => key === follows && this.tasksOf(uid).length >= tasks,
    );
  }
}

/** A burst without a pool may use any. */
export const sharesPool = ({ pool }: Pick<Burst, 'pool'>, other: string | undefined): boolean =>
  pool === undefined || other === undefined || pool === other;
