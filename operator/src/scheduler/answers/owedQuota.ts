import { isEmpty, subtract, sumOf } from '../../../../common/model/resources.ts';
import type { Allocation } from '../../allocator/types.ts';
import { heldPodsOf } from '../../capacity/heldPods.ts';
import type { QuotaTransfer } from '../../placement/simulation.ts';
import type { World } from '../../runtime/world.ts';
import { isReplaced, successorOf } from '../../tasks/successor.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import { TERMINATING } from '../../tasks/terminating.ts';

/**
 * Returns the quota that other jobs will need soon, and that no role is charged for yet. An update
 * to a larger size must leave it, or one of the stopped instances would stay down.
 * - A preemption gets the room of its victims only as they end.
 * - A successor that needs victims holds only the room of its old task, or no room at all.
 */
export function quotaOwedToOthers(
  { pods, quotas }: Pick<World, 'pods' | 'quotas'>,
  allHolds: readonly Allocation[],
  jobKey: string,
): readonly QuotaTransfer[] {
  if (quotas.size === 0) return [];
  const holds = allHolds.filter(({ heldFor }) => heldFor !== undefined && heldFor !== jobKey);
  const awaited = holds.flatMap(({ role, awaited: rooms = [] }) =>
    rooms.map((room) => ({ from: room.role, to: role, resources: room.resources })),
  );
  const hasSuccessor = (old: TaskView): boolean =>
    heldPodsOf(pods)
      .of({ jobKey: old.jobKey ?? '', instance: old.instance })
      .some((pod) => (chargedTaskOf(pod)?.generation ?? 0) > old.generation);
  const holdsByJob = Map.groupBy(holds, ({ heldFor }) => heldFor);
  const stopped = pods
    .byIndex(TERMINATING, TERMINATING)
    .filter(isReplaced)
    .flatMap((pod) => chargedTaskOf(pod) ?? [])
    .filter((old) => old.jobKey !== jobKey && !hasSuccessor(old));
  const unheld = [...Map.groupBy(stopped, (old) => old.jobKey)].flatMap(([key, tasks]) => {
    const charged = [
      ...tasks.filter(({ terminal }) => !terminal),
      ...(holdsByJob.get(key) ?? []).flatMap((hold) => [hold, ...(hold.awaited ?? [])]),
    ];
    const needed = sumOf(tasks.map((old) => successorOf(old).resources));
    const resources = subtract(needed, sumOf(charged.map((each) => each.resources)));
    return tasks[0] === undefined || isEmpty(resources) ? [] : { to: tasks[0].role, resources };
  });
  return [...awaited, ...unheld];
}
