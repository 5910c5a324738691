import { attached } from '../../../common/model/attached.ts';
import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { entryOf } from '../../../common/model/memo.ts';
import type { Allocation } from '../allocator/types.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';
import { Tally, taskSums } from '../capacity/sums.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import { shownJobOf } from '../tasks/shownJob.ts';
import type { TaskView } from '../tasks/taskView.ts';

/** The live tasks of one job, framework or owner of guests in one role. */
export interface JobTasks {
  /** `kind/namespace/name`. */
  readonly job: string;
  readonly role: string;
  readonly areGuests: boolean;
  readonly tasks: TaskView[];
  readonly tally: Tally;
}

export interface TaskTotals {
  readonly ofJobs: readonly JobTasks[];
  readonly byAgent: ReadonlyMap<string, Tally>;
  readonly offers: readonly Allocation[];
}

const TASKS_PER_STEP = 250;
const ALLOCATIONS_PER_STEP = 5_000;
const MAX_SHARED_KEYS = 50_000;

/** Adds up all live tasks in one pass, from which the rows of roles, jobs and agents follow. */
export function* taskTotalSteps(
  { ledger, snapshot }: GatheredSnapshot,
  usage: Pick<UsageBoard, 'usedBy'>,
): Generator<void, TaskTotals> {
  const ofJobs = new Map<string, JobTasks>();
  const byAgent = new Map<string, Tally>();
  const count = (tasks: readonly TaskView[]): void => {
    // Separate short passes are faster than one long pass, because their cache misses overlap.
    const keys = tasks.map(keyOf);
    const used = tasks.map((task) => usage.usedBy(task));
    for (const [at, task] of tasks.entries()) {
      const part = taskSums(task, used[at]);
      const ofJob = entryOf(ofJobs, keys[at] ?? '', () => noTasksLike(task));
      ofJob.tasks.push(task);
      ofJob.tally.add(part);
      entryOf(byAgent, task.agent, () => new Tally()).add(part);
    }
  };
  for (let at = 0; at < ledger.tasks.length; at += TASKS_PER_STEP) {
    count(ledger.tasks.slice(at, at + TASKS_PER_STEP));
    yield;
  }
  const offers: Allocation[] = [];
  for (let at = 0; at < snapshot.allocations.length; at += ALLOCATIONS_PER_STEP) {
    const allocations = snapshot.allocations.slice(at, at + ALLOCATIONS_PER_STEP);
    offers.push(...allocations.filter(({ kind }) => kind === 'offer'));
    yield;
  }
  return { ofJobs: [...ofJobs.values()], byAgent, offers };
}

const jobOf = (task: TaskView): string => shownJobOf(task) ?? `Framework//${task.framework}`;

const noTasksLike = (task: TaskView): JobTasks => ({
  job: jobOf(task),
  role: task.role,
  areGuests: task.pod.guest !== undefined,
  tasks: [],
  tally: new Tally(),
});

const knownKeys = attached<TaskView, string>();
/** Tasks share one copy of their key, so that a lookup need not read its characters. */
const sharedKeys = new BoundedMap<string, string>(MAX_SHARED_KEYS);

function keyOf(task: TaskView): string {
  const known = knownKeys.get(task);
  if (known !== undefined) return known;
  const key = `${task.role} ${task.pod.guest !== undefined} ${jobOf(task)}`;
  if (!sharedKeys.has(key)) sharedKeys.set(key, key);
  knownKeys.set(task, sharedKeys.get(key) ?? key);
  return key;
}
