import type { BlockedTask } from '../../scheduler/workload.ts';
import { podNameOf } from './decideSlotPlan.ts';
import type { JobFacts, JobPlan, JobStatus } from './types.ts';

/**
 * Returns the task that keeps the place of a job whose instances cannot start, whatever room there is.
 * Input: `claimFault` says why a claim of its template is unusable; `before` is the last result.
 */
export function decideBlockedTask(
  facts: JobFacts<unknown, JobStatus>,
  { status, demand }: JobPlan<JobStatus>,
  { claimFault, before }: { claimFault: string | undefined; before: BlockedTask | undefined },
): BlockedTask | undefined {
  if (demand.length > 0 || facts.stopping) return undefined;
  // The job gets its demand only after this status is stored. Until then the scheduler must wait on.
  if (status.after?.state === 'Met' && facts.status.after?.state === 'Waiting') return before;
  const parent = status.after?.parents.find(({ state }) => state === 'Waiting');
  const cause =
    status.after?.state === 'Waiting'
      ? `${facts.namespace}/${parent?.job}`
      : status.pending && (facts.fault?.reason ?? facts.growthFault ?? claimFault);
  if (cause === undefined) return undefined;
  const slot = { instance: 0, generation: 0 };
  const podName = podNameOf(facts.name, facts.uidHash, slot);
  return { cause, task: { ...slot, group: facts.group, podName, sinceMs: facts.pendingSinceMs } };
}
