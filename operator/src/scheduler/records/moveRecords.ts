/**
 * A move is stored in the waiting workload's `status.preemptions`, with the rule `Move`. Its tasks are
 * in `moves`. `victims` is empty, so that an older release, which knows no moves, evicts none of them.
 */
import type { World } from '../../runtime/world.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import type { Preemption, TaskMove, Workload, Workloads } from '../workload.ts';
import { isOpen, unendedTaskOf } from './preemptionRecords.ts';

export interface OpenMove {
  /** The workload for which the task moves. */
  readonly waiter: Workload;
  readonly record: Preemption;
  readonly move: TaskMove;
}

/** Returns one entry for each task in an unfinished move. */
export const openMoves = (workloads: Pick<Workloads, 'preempting'>): readonly OpenMove[] =>
  workloads
    .preempting()
    .flatMap((waiter) =>
      waiter.records.preemptions.flatMap((record) =>
        record.moves && isOpen(record)
          ? record.moves.map((move) => ({ waiter, record, move }))
          : [],
      ),
    );

/** Returns the task that moves, until it has ended. */
export const oldTaskOf = (world: Pick<World, 'pods'>, move: TaskMove): TaskView | undefined =>
  unendedTaskOf(world, move.pod, move.uid);

/** Returns the replacement of the task that moves, once it is placed, even if it has ended. */
export const newTaskOf = ({ pods }: Pick<World, 'pods'>, move: TaskMove): TaskView | undefined =>
  pods
    .byIndex('job', move.job)
    .map(taskViewOf)
    .find(
      ({ pod, instance, terminal, generation }) =>
        instance === move.instance &&
        pod.metadata.uid !== move.uid &&
        (!terminal || generation >= move.generation),
    );
