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

/** A workload that may have a burst. That covers one task, or the minimum of a gang. */
export interface BurstOwner {
  readonly uid: string;
  readonly key: string;
  readonly records: { readonly burst?: Burst | undefined };
}

/** The tasks as they are now, or as a `Forecast` expects them. */
type View = { index: TaskIndex; essentials?: Essentials; isGone?(task: TaskView): boolean };

export const workloadUidOf = ({ jobUid, pod }: TaskView): string =>
  jobUid ?? pod.metadata.ownerReferences?.[0]?.uid ?? '';

const isOfKind = (burst: Burst, role: string, size: Resources): boolean =>
  role === burst.role && (burst.tasks > 1 || fits(parseResources(burst.resources), size));

/** Says which tasks and which held room the bursts keep from other fair shares. */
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
   * A burst holds only against the roles that were ahead, and keeps no service down. It does not
   * yield to a task that Mezzo only assumes a framework to want, because that may never start.
   */
  yieldsTo(work: TaskView | TaskGroup, rival: TaskGroup): boolean {
    const burst = this.#bursts.get('pod' in work ? workloadUidOf(work) : work.jobUid);
    return burst !== undefined && this.#yields(burst, rival);
  }

  anyYieldsTo(rival: TaskGroup): boolean {
    return [...this.#bursts.values()].some((burst) => this.#yields(burst, rival));
  }

  #yields(burst: Burst, rival: TaskGroup): boolean {
    if ((this.#view.essentials?.lackedBy(rival) ?? 0) > 0) return true;
    return !rival.offer?.isGuess && !holdsAgainst(burst, rival.role);
  }

  /** Returns the staying tasks of a workload that are of the kind for which it has a burst. */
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

  /** Whether the task stays, and is of the kind for which its workload has a burst. */
  has(task: TaskView): boolean {
    const burst = this.#bursts.get(workloadUidOf(task));
    if (!burst || task.deleting || !isOfKind(burst, task.role, task.resources)) return false;
    // The parts of a gang may run in several pools.
    return burst.tasks > 1 || sharesPool(burst, this.#view.index.classOf(task).pool);
  }

  /** Whether a burst would lose its work with this task. `gang` is the task's gang. */
  needs(task: TaskView, gang: TaskGroup['gang']): boolean {
    const burst = this.#bursts.get(workloadUidOf(task));
    if (burst === undefined || !this.has(task)) return false;
    const others = this.tasksOf(workloadUidOf(task)).filter(({ key }) => key !== task.key);
    if (gang === undefined) return others.length < burst.tasks;
    return gang.minCount <= burst.tasks && spareAmong(gang, others) < 0;
  }

  /** Whether the group has a burst, whose work does not run yet or has lost a task. */
  awaits(group: TaskGroup): boolean {
    const burst = this.#bursts.get(group.jobUid);
    if (!burst || !isOfKind(burst, group.role, minimumSizeOf(group))) return false;
    return this.tasksOf(group.jobUid).length < burst.tasks;
  }

  /** Like `awaits`, but work that follows another burst keeps nobody out until that begins to end. */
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
