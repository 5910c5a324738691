import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { Tier } from './common.ts';
import { count, text, time } from './fields.ts';

export const Allowance = z
  .object({
    role: text(253, 'Role in which the workload keeps the capacity. Default: *.').optional(),
    since: time('When Mezzo first saw that the role is closed to the namespace.'),
    tasks: count(
      'Maximum number of tasks. It is 0 for a workload that did not run in the role before it closed.',
    ),
    perAgent: z
      .boolean()
      .optional()
      .describe('True if the workload may instead run one task on each node.'),
    resources: ResourceAmounts.optional().describe('Maximum resources of one task.'),
    tier: Tier.optional().describe('Highest tier that these tasks may have.'),
  })
  .describe(
    "Capacity that the workload may keep in a role that has closed to its namespace. Beyond an allowance in *, tasks start in the namespace's role. Beyond one in another role, they wait.",
  );

export type Allowance = z.infer<typeof Allowance>;

export const InheritedRole = text(
  253,
  'Role of new tasks, if the spec has the role * and the namespace has a role.',
);
