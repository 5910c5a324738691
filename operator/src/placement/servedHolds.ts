import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask } from '../../../common/model/job.ts';
import { fits } from '../../../common/model/resources.ts';
import { type Hold, isUsable } from '../capacity/hold.ts';
import type { Host } from './fitChecks.ts';

interface ServedInput {
  readonly offers: readonly (Omit<Host, 'agent'> & { readonly agent: AgentId })[];
  readonly pending: readonly PendingTask[];
  readonly holds: readonly Hold[];
}

/**
 * Returns the holds in which a task can start now, each with its task. Such a hold is called
 * *served*: the hold is usable, its task is pending, and the task's role has a large enough offer
 * on the hold's agent.
 */
export function servedHolds({ offers, pending, holds }: ServedInput) {
  const served = new Map<Hold, PendingTask>();
  if (holds.length === 0) return served;
  const byJob = Map.groupBy(holds, ({ jobKey }) => jobKey);
  const byAgent = Map.groupBy(offers, ({ agent }) => agent);
  for (const task of pending) {
    const { jobKey, role, resources, revocable } = task.group;
    const hold = byJob.get(jobKey)?.find(({ instance }) => instance === task.instance);
    const offer = hold && byAgent.get(hold.agent)?.find((offered) => offered.role === role);
    if (
      hold &&
      isUsable(hold) &&
      offer &&
      fits(resources, offer.resources) &&
      fits(revocable, offer.revocable)
    )
      served.set(hold, task);
  }
  return served;
}
