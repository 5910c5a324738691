import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { Tier } from './common.ts';
import { count, text, time } from './fields.ts';

export const Allowance = z
  .object({
    since: time('When Mezzo first saw that the namespace has a role.'),
    tasks: count(
      'Maximum number of tasks. It is 0 for a workload that did not run before the namespace got its role.',
    ),
    perAgent: z
      .boolean()
      .optional()
      .describe('True if the workload may instead run one task on each node.'),
    resources: ResourceAmounts.optional().describe('Maximum resources of one task.'),
    tier: Tier.optional().describe('Highest tier that these tasks may have.'),
  })
  .describe(
    "Capacity that the workload may keep in the default role *, after its namespace was given a role. Further tasks start in the namespace's role.",
  );

export type Allowance = z.infer<typeof Allowance>;

export const InheritedRole = text(
  253,
  'Role of new tasks, if the spec has the role * and the namespace has a role.',
);
