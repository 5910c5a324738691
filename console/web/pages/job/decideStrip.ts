import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { Mark } from '../../../wire.ts';
import { taskShown } from '../../../words/states.ts';
import type { TaskRow } from '../../data/taskList.ts';
import { type BlockKind, type InstanceBlock, newestTasks } from './decideBlocks.ts';

/**
 * Maps a live task's status mark to a block kind. An instance with any other mark is waiting to
 * restart.
 */
const LIVE: { readonly [Name in Mark]?: BlockKind } = {
  running: 'old',
  starting: 'starting',
  stopping: 'stopping',
};

function kindOf(task: TaskRow | undefined): BlockKind {
  const kind = task && LIVE[taskShown(task.state).mark];
  return kind ?? 'waiting';
}

/** Progress of each instance of an AdhocJob. Here `new` means finished and `old` means running. */
export function decideStrip(
  instances: number,
  tasks: Iterable<TaskRow>,
  ended: { readonly finished?: string | undefined; readonly failed?: string | undefined },
): readonly InstanceBlock[] {
  const finished = decodeIndexRanges(ended.finished ?? '');
  const failed = decodeIndexRanges(ended.failed ?? '');
  const newest = newestTasks(tasks);
  return Array.from({ length: instances }, (_, instance) => {
    const task = newest.get(instance);
    const kind: BlockKind = failed.has(instance)
      ? 'failed'
      : finished.has(instance)
        ? 'new'
        : kindOf(task);
    return { instance, kind, ...(task === undefined ? {} : { task: task.task }) };
  });
}
