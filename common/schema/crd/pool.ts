import { z } from 'zod';
import { MAX_POOLS } from '../../model/pools.ts';
import { ResourceAmounts } from './amounts.ts';
import { bornUnobserved, StatusBase } from './common.ts';
import { count, labelKey, labels, patterned, seconds, text } from './fields.ts';
import { kube } from './kubeMeta.ts';

export const PoolName = patterned(
  {
    maxLength: 127,
    pattern: /^[a-z0-9][-a-z0-9.]*([/][A-Za-z0-9][-A-Za-z0-9_.]*)?$/,
    must: 'must be default, the name of a Pool, or for a Pool with byLabel its name and a value, such as gpu/Tesla-T4',
  },
  'Name of a pool: default, the name of a Pool, or for a Pool with byLabel its name and a value, such as gpu/Tesla-T4.',
);

/** The field `spec.pools` of a job. */
export const JobPools = z
  .array(PoolName)
  .min(1)
  .max(MAX_POOLS)
  .optional()
  .meta(
    kube({
      description:
        'Pools in which new tasks may start, in order of preference. If omitted, tasks may use every pool, and try the pool with the lowest order first.',
      list: 'atomic',
    }),
  );

const Order = z.int().min(-1_000_000).max(1_000_000);

const PoolSpec = z
  .object({
    selector: labels(16, 'Labels that a node must have to be in the pool.').optional(),
    byLabel: labelKey(
      'A node label. Each of its values makes a pool of its own, named POOL/VALUE. Nodes without the label are not selected.',
    ).optional(),
    order: Order.optional().describe(
      'A workload that can run in several pools tries the pool with the lowest order first. Defaults to 0, which is also the order of the pool named default.',
    ),
    orderByValue: z
      .record(z.string().max(63), Order.describe('Order of the pool of this value.'))
      .optional()
      .meta(
        kube({
          description:
            'With byLabel: the order of the pools of single label values, where it differs from order.',
          maxProperties: MAX_POOLS,
        }),
      ),
    fallbackSeconds: seconds(
      0,
      86_400,
      'How long a task waits for this pool, for example for a new node, before it may use a pool that comes later in the order. If omitted, the task does not wait.',
    ).optional(),
  })
  .meta(
    kube({
      description: 'The nodes of the pool, and its order among the pools.',
      rules: [
        {
          rule: 'has(self.byLabel) || (has(self.selector) && self.selector.size() > 0)',
          message: 'must have a selector with at least one label, or byLabel',
        },
        {
          rule: 'has(self.byLabel) || !has(self.orderByValue)',
          message: 'needs byLabel; without it, set order',
          fieldPath: '.orderByValue',
        },
      ],
    }),
  );

/** A list in a status, with one entry for each pool. */
export const byPool = <Shape extends z.ZodRawShape>(description: string, shape: Shape) =>
  z
    .array(z.object({ name: text(127, 'Name of the pool.'), ...shape }))
    .max(MAX_POOLS + 1)
    .optional()
    .meta(kube({ description, list: { keys: ['name'] } }));

const FIGURES = {
  agents: count('Number of nodes.'),
  capacity: ResourceAmounts.describe('Resources that Mezzo may offer on these nodes.'),
  allocated: ResourceAmounts.describe('Resources allocated to tasks on these nodes.'),
};

const PoolStatus = StatusBase.extend({
  agents: count('Number of nodes in all pools of this object.').optional(),
  capacity: ResourceAmounts.optional().describe('Resources that Mezzo may offer on these nodes.'),
  allocated: ResourceAmounts.optional().describe('Resources allocated to tasks on these nodes.'),
  pools: byPool('The pools that have nodes: one, or with byLabel one for each value.', FIGURES),
});

export const Pool = z.object({ spec: PoolSpec, status: bornUnobserved(PoolStatus) }).meta(
  kube({
    description:
      'A set of nodes of one kind, such as one GPU model, with its own fair shares and quotas.',
    rules: [
      {
        rule: "self.metadata.name != 'default'",
        message:
          'metadata.name default stands for the nodes that no Pool selects; choose another name',
      },
      {
        rule: 'self.metadata.name.size() <= 63',
        message: 'metadata.name must be at most 63 characters',
      },
    ],
  }),
);
