import { isEmpty, subtract, sumOf } from '../../../../common/model/resources.ts';
import type { Allocation } from '../../allocator/types.ts';
import { heldPodsOf } from '../../capacity/heldPods.ts';
import { poolOfAgentOrDefault } from '../../capacity/poolBook.ts';
import type { QuotaTransfer } from '../../placement/simulation.ts';
import type { World } from '../../runtime/world.ts';
import { isReplaced, successorOf } from '../../tasks/successor.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import { TERMINATING } from '../../tasks/terminating.ts';
import type { PlannedSuccessor } from '../holds/plannedSuccessors.ts';

/**
 * Returns the quota that other jobs will need soon, and that no role is charged for yet. An update
 * to a larger size or another pool must leave it, or one of the stopped instances would stay down.
 * - A preemption gets the room of its victims only as they end.
 * - A successor that needs victims holds only the room of its old task, or no room at all.
 * - A `planned` successor is charged in its pool only once its old task is seen stopping.
 */
export function quotaOwedToOthers(
  { pods, quotas, nodes }: Pick<World, 'pods' | 'quotas' | 'nodes'>,
  claims: { readonly holds: readonly Allocation[]; readonly planned: readonly PlannedSuccessor[] },
  jobKey: string,
): readonly QuotaTransfer[] {
  if (quotas.size === 0) return [];
  const holds = claims.holds.filter(({ heldFor }) => heldFor !== undefined && heldFor !== jobKey);
  const hasSuccessor = (old: TaskView): boolean =>
    heldPodsOf(pods)
      .of({ jobKey: old.jobKey ?? '', instance: old.instance })
      .some((pod) => (chargedTaskOf(pod)?.generation ?? 0) > old.generation);
  const stopped = pods
    .byIndex(TERMINATING, TERMINATING)
    .filter(isReplaced)
    .flatMap((pod) => chargedTaskOf(pod) ?? [])
    .filter((old) => old.jobKey !== jobKey && !hasSuccessor(old));
  const poolOf = ({ agent }: OnAgent): string => poolOfAgentOrDefault(nodes, agent);
  const inPools = [...new Set([...holds, ...stopped.map(successorOf)].map(poolOf))].flatMap(
    (pool) =>
      owedWhere(holds, stopped, (each) => poolOf(each) === pool).map((owed) => ({ ...owed, pool })),
  );
  const planned = claims.planned
    .filter(({ victims }) => victims.length === 0)
    .map(({ group, room }) => ({ to: group.role, resources: room.resources, pool: poolOf(room) }));
  return [...owedWhere(holds, stopped, () => true), ...inPools, ...planned];
}

type OnAgent = Pick<Allocation, 'agent'>;

/** Returns the quota that is owed on some agents: those of the whole cluster, or of one pool. */
function owedWhere(
  allHolds: readonly Allocation[],
  stopped: readonly TaskView[],
  isHere: (subject: OnAgent) => boolean,
): readonly QuotaTransfer[] {
  const holds = allHolds.filter(isHere);
  const awaited = holds.flatMap(({ role, awaited: rooms = [] }) =>
    rooms.map((room) => ({ from: room.role, to: role, resources: room.resources })),
  );
  const holdsByJob = Map.groupBy(holds, ({ heldFor }) => heldFor);
  const unheld = [...Map.groupBy(stopped, (old) => old.jobKey)].flatMap(([key, tasks]) => {
    const charged = [
      ...tasks.filter((old) => !old.terminal && isHere(old)),
      ...(holdsByJob.get(key) ?? []).flatMap((hold) => [hold, ...(hold.awaited ?? [])]),
    ];
    const needed = sumOf(
      tasks
        .map(successorOf)
        .filter(isHere)
        .map((successor) => successor.resources),
    );
    const resources = subtract(needed, sumOf(charged.map((each) => each.resources)));
    return tasks[0] === undefined || isEmpty(resources) ? [] : { to: tasks[0].role, resources };
  });
  return [...awaited, ...unheld];
}
