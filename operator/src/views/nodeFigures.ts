import type { NodeFigures } from '../../../common/model/nodeFigures.ts';
import {
  add,
  min,
  NO_RESOURCES,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import { hasEnded, liveTaskOf } from '../capacity/ledger.ts';
import type { Sums } from '../capacity/sums.ts';
import type { World } from '../runtime/world.ts';
import { hasNode } from '../tasks/agentOfPod.ts';
import { countedPart, splitRevocable } from '../tasks/taskView.ts';

/**
 * Computes the figures that the console and `mezzo top agents` show for a node. The requests of its
 * tasks come from their running sums, so only the other Pods are added up.
 */
export function nodeFigures(
  { pods }: Pick<World, 'pods'>,
  agent: AllocatorAgent,
  { allocated, offered }: Pick<Sums, 'allocated' | 'offered'>,
): NodeFigures {
  const others: Resources[] = [];
  const unbound: Resources[] = [];
  for (const pod of pods.byIndex('node', agent.id)) {
    const task = liveTaskOf(pod);
    if (!hasNode(pod)) unbound.push(task?.resources ?? NO_RESOURCES);
    else if (task === undefined && !hasEnded(pod)) others.push(countedPart(pod, podRequests(pod)));
  }
  const total = agent.allocatable ?? agent.total;
  const outside = splitRevocable(sumOf(others)).resources;
  const requested = add(subtract(allocated, sumOf(unbound)), outside);
  const free = subtract(total, add(requested, offered));
  // The allocator's total also lacks quarantined devices, and the requests of Pods that are about to come.
  const idle = takesPods(agent)
    ? min(free, subtract(agent.total, add(allocated, offered)))
    : NO_RESOURCES;
  return { total, requested, outside, unavailable: subtract(free, idle), idle };
}

/** A taint that only sets a node aside for some Pods, as on a GPU node, leaves its capacity idle. */
const takesPods = ({ schedulable, unschedulableReason, backing }: AllocatorAgent): boolean =>
  schedulable || (unschedulableReason === 'NodeTainted' && backing === 'tainted');
