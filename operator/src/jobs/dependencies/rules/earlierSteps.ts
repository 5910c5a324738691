import { cronOfRun } from '../../../../../common/model/dependencies/round.ts';
import { MAX_PARENTS } from '../../../../../common/schema/crd/dependencies.ts';
import type { AdhocJobObject, JobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { adhocParent, isOver } from './attempts.ts';
import { unfinishedWork } from './cleanUp.ts';
import { recordsParents } from './cycle.ts';
import type { Neighbours } from './neighbours.ts';

/**
 * Returns the nearest jobs before a waiting parent. An AdhocJob records them, because the deletion
 * of that parent would cut its link to them. Runs are linked by their CronJobs instead.
 */
export function earlierSteps(
  child: JobObject,
  parent: AdhocJobObject,
  jobs: Neighbours,
): string[] | undefined {
  if (child.kind !== 'AdhocJob' || cronOfRun(child) !== undefined) return undefined;
  if (parent.status?.result !== undefined) return undefined;
  const steps = new Set([parent]);
  for (const step of steps) {
    if (steps.size > MAX_PARENTS || !recordsParents(step)) continue;
    const parents = (step.spec.after ?? []).flatMap((entry) => adhocParent(entry, jobs) ?? []);
    for (const earlier of parents) steps.add(earlier);
  }
  const names = [...steps].slice(1, MAX_PARENTS + 1).map(({ metadata }) => metadata.name);
  // In a cycle, the child would wait for itself.
  return names.length === 0 || names.includes(child.metadata.name) ? undefined : names;
}

/** True until this earlier step, which may be deleted too, has ended. */
export function isUnderWay(name: string, jobs: Neighbours): boolean {
  const step = jobs.run(name);
  if (step === undefined) return jobs.hasLiveTasks(name);
  return !isOver(step, jobs) || unfinishedWork(step, jobs) !== undefined;
}
