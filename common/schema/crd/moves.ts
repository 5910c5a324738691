import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { count, text, time } from './fields.ts';
import { kube } from './kubeMeta.ts';

/** Maximum number of tasks that move for one waiting instance. */
export const MAX_MOVED_PER_INSTANCE = 8;
/** Maximum number of entries in `status.moves`. */
export const MAX_RECENT_MOVES = 64;

export const Movable = z
  .boolean()
  .optional()
  .describe(
    'Whether tasks may be moved to other agents to make room, if the operator has moves on. Unset: only a service without claims or a gang moves, and its new instance is ready before the old one stops. True: batch tasks, members of a gang and tasks with claims move too, and may stop first. False: no task moves.',
  );

const ROUTE = {
  pod: text(512, 'Pod that moves: namespace/name.'),
  from: text(253, 'Agent of that Pod.'),
  to: text(253, 'Agent on which room is held for its replacement.'),
  instance: count(
    'Instance number of the replacement. For a PodSet it only identifies the held room.',
  ),
};

export const TaskMoveRecord = z.object({
  ...ROUTE,
  uid: text(64, 'Uid of the Pod that moves.'),
  job: text(512, 'Job of that Pod: kind/namespace/name.'),
  role: text(253, 'Role of that job.'),
  generation: count('Ended tasks of a lower generation are no replacement.'),
  resources: ResourceAmounts.describe('Capacity that is held for the replacement.'),
  revocable: ResourceAmounts.optional().describe('Revocable capacity that is held for it.'),
  holdEnded: z.boolean().optional().describe('True once that capacity is no longer held.'),
  order: z
    .enum(['StartFirst', 'OneByOne', 'StopFirst'])
    .describe(
      'StartFirst: the Pod stops once its replacement is ready. OneByOne: it stops first, while all other Pods of its owner are ready. StopFirst: it stops first.',
    ),
});

export const TaskMoves = z
  .array(TaskMoveRecord)
  .max(MAX_MOVED_PER_INSTANCE)
  .optional()
  .meta(kube({ description: 'Under the rule Move: the tasks that move.', list: 'atomic' }));

export const RecentMoveRecord = z.object({
  ...ROUTE,
  id: text(
    253,
    'Id of the record in status.preemptions of the waiting job, which has the outcome.',
  ),
  by: text(512, 'Job for which the Pod moves: kind/namespace/name.'),
  at: time('When the move began.'),
});

export const RecentMoves = z
  .array(RecentMoveRecord)
  .max(MAX_RECENT_MOVES)
  .optional()
  .meta(
    kube({
      description:
        'The latest moves of its tasks, including abandoned ones. Such a task does not move again for an hour.',
      list: 'atomic',
    }),
  );
