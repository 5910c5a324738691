import { minimumSizeOf } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import { fits, type Resources } from '../../../../common/model/resources.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { spareAmong } from '../gangParts.ts';
import type { Essentials } from './essentials.ts';
import type { TaskIndex } from './taskIndex.ts';

/** The work that a burst covers: one task, or the minimum of a gang. */
export interface Burst {
  /** The uid of the workload. */
  readonly uid: string;
  readonly role: string;
  readonly pool?: string | undefined;
  readonly size: Resources;
  readonly tasks: number;
  /** The uid of the workload whose room this one will take over. */
  readonly follows?: string | undefined;
}

/** The tasks as they are now, or as a `Forecast` expects them. */
interface View {
  readonly index: TaskIndex;
  readonly essentials?: Pick<Essentials, 'lackedBy'>;
  isGone?(task: TaskView): boolean;
}

const workloadUidOf = ({ jobUid, pod }: TaskView): string =>
  jobUid ?? pod.metadata.ownerReferences?.[0]?.uid ?? '';

const isOfKind = (burst: Burst, role: string, size: Resources): boolean =>
  role === burst.role && (burst.tasks > 1 || fits(burst.size, size));

/** Says which tasks and which held room the bursts keep from other fair shares. */
export class BurstCover {
  readonly #bursts: ReadonlyMap<string | undefined, Burst>;
  readonly #view: View;
  readonly #tasks = new Map<Burst, readonly TaskView[]>();

  constructor(bursts: readonly Burst[], view: View) {
    this.#bursts = new Map(bursts.map((burst) => [burst.uid, burst]));
    this.#view = view;
  }

  /**
   * Whether the fair share of `rival` may take the room of this work's burst, if it finds no other.
   * A burst keeps no service down.
   */
  yieldsTo(work: TaskView | TaskGroup, rival: TaskGroup): boolean {
    const burst = this.#bursts.get('pod' in work ? workloadUidOf(work) : work.jobUid);
    return burst !== undefined && this.#yields(burst, rival);
  }

  anyYieldsTo(rival: TaskGroup): boolean {
    return [...this.#bursts.values()].some((burst) => this.#yields(burst, rival));
  }

  #yields(_burst: Burst, rival: TaskGroup): boolean {
    return (this.#view.essentials?.lackedBy(rival) ?? 0) > 0;
  }

  /** Returns the staying tasks of a workload that are of the kind for which it has a burst. */
  tasksOf(uid: string): readonly TaskView[] {
    const burst = this.#bursts.get(uid);
    if (burst === undefined) return [];
    const all = entryOf(this.#tasks, burst, () =>
      this.#view.index
        .kinds()
        .flatMap(({ rank, tasks }) => (rank.role === burst.role ? [...tasks] : []))
        .filter((task) => workloadUidOf(task) === uid && this.#covers(burst, task)),
    );
    return all.filter((task) => !task.deleting && !this.#view.isGone?.(task));
  }

  /** Whether the task stays, and is of the kind for which its workload has a burst. */
  has(task: TaskView): boolean {
    const burst = this.#bursts.get(workloadUidOf(task));
    return burst !== undefined && !task.deleting && this.#covers(burst, task);
  }

  /** Whether a burst would lose its work with this task. `gang` is the task's gang. */
  needs(task: TaskView, gang: TaskGroup['gang']): boolean {
    const burst = this.#bursts.get(workloadUidOf(task));
    if (burst === undefined || !this.has(task)) return false;
    const others = this.tasksOf(burst.uid).filter(({ key }) => key !== task.key);
    if (gang === undefined) return others.length < burst.tasks;
    return gang.minCount <= burst.tasks && spareAmong(gang, others) < 0;
  }

  /** Whether the group has a burst, whose work does not run yet or has lost a task. */
  awaits(group: TaskGroup): boolean {
    const burst = this.#bursts.get(group.jobUid);
    return (
      burst !== undefined &&
      isOfKind(burst, group.role, minimumSizeOf(group)) &&
      !this.#runsWhole(burst)
    );
  }

  /** Like `awaits`, but work that follows another burst keeps nobody out until that begins to end. */
  keepsRoomFor(group: TaskGroup): boolean {
    const before = this.#bursts.get(this.#bursts.get(group.jobUid)?.follows);
    return this.awaits(group) && !(before && this.#runsWhole(before));
  }

  /** The parts of a gang may run in several pools. */
  #covers(burst: Burst, task: TaskView): boolean {
    const { pool = burst.pool } = this.#view.index.classOf(task);
    return (
      isOfKind(burst, task.role, task.resources) &&
      (burst.tasks > 1 || pool === (burst.pool ?? pool))
    );
  }

  #runsWhole({ uid, tasks }: Burst): boolean {
    return this.tasksOf(uid).length >= tasks;
  }
}
