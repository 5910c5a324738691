import { z } from 'zod';
import { STORED_CAUSE_BOUNDS as BOUNDS } from '../../model/causes/storedWaitCause.ts';
import { count, text, time } from './fields.ts';
import { kube } from './kubeMeta.ts';

const Excess = z.object({
  resource: text(317, 'Name of the resource.'),
  limit: text(64, 'The limit.'),
  consumed: text(64, 'What counts against the limit now.'),
  requested: text(64, 'What one more instance needs.'),
});

const WaitCause = z.object({
  code: text(64, 'The cause in CamelCase, such as RoleLimit or NoNodeFits.'),
  role: text(1024, 'The role whose limit, share or setting is the cause.').optional(),
  pool: text(1024, 'The pool to which the cause applies.').optional(),
  tier: text(64, 'The tier whose limit is the cause.').optional(),
  nodes: z
    .array(text(253, 'Name of a node.'))
    .max(BOUNDS.nodes)
    .optional()
    .meta(kube({ description: 'The first nodes that the cause concerns.', list: 'atomic' })),
  detail: text(
    BOUNDS.detail,
    'What else the cause is about, such as a check, a resource, a label or the start of a message.',
  ).optional(),
  count: count('The number of nodes, Pods or tasks that the cause concerns.').optional(),
  until: time('When the cause ends at the latest.').optional(),
  evictsNothing: z
    .boolean()
    .optional()
    .describe('True for a retry that takes only free capacity while it avoids nodes.'),
  excesses: z
    .array(Excess)
    .max(BOUNDS.excesses)
    .optional()
    .meta(kube({ description: 'The limits that one more instance would exceed.', list: 'atomic' })),
});

export const WaitCauses = z
  .array(WaitCause)
  .max(BOUNDS.causes)
  .meta(
    kube({
      description: 'The causes in the summary as data, for programs. The main cause comes first.',
      list: 'atomic',
    }),
  );
