/**
 * A new leader restores holds from the open preemption records, and must not restore one that has
 * ended. An ordinary record has one hold, and is closed when that ends. The record of a move has
 * a further hold for each moved task, and stays open until the last one ends. So it marks each ended
 * hold with `holdEnded`: the Pod that shows the end may disappear.
 */

import { equalJson } from '../../../../common/model/hash.ts';
import type { World } from '../../runtime/world.ts';
import { recordKey } from '../records/inheritedRecords.ts';
import { newTaskOf, openMoves } from '../records/moveRecords.ts';
import { isOpen, ranOn } from '../records/preemptionRecords.ts';
import type { Preemption, Workload, Workloads } from '../workload.ts';
import { moveKey } from './moveHolds.ts';

/**
 * Returns the ids of the ended holds of open records. A hold has ended if it is marked, if its task
 * has run and ended (`ranOn`), or if the moved task's replacement is placed (`newTaskOf`).
 */
export const gatherEndedHolds = (world: World, workloads: Workloads): readonly string[] => [
  ...workloads
    .preempting()
    .flatMap((workload) =>
      workload.records.preemptions
        .filter((record) => isOpen(record) && (record.holdEnded || ranOn(world, record)))
        .map((record) => recordKey(workload, record)),
    ),
  ...openMoves(workloads)
    .filter(({ move }) => move.holdEnded || newTaskOf(world, move))
    .map(({ record, move }) => moveKey(record, move)),
];

/** Marks the ended holds in the open moves of a workload. */
export async function saveEndedHolds(
  workload: Workload | undefined,
  holds: { hasEnded(id: string): boolean },
): Promise<void> {
  if (workload === undefined) return;
  const markOf = (id: string) => holds.hasEnded(id) && { holdEnded: true };
  const preemptions = workload.records.preemptions.map((record): Preemption => {
    if (!record.moves || !isOpen(record)) return record;
    const moves = record.moves.map((move) => ({ ...move, ...markOf(moveKey(record, move)) }));
    return { ...record, ...markOf(recordKey(workload, record)), moves };
  });
  if (!equalJson(preemptions, workload.records.preemptions))
    await workload.saveRecords({ preemptions });
}
