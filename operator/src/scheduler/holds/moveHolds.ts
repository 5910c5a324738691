import { agentId, rolePath } from '../../../../common/model/ids.ts';
import { isWritten, type TaskGroup } from '../../../../common/model/job.ts';
import { NO_RESOURCES } from '../../../../common/model/resources.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { holdKey, PURPOSES } from '../../capacity/hold.ts';
import { newTaskOf, type OpenMove, oldTaskOf, openMoves } from '../records/moveRecords.ts';
import type { WorkloadSources } from '../records/preemptionRecords.ts';
import { pendingGroupOf } from '../workload.ts';
import type { PlannedRoom } from './assumedHolds.ts';
import type { HoldRequest, HoldSource } from './holdBook.ts';

/**
 * Holds the room to which a task moves. `preemptionHolds` holds the room that the task leaves.
 * `row` caches each request, until its `inputs` change or the Pod or hold in its `topics` does.
 * `poll` makes the table watch a list that changes without an event.
 */
export const moveHolds = (options: WorkloadSources): HoldSource => ({
  addTo(book) {
    const { world, workloads } = options;
    book.table.poll(() => workloads.preempting());
    for (const open of openMoves(workloads)) {
      const { record, move } = open;
      const inputs = book.table.poll(() => [record.phase, workloads.get(move.job)]);
      const request = book.table.row(moveKey(record, move), inputs, ({ topics }) => {
        topics.push(move.pod, holdKey({ jobKey: move.job, instance: move.instance }));
        return newTaskOf(world, move)?.terminal ? undefined : requestOf(options, open);
      });
      book.add(request);
    }
  },
});

export const moveKey = ({ id, startedAt }: OpenMove['record'], { uid }: OpenMove['move']): string =>
  `${id} ${startedAt} ${uid}`;

/** A forecast has no revocable capacity, so it checks only the other needs of a task. */
export const withoutRevocable = (group: TaskGroup): TaskGroup => ({
  ...group,
  revocable: NO_RESOURCES,
});

const requestOf = (sources: WorkloadSources, { waiter, record, move }: OpenMove): HoldRequest => ({
  ...destinationOf(sources, move, { jobKey: waiter.key, instance: record.instance }),
  id: moveKey(record, move),
  purpose: record.phase === 'Intended' ? PURPOSES.plannedMove : PURPOSES.move,
});

/** Returns the room that a task needs in its new place. */
export function destinationOf(
  { world, workloads }: WorkloadSources,
  move: OpenMove['move'],
  movesFor: NonNullable<HoldRequest['movesFor']>,
): PlannedRoom {
  const target = { jobKey: move.job, instance: move.instance };
  const workload = workloads.get(move.job);
  const old = oldTaskOf(world, move);
  const group = pendingGroupOf(workloads, target) ?? (old && workload?.mobilityOf?.(old)?.group);
  const tier = (workload ?? old)?.tier;
  return {
    ...target,
    agent: agentId(move.to),
    role: rolePath(move.role),
    ...(tier && { tier }),
    resources: parseResources(move.resources),
    ...(move.revocable && { revocable: parseResources(move.revocable) }),
    victims: [],
    movedPod: move.uid,
    movesFor,
    // Keep only the constraints that the user wrote. Those from volume and device claims were
    // checked before the move, and may tie the replacement to the old agent until the task stops.
    group:
      group && withoutRevocable({ ...group, constraints: group.constraints.filter(isWritten) }),
  };
}
