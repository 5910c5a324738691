import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import { taskAllocation } from '../../capacity/snapshot.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/** Returns the promise that an instance starts on `agent` once the tasks in `replaces` have ended. */
export function promisedStart(
  needs: Omit<PromisedStart, 'instance' | 'agent' | 'replaces'>,
  { instance, agent }: Pick<PromisedStart, 'instance' | 'agent'>,
  replaces: readonly TaskView[],
): PromisedStart {
  const { jobKey, role, tier, priority, resources, revocable } = needs;
  const task = { jobKey, role, tier, priority, resources, revocable };
  return { ...task, instance, agent, replaces: replaces.map(taskAllocation) };
}
