import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Replaceable, ReplaceableInput } from '../../placement/decideReplaceable.ts';
import { isReplaced } from '../../tasks/successor.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { newestTasks } from '../shared/decideSlotPlan.ts';
import type { SharedFacts } from './types.ts';

/** The back-off after the first stop of an instance. It doubles with each further stop. */
const FIRST_BACK_OFF_MS = 10_000;

interface Attempt {
  readonly id: string;
  /** The generations of the tasks that the update has stopped, by instance. */
  readonly stopped: Map<number, Set<number>>;
}

/** Returns the time before which an update must not stop a task. */
export type StopTimes = (task: TaskView) => number;

/**
 * Counts how often an update has stopped each instance. An instance gets its former template back
 * if its successor finds no room after all. Without a back-off, the same wrong prediction of room
 * would stop the instance again every few seconds. The counts start over in a new process.
 */
export class RepeatedStops {
  readonly #attempts = new Map<string, Attempt>();

  /** Call once per reconcile of a job. */
  forJob(jobKey: string, { status: { update }, templateHash, tasks }: SharedFacts): StopTimes {
    if (update === undefined || update.finishedAt !== undefined) {
      this.forget(jobKey);
      return () => 0;
    }
    const id = `${update.startedAt} ${templateHash}`;
    const known = this.#attempts.get(jobKey);
    const { stopped }: Attempt = known?.id === id ? known : { id, stopped: new Map() };
    this.#attempts.set(jobKey, { id, stopped });
    // An earlier update stopped the tasks that have the target template, or already a successor.
    const isOld = (task: TaskView): boolean => task.templateHash !== templateHash;
    for (const { instance, generation, deleting, pod } of [...newestTasks(tasks).values()].filter(
      isOld,
    ))
      if (deleting && isReplaced(pod))
        stopped.set(instance, (stopped.get(instance) ?? new Set()).add(generation));
    return ({ instance, createdAtMs }) => {
      const stops = stopped.get(instance)?.size ?? 0;
      return stops === 0 ? 0 : createdAtMs + FIRST_BACK_OFF_MS * 2 ** (stops - 1);
    };
  }

  forget(jobKey: string): void {
    this.#attempts.delete(jobKey);
  }
}

/** Asks `replaceable` only about the candidates whose back-off is over. */
export function afterBackOff(
  { stopTimes, nowMs }: { readonly stopTimes: StopTimes; readonly nowMs: number },
  wish: ReplaceableInput<TaskView>,
  replaceable: (wish: ReplaceableInput<TaskView>) => Replaceable<TaskView>,
): Replaceable<TaskView> {
  const { due = [], early = [] } = Object.groupBy(wish.candidates, (task) =>
    stopTimes(task) <= nowMs ? 'due' : 'early',
  );
  const [first] = early;
  if (first === undefined || due.length > 0) return replaceable({ ...wish, candidates: due });
  return {
    tasks: [],
    held:
      replaceable(wish).held ??
      `instance ${first.instance} was stopped before, found no capacity for the new template and got its former one back; it is tried again after ${isoTime(stopTimes(first))}`,
  };
}
