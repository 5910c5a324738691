import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { count, text, time } from './fields.ts';
import { kube } from './kubeMeta.ts';

/** Maximum number of tasks that move for one waiting instance. */
export const MAX_MOVED_PER_INSTANCE = 8;
/** Maximum number of tasks that move for one workload at a time. */
export const MAX_MOVED = 32;
/** Maximum number of entries in `status.moves`. */
export const MAX_RECENT_MOVES = 64;

export const Movable = z
  .boolean()
  .optional()
  .describe(
    'Whether Mezzo may move tasks to other nodes to free capacity, if moves are on. If omitted, only a service without claims or a gang is moved, and its new instance is ready before the old one stops. If true, batch tasks, gang members and tasks with claims are moved too, and may stop first. If false, no task is moved.',
  );

const ROUTE = {
  pod: text(512, 'Pod that is moved: namespace/name.'),
  from: text(253, 'Node of that Pod.'),
  to: text(253, 'Node on which capacity is reserved for the replacement Pod.'),
  instance: count(
    'Instance number of the replacement. For a PodSet it only identifies the reserved capacity.',
  ),
};

export const TaskMoveRecord = z.object({
  ...ROUTE,
  uid: text(64, 'Uid of the Pod that is moved.'),
  job: text(512, 'Job of that Pod: kind/namespace/name.'),
  role: text(253, 'Role of that job.'),
  generation: count('An ended task of a lower generation does not count as the replacement.'),
  resources: ResourceAmounts.describe('Capacity that is reserved for the replacement.'),
  revocable: ResourceAmounts.optional().describe(
    'Revocable capacity that is reserved for the replacement.',
  ),
  holdEnded: z.boolean().optional().describe('True once that capacity is no longer reserved.'),
  order: z
    .enum(['StartFirst', 'OneByOne', 'StopFirst'])
    .describe(
      'StartFirst: the Pod stops once its replacement is ready. OneByOne: the Pod stops before it is replaced, but only while all other Pods of its owner are ready. StopFirst: the Pod stops before it is replaced.',
    ),
});

export const TaskMoves = z
  .array(TaskMoveRecord)
  .max(MAX_MOVED_PER_INSTANCE)
  .optional()
  .meta(kube({ description: 'For the rule Move: the tasks that are moved.', list: 'atomic' }));

export const RecentMoveRecord = z.object({
  ...ROUTE,
  id: text(
    253,
    'Id of the record in status.preemptions of the waiting job, which has the outcome.',
  ),
  by: text(512, 'Job for which the Pod is moved: kind/namespace/name.'),
  at: time('When the move began.'),
});

export const RecentMoves = z
  .array(RecentMoveRecord)
  .max(MAX_RECENT_MOVES)
  .optional()
  .meta(
    kube({
      description:
        "The latest moves of the workload's tasks, including abandoned ones. Such a task is not moved again for an hour.",
      list: 'atomic',
    }),
  );
