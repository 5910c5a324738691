import { z } from 'zod';
import { DEFAULT_SHARING, RECLAIM_POLICIES } from '../../model/sharing.ts';
import { HALF_LIFE_SECONDS } from '../../model/usageHistory.ts';
import { ResourceAmounts } from './amounts.ts';
import { bornUnobserved, StatusBase, Tier } from './common.ts';
import {
  count,
  labelKey,
  patterned,
  RolePathField,
  roleIsImmutable,
  seconds,
  text,
} from './fields.ts';
import { kube } from './kubeMeta.ts';
import { Notify, Receivers } from './notifications.ts';
import { byPool } from './pool.ts';

/**
 * Bounds of a role's weight. Mesos has no bounds, but Mezzo stores weights in thousandths, which
 * must stay exact.
 */
export const MIN_WEIGHT = 0.001;
export const MAX_WEIGHT = 1_000_000;
const WEIGHT_MUST = 'weight must have at most three decimal places, such as 2, 1.5 or 0.125';

/** True if a weight can be stored in thousandths without rounding. */
export const isWholeThousandths = (weight: number): boolean =>
  Math.round(weight * 1000) / 1000 === weight;

const Sharing = z
  .object({
    reclaim: z
      .enum(RECLAIM_POLICIES)
      .optional()
      .meta(
        kube({
          description:
            "Never: no task is evicted for another role's guarantee or fair share, and unused guarantees stay idle. Guarantee: preemptible tasks may use unused guarantees, and are evicted when the guarantee is needed. FairShare: tasks are also evicted for another role's fair share.",
          default: DEFAULT_SHARING.reclaim,
        }),
      ),
    afterSeconds: seconds(
      0,
      86400,
      'How long an instance must be pending before Mezzo evicts tasks of other roles for it.',
    )
      .optional()
      .meta(kube({ default: DEFAULT_SHARING.afterMs / 1000 })),
    minRunSeconds: seconds(
      0,
      2_592_000,
      'How long a task must have run before reclaim can evict it.',
    )
      .optional()
      .meta(kube({ default: DEFAULT_SHARING.minRunMs / 1000 })),
    halfLifeSeconds: seconds(
      HALF_LIFE_SECONDS.min,
      HALF_LIFE_SECONDS.max,
      'Turns usage history on: a child role that has used much of a pool gets a lower weight there. Usage of this age counts half.',
    ).optional(),
  })
  .describe(
    "Whether the role's direct children and its own jobs reclaim capacity from each other. Each sub-role has its own setting. Between top-level roles, the operator's flag --reclaim applies.",
  );

export const RoleSpec = z
  .object({
    path: RolePathField.meta(
      kube({
        description: 'Place of the role in the role tree: eng/web is a child of eng.',
        rules: roleIsImmutable(
          'path',
          'create another Role with the other path and delete this one',
        ),
      }),
    ),
    weight: z
      .number()
      .min(MIN_WEIGHT)
      .max(MAX_WEIGHT)
      .refine(isWholeThousandths, WEIGHT_MUST)
      .optional()
      .meta(
        kube({
          description:
            'Weight of the role among its siblings, with up to three decimal places. A role of weight 1.5 gets 50 % more than a role of weight 1.',
          default: 1,
          rules: [
            // The API server truncates the minimum to an integer when the value is an integer, so 0
            // would pass without this rule.
            { rule: 'self >= 0.001', message: 'weight must be above zero: at least 0.001' },
            // Dividing by 1000 gives the same double as parsing a value like `1.001`. Any other
            // double has more than three decimal places.
            { rule: 'double(int(self * 1000.0 + 0.5)) / 1000.0 == self', message: WEIGHT_MUST },
          ],
        }),
      ),
    tiers: z
      .array(Tier)
      .min(1)
      .max(3)
      .optional()
      .meta(
        kube({
          description: "Tiers that the role's jobs and Frameworks may set.",
          default: ['production', 'preemptible', 'revocable'],
          list: 'set',
        }),
      ),
    namespaces: z
      .array(
        patterned(
          {
            maxLength: 63,
            pattern: /^([a-z0-9]([-a-z0-9]*[a-z0-9])?|stage-[*])$/,
            must: 'must be the name of a namespace, or stage-*',
          },
          'Name of a namespace.',
        ),
      )
      .min(1)
      .max(256)
      .optional()
      .meta(
        kube({
          description:
            'The only namespaces whose workloads may use the role. Without this list, the role is for the namespaces that have it, or a role above it. A role that nobody has is for the namespaces without a role. The entry stage-* matches every namespace that starts with stage-. In a listed namespace, a job with the role * gets the role that is set on the namespace. If none is set, it gets the first role, by path, that lists the namespace.',
          list: 'set',
        }),
      ),
    sorter: z
      .enum(['drf', 'random'])
      .optional()
      .meta(
        kube({
          description:
            'Order in which the direct children of the role, and its own frameworks, are offered resources. drf: ' +
            'lowest dominant share first. random: a weighted random order. Each sub-role has its own setting.',
          default: 'drf',
        }),
      ),
    sharing: Sharing.optional(),
    jobOrder: z
      .enum(['fifo', 'fair'])
      .optional()
      .meta(
        kube({
          description:
            "Order of the role's pending jobs that have the same tier and priority. fifo (the default): the job that has waited longest is first. fair: Mezzo picks the namespace that holds least, then the user in it who holds least (see userLabel), and then that user's job. Each sub-role has its own setting.",
        }),
      ),
    userLabel: labelKey(
      "Key of the label, on a job or its Pods, whose value is the job's user. It is used only with jobOrder: fair.",
    ).optional(),
    preemption: z
      .object({
        enabled: z
          .boolean()
          .optional()
          .meta(kube({ description: 'Jobs of the role may preempt others.', default: true })),
        delaySeconds: seconds(
          0,
          86400,
          'How long an instance must be pending before it may preempt.',
        )
          .optional()
          .meta(kube({ default: 0 })),
      })
      .optional()
      .meta(
        kube({
          description: 'Whether jobs of the role may preempt others.',
          default: {},
        }),
      ),
    notify: Notify,
  })
  .describe('Settings and permissions of the role.');

export const RoleStatus = StatusBase.extend({
  dominantShare: text(
    32,
    'The largest fraction of any one cluster resource that the role holds.',
  ).optional(),
  guaranteed: ResourceAmounts.optional().describe('Resources guaranteed to the role by quota.'),
  limit: ResourceAmounts.optional().describe(
    'Maximum resources that the role may hold under its own quota.',
  ),
  consumed: ResourceAmounts.optional().describe(
    'Resources counted against the quota: allocations of tasks, and reservations whether used or not.',
  ),
  headroom: ResourceAmounts.optional().describe(
    'Resources remaining until the role reaches its own limit.',
  ),
  reserved: ResourceAmounts.optional().describe(
    'Resources reserved for the role and its sub-roles.',
  ),
  allocated: ResourceAmounts.optional().describe(
    'Resources allocated to tasks of the role and its sub-roles.',
  ),
  entitlement: ResourceAmounts.optional().describe(
    'The fair share: what is due to the role and its sub-roles at the present demand, whether or not reclaim is on.',
  ),
  borrowed: ResourceAmounts.optional().describe(
    'Resources that tasks of the role and its sub-roles hold beyond the fair share.',
  ),
  offered: ResourceAmounts.optional().describe('Resources in outstanding offers.'),
  used: ResourceAmounts.optional().describe(
    'Usage of the tasks of the role and of the roles below, as measured by the node agents.',
  ),
  unmeasured: ResourceAmounts.optional().describe(
    'CPU and memory, revocable or not, of the tasks whose usage is unknown and therefore not part of used. Absent if all tasks are measured.',
  ),
  revocable: ResourceAmounts.optional().describe('Revocable part of the allocated resources.'),
  saves: ResourceAmounts.optional().describe(
    'Resources that would be freed if the jobs of the role and of the roles below requested only what they need; see status.sizing of the jobs.',
  ),
  tasks: count('Live tasks of the role and of the roles below.').optional(),
  pools: byPool(
    'Figures of the role and its sub-roles for each pool in which they have tasks, a fair share or a quota. Absent while no node is in a Pool.',
    {
      dominantShare: text(
        32,
        'The largest fraction of any one resource of the pool that the role and its sub-roles hold.',
      ),
      allocated: ResourceAmounts.describe(
        'Resources allocated to tasks of the role and its sub-roles in the pool.',
      ),
      entitlement: ResourceAmounts.optional().describe(
        'Fair share of the role and its sub-roles in the pool.',
      ),
      borrowed: ResourceAmounts.optional().describe('Resources held beyond that fair share.'),
      guaranteed: ResourceAmounts.describe(
        'Resources of the pool guaranteed to the role by quota.',
      ),
      limit: ResourceAmounts.describe("Limits in the pool under the role's own quota."),
    },
  ),
  pastUse: byPool(
    'Usage history of the role and its sub-roles in each pool. Absent unless a half-life is set for the level above (sharing.halfLifeSeconds).',
    {
      used: text(
        32,
        "Average fraction of the parent's resources that the role and its sub-roles have held.",
      ),
      due: text(
        32,
        'Fraction that is due to the role by its weight, among the siblings that had demand within the last half-life.',
      ),
      factor: text(
        32,
        'Weight multiplier: the number by which the usage history multiplies the weight.',
      ),
    },
  ),
  receivers: Receivers,
  guarded: z
    .boolean()
    .optional()
    .describe(
      "True once the operator keeps other teams' namespaces out of the role. While an older operator writes the status, every running Pod that names the role is charged to it.",
    ),
});

export const Role = z
  .object({ spec: RoleSpec, status: bornUnobserved(RoleStatus) })
  .describe('A team in the role tree, with its weight and the permissions of its jobs.');
