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
 * What a role still owes for a protected Pod. A new leader cannot derive that. The Pod does not show
 * its former size, the evicted Pods are gone, and a lowered Quota would explain the excess as well.
 */
export const StoredDebt = z.object({
  pod: z.object({ namespace: z.string(), name: z.string(), uid: z.string() }),
  cause: z.string(),
  before: Use.optional(),
  repaid: z.array(Use),
});
export type StoredDebt = z.infer<typeof StoredDebt>;

/** Keeps the note far below the size of a ConfigMap. */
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

/** Returns the first debts that fit into the note. */
export function firstDebts(debts: readonly StoredDebt[]): readonly StoredDebt[] {
  let pods = 0;
  return debts.filter(({ repaid }) => (pods += 1 + repaid.length) <= MAX_PODS);
}
