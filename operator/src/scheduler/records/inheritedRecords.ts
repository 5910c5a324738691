import type { World } from '../../runtime/world.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import type { Preemption, Workload, Workloads } from '../workload.ts';
import { liveVictims } from './preemptionRecords.ts';

/**
 * Returns the preemptions that a former leader planned but did not begin, by `recordKey`. The current
 * leader may drop them and decide again. The result omits three kinds, which must be kept:
 * - Preemptions for a framework. The framework would have to wait again before it may reclaim.
 * - Preemptions that start a gang. A member would lack room, so the gang could not start. Such a gang
 *   is recognized by its stored status, because a new leader may not know the gangs yet.
 * - Preemptions whose victims belong to a gang that has already lost members to the same plan. The
 *   remaining members would run on in vain.
 */
export function droppableRecords(world: World, workloads: Workloads): ReadonlySet<string> {
  const all = workloads.preempting();
  // The records of one plan have the same `startedAt`, so these keys name a victim's job and the plan.
  const lossesOf = ({ startedAt, victims }: Preemption): readonly string[] =>
    victims.map(({ job }) => `${job} ${startedAt}`);
  const begun = new Set(
    all
      .flatMap(({ records }) => records.preemptions)
      .filter((record) => !isUntouched(world, record))
      .flatMap(lossesOf),
  );
  const isInGang = ({ pod, jobKey = '' }: TaskView): boolean =>
    (pod.guest?.gang ?? workloads.get(jobKey)?.gang) !== undefined;
  const finishesGang = (record: Preemption): boolean =>
    lossesOf(record).some((loss) => begun.has(loss)) && liveVictims(world, record).some(isInGang);
  return new Set(
    all
      .filter(({ records, framework }) => records.gathering?.phase !== 'Starting' && !framework)
      .flatMap((workload) =>
        workload.records.preemptions
          .filter((record) => record.phase === 'Intended' && !finishesGang(record))
          .map((record) => recordKey(workload, record)),
      ),
  );
}

/** Identifies a preemption for good. Its id alone may be used again. */
export const recordKey = ({ uid }: Workload, { id, startedAt }: Preemption): string =>
  `${uid} ${id} ${startedAt}`;

/** True if every victim of the preemption still runs, and none is being stopped. */
export function isUntouched(world: World, record: Preemption): boolean {
  const running = liveVictims(world, record).filter((task) => !isLeaving(task));
  return running.length > 0 && running.length === record.victims.length;
}
