import { equalJson } from '../../../../common/model/hash.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { SteadyJob } from '../shared/types.ts';
import { tasksToMove } from './extraInstances.ts';
import { hasFailedBefore } from './rules/readiness.ts';
import { givenUp } from './slowStops.ts';
import type { ServiceJobFacts } from './types.ts';
import { isWorking } from './updateAttempts.ts';

/**
 * A job is steady if none of its instances depends on another: no update, drain, move or scaling is
 * under way, and no rule ties its instances together. Returns undefined for any other job.
 */
export function decideSteady(
  facts: ServiceJobFacts,
  next: ServiceJobFacts['status'],
  instances: readonly number[],
): SteadyJob | undefined {
  const { spec, status, tasks, templateHash, perAgent, state, refusal } = facts;
  const isAtRest = ({ update, revisions = [], numbers }: typeof next): boolean =>
    (update === undefined || update.finishedAt !== undefined) &&
    revisions.some(({ good, hash }) => good === true && hash === templateHash) &&
    numbers === next.numbers;
  const isTied = (spec.gang ?? perAgent ?? state ?? next.allowance?.tier ?? refusal) !== undefined;
  if (isTied || facts.stopping || !isAtRest(status) || !isAtRest(next)) return undefined;
  if (facts.moves?.length) return undefined;
  const [sample] = tasks.filter(isWorking).sort((a, b) => progressMs(b) - progressMs(a));
  if (sample === undefined || tasksToMove(facts).length + givenUp(facts).size > 0) return undefined;
  const wanted = new Set(instances);
  const isAlike = (task: TaskView): boolean =>
    task.templateHash === templateHash && equalJson(task.resources, sample.resources);
  return tasks.every((task) => wanted.has(task.instance) && (task.terminal || isAlike(task)))
    ? { instances, sample, failed: next.recentFailures?.map(({ pod }) => pod) ?? [] }
    : undefined;
}

/** The sample is the task from which `overdueAtMs` counts. */
const progressMs = (task: TaskView): number =>
  hasFailedBefore(task) ? 0 : (task.readySinceMs ?? 0);
