import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { Tier } from './common.ts';
import { count, text, time } from './fields.ts';

export const Allowance = z
  .object({
    since: time('When Mezzo first saw that the namespace has a role.'),
    tasks: count('Maximum number of tasks. It is 0 for work that did not run before.'),
    perAgent: z.boolean().optional().describe('True if it may run one task on each agent instead.'),
    resources: ResourceAmounts.optional().describe('Maximum resources of one task.'),
    tier: Tier.optional().describe('The highest tier.'),
  })
  .describe(
    'What it may still run in the role *, after its namespace got a role. Tasks beyond this start in that role.',
  );

export type Allowance = z.infer<typeof Allowance>;

export const InheritedRole = text(
  253,
  'Role of new tasks, if the spec names * and the namespace has a role.',
);
