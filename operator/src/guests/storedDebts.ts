import { z } from 'zod';
import { agentId, rolePath } from '../../../common/model/ids.ts';
import { TIERS } from '../../../common/model/job.ts';
import type { TaskView } from '../tasks/taskView.ts';

const Amounts = z.record(z.string(), z.number());

/** What decides the charge of a task under each limit. */
const Use = z.object({
  role: z.string().min(1),
  tier: z.enum(TIERS),
  agent: z.string(),
  resources: Amounts,
  revocable: Amounts,
  reserved: Amounts,
});

/**
 * A protected Pod that has exceeded a limit stays, and Mezzo evicts other Pods of its role instead.
 * This record of that *debt* is kept in a ConfigMap, because a new leader cannot derive it. The Pod
 * does not show its former size (`before`), the evicted Pods (`repaid`) are gone, and a lowered
 * Quota would explain the excess as well.
 */
export const StoredDebt = z.object({
  pod: z.object({ namespace: z.string(), name: z.string(), uid: z.string() }),
  cause: z.string(),
  before: Use.optional(),
  repaid: z.array(Use),
});
export type StoredDebt = z.infer<typeof StoredDebt>;

/** Keeps the records far below the maximum size of a ConfigMap. */
const MAX_PODS = 1000;

export const useOf = ({ role, tier, agent, resources, revocable, reserved }: TaskView) => ({
  role,
  tier,
  agent,
  resources,
  revocable,
  reserved,
});

/** Returns a task that is charged as `use` says. */
export const chargedAs = (task: TaskView, use: z.infer<typeof Use>): TaskView => ({
  ...task,
  ...use,
  role: rolePath(use.role),
  agent: agentId(use.agent),
});

/** Returns the first debts that together describe at most `MAX_PODS` Pods. */
export function firstDebts(debts: readonly StoredDebt[]): readonly StoredDebt[] {
  let pods = 0;
  return debts.filter(({ repaid }) => {
    pods += 1 + repaid.length;
    return pods <= MAX_PODS;
  });
}
