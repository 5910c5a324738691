import { z } from 'zod';
import { MAX_POOLS } from '../../model/pools.ts';
import { quantityPasses, ResourceAmounts, roleAmounts } from './amounts.ts';
import { bornUnobserved, StatusBase, Tier } from './common.ts';
import { count, RolePathField, roleIsImmutable, text } from './fields.ts';
import { withValue } from './intOrString.ts';
import { type CelRule, kube } from './kubeMeta.ts';
import { byPool, PoolName } from './pool.ts';

/**
 * Returns CEL that is true unless the guarantee of `key` exceeds its limit. It uses `withValue` so
 * that it can run inside a list or a loop.
 */
const isWithinLimit = (key: string): string =>
  `!(${key} in self.limits) || ${withValue(
    'limit',
    `self.limits[${key}]`,
    `!isQuantity(string(limit)) || ${quantityPasses(`self.guarantees[${key}]`, 'compareTo(quantity(string(limit))) <= 0')}`,
  )}`;

const withinLimits: readonly CelRule[] = [
  ...(['cpus', 'mem', 'disk', 'gpus'] as const).map((name) => ({
    rule: `!has(self.guarantees) || !has(self.limits) || !('${name}' in self.guarantees) || ${isWithinLimit(`'${name}'`)}`,
    message: `guarantees.${name} may not exceed limits.${name}; raise the limit or lower the guarantee`,
    fieldPath: `.guarantees.${name}`,
  })),
  {
    rule:
      '!has(self.guarantees) || !has(self.limits) || ' +
      `self.guarantees.all(k, !k.contains('/') || ${isWithinLimit('k')})`,
    message:
      'no guarantee may exceed the limit of the same resource; raise the limit or lower the guarantee',
    fieldPath: '.guarantees',
  },
];

export const QuotaSpec = z
  .object({
    role: RolePathField.meta(
      kube({
        description: 'Path of the role that the quota applies to, including all roles below it.',
        rules: roleIsImmutable(
          'role',
          'create another Quota for the other role and delete this one',
        ),
      }),
    ),
    guarantees: roleAmounts(
      'Resources kept available for the role, regardless of demand from other roles.',
    ).optional(),
    limits: roleAmounts(
      'Maximum resources that the role and all roles below it may hold together. An omitted resource is unlimited.',
    ).optional(),
    tierLimits: z
      .array(
        z.object({
          tier: Tier,
          limits: roleAmounts(
            'Maximum resources that tasks of this tier may hold in the role and all roles below it. Reserved and revocable amounts count too. The limit is checked when a task is launched. Offers to frameworks have no tier, so they are capped at the amount that all tiers together may still use.',
          ),
        }),
      )
      .min(1)
      .max(3)
      .optional()
      .meta(kube({ description: 'Further limits, one entry per tier.', list: { keys: ['tier'] } })),
    pools: z
      .array(
        z
          .object({
            name: PoolName,
            guarantees: roleAmounts(
              'Resources of the pool that are kept available for the role.',
            ).optional(),
            limits: roleAmounts(
              'Maximum resources of the pool that the role and all roles below it may hold together.',
            ).optional(),
          })
          .meta(
            kube({
              rules: [
                {
                  rule: 'has(self.guarantees) || has(self.limits)',
                  message: 'must have guarantees or limits',
                },
                ...withinLimits,
              ],
            }),
          ),
      )
      .min(1)
      .max(MAX_POOLS)
      .optional()
      .meta(
        kube({
          description:
            'Guarantees and limits within single pools. They apply in addition to those for the whole cluster.',
          list: { keys: ['name'] },
        }),
      ),
    force: z
      .boolean()
      .optional()
      .meta(
        kube({
          description:
            'If true, the quota is accepted even if its limit is below what the role consumes, or if its guarantees exceed the capacity of the nodes or the quota of the parent role. The OverCommitted condition shows the amounts.',
          default: false,
        }),
      ),
  })
  .meta(
    kube({
      description: 'Guarantees and limits.',
      rules: [
        {
          rule: 'has(self.guarantees) || has(self.limits) || has(self.tierLimits) || has(self.pools)',
          message: 'must have at least one of guarantees, limits, tierLimits and pools',
        },
        ...withinLimits,
      ],
    }),
  );

/** Maximum number of Roles that the status of one Quota records. */
export const MAX_RECORDED_ROLES = 1000;

export const QuotaStatus = StatusBase.extend({
  inEffect: z
    .object({
      generation: count(
        'Generation of the spec that these amounts come from; 0 until a spec has been accepted.',
      ),
      guarantees: ResourceAmounts.optional().describe('Guarantees in effect.'),
      limits: ResourceAmounts.optional().describe('Limits in effect.'),
      tierLimits: z
        .array(z.object({ tier: Tier, limits: ResourceAmounts.describe('Limits of the tier.') }))
        .max(3)
        .optional()
        .meta(kube({ description: 'Tier limits in effect.', list: { keys: ['tier'] } })),
      pools: z
        .array(
          z.object({
            name: text(127, 'Name of the pool.'),
            guarantees: ResourceAmounts.optional().describe('Guarantees in the pool.'),
            limits: ResourceAmounts.optional().describe('Limits in the pool.'),
          }),
        )
        .max(MAX_POOLS)
        .optional()
        .meta(kube({ description: 'Quotas of pools in effect.', list: { keys: ['name'] } })),
    })
    .optional()
    .describe(
      'Amounts in effect. A refused change to the spec does not alter them; the Ready condition then gives the reason. If no spec was ever accepted, they are the limits of the spec, without its guarantees.',
    ),
  roles: z
    .array(
      z.object({
        path: text(253, 'Path of the Role.'),
        namespaces: z
          .array(text(63, 'Name of a namespace.'))
          .max(256)
          .optional()
          .meta(
            kube({
              description: 'Namespaces that may use the role; all when left out.',
              list: 'set',
            }),
          ),
        tiers: z
          .array(Tier)
          .max(3)
          .optional()
          .meta(kube({ description: 'Tiers that the role allows.', list: 'set' })),
      }),
    )
    .max(MAX_RECORDED_ROLES)
    .optional()
    .meta(
      kube({
        description:
          'Roles of namespaces for which this is the nearest Quota with a limit. If such a Role is deleted, its namespaces keep the role, and so the limit, until this Quota is deleted or they get another role.',
        list: { keys: ['path'] },
      }),
    ),
  consumed: ResourceAmounts.optional().describe(
    'Resources counted against the quota: allocations of tasks, and reservations whether used or not. Offers are not counted here.',
  ),
  headroom: ResourceAmounts.optional().describe(
    'Resources remaining until the limit is reached, minus the quota that is reserved for tasks about to start.',
  ),
  pools: byPool('Consumption and headroom in each existing pool that the quota names.', {
    consumed: ResourceAmounts.describe('Resources counted against the quota of the pool.'),
    headroom: ResourceAmounts.describe(
      'Resources remaining until the limit in the pool is reached.',
    ),
  }),
  tiers: z
    .array(
      z.object({
        tier: Tier,
        consumed: ResourceAmounts.describe('Resources allocated to tasks of the tier.'),
        headroom: ResourceAmounts.describe(
          'Resources remaining until the limit of the tier is reached.',
        ),
      }),
    )
    .max(3)
    .optional()
    .meta(
      kube({
        description: 'Consumption and headroom of each tier that has limits.',
        list: { keys: ['tier'] },
      }),
    ),
});

export const Quota = z
  .object({ spec: QuotaSpec, status: bornUnobserved(QuotaStatus) })
  .describe('Guarantees and limits of a role, enforced at every level of the role tree.');
