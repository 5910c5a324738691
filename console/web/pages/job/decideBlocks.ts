import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { Mark } from '../../../wire.ts';
import { taskShown } from '../../../words/states.ts';
import type { TaskRow } from '../../data/taskList.ts';

export const BLOCKS = ['new', 'starting', 'old', 'failed', 'lost', 'waiting', 'stopping'] as const;
export type BlockKind = (typeof BLOCKS)[number];

/** Progress of one instance of a job. */
export interface InstanceBlock {
  readonly instance: number;
  readonly kind: BlockKind;
  /** The instance's newest task. */
  readonly task?: string;
}

/** Instances in `status.update`, as ranges. */
export interface UpdateRanges {
  /** Hash of the template that instances are started from now. */
  readonly template: string | undefined;
  readonly replaced?: string | undefined;
  readonly waiting?: string | undefined;
  readonly behind?: string | undefined;
  readonly failed?: string | undefined;
}

/**
 * Maps a task's status mark to a block kind. Running tasks are classified by their template
 * instead.
 */
const KINDS: { readonly [Name in Mark]?: BlockKind } = {
  failed: 'failed',
  lost: 'lost',
  finished: 'waiting',
  stopping: 'stopping',
  pending: 'starting',
  starting: 'starting',
};

const kindOf = ({ state, template }: TaskRow, newest: string | undefined): BlockKind =>
  KINDS[taskShown(state).mark] ?? (template === newest ? 'new' : 'old');

/**
 * Returns the newest task of each instance. An ended task remains for a while alongside its
 * successor.
 */
export function newestTasks(tasks: Iterable<TaskRow>): ReadonlyMap<number, TaskRow> {
  const newest = new Map<number, TaskRow>();
  for (const task of tasks) {
    if (task.instance === undefined) continue;
    const known = newest.get(task.instance);
    if (known === undefined || known.generation < task.generation) newest.set(task.instance, task);
  }
  return newest;
}

const rangesOf = (text: string | undefined): ReadonlySet<number> => decodeIndexRanges(text ?? '');

/** Returns the progress of each instance, ordered by instance number. */
export function decideBlocks(
  instances: number,
  tasks: Iterable<TaskRow>,
  update: UpdateRanges,
): readonly InstanceBlock[] {
  const newest = newestTasks(tasks);
  const failed = rangesOf(update.failed);
  const without = [update.waiting, update.replaced, update.behind].flatMap((text) => [
    ...rangesOf(text),
  ]);
  const live = [...newest].flatMap(([instance, { ended }]) =>
    ended === undefined ? [instance] : [],
  );
  const numbers = new Set([...live, ...without]);
  // A Pod that is kept for its log may be of an instance that the job no longer has.
  for (const number of [...newest.keys()].toSorted((left, right) => left - right))
    if (numbers.size < instances) numbers.add(number);
  for (let number = 0; numbers.size < instances; number += 1) numbers.add(number);
  return [...numbers]
    .toSorted((left, right) => left - right)
    .map((instance) => {
      const task = newest.get(instance);
      if (task === undefined)
        return { instance, kind: failed.has(instance) ? 'failed' : 'waiting' } as const;
      const kind = failed.has(instance) ? 'failed' : kindOf(task, update.template);
      return { instance, kind, task: task.task };
    });
}

export function countBlocks(blocks: readonly InstanceBlock[]): {
  readonly [Kind in BlockKind]: number;
} {
  const counts = { new: 0, starting: 0, old: 0, failed: 0, lost: 0, waiting: 0, stopping: 0 };
  for (const { kind } of blocks) counts[kind] += 1;
  return counts;
}
