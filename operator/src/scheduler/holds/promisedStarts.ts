import type { PendingTask } from '../../../../common/model/job.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import { taskAllocation } from '../../capacity/snapshot.ts';
import type { PreemptionPlan } from '../../placement/preemption/decidePreemption.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/** Returns the promise that an instance starts on `agent` once the tasks in `replaces` have ended. */
export const promisedStart = (
  {
    jobKey,
    role,
    tier,
    priority,
    resources,
    revocable,
  }: Omit<PromisedStart, 'instance' | 'agent' | 'replaces'>,
  { instance, agent }: Pick<PromisedStart, 'instance' | 'agent'>,
  replaces: readonly TaskView[],
): PromisedStart => {
  const task = { jobKey, role, tier, priority, resources, revocable };
  return { ...task, instance, agent, replaces: replaces.map(taskAllocation) };
};

/** Keeps the quota of a pass's plans from their decision until they are stored, and so have holds. */
export class DecidedStarts {
  list: readonly PromisedStart[] = [];

  async during<T>(
    planned: readonly { readonly task: PendingTask; readonly plan: PreemptionPlan }[],
    store: () => Promise<T>,
  ): Promise<T> {
    const own = new Set(
      planned.map(({ task: { group, instance }, plan }) =>
        promisedStart(group, { instance, agent: plan.agent.id }, plan.victims),
      ),
    );
    this.list = [...this.list, ...own];
    return await store().finally(() => {
      this.list = this.list.filter((start) => !own.has(start));
    });
  }
}
