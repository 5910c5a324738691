import type { NodeCause, WaitCauseOf } from '../../model/causes/waitCause.ts';
import { amountOf } from '../../model/resources.ts';
import { isoTime } from '../../model/timestamps.ts';
import { formatQuantity } from '../../schema/quantity.ts';
import { amountsText, amountText, countNodes, MAX_NAMED, WAITING_IS_FUTILE } from '../phrases.ts';
import { describeRefusal, describeRefusingNodes } from '../vetoes.ts';
import type { Wording } from '../wording.ts';
import type { Context } from './context.ts';

export const NODE_WORDING: Wording<NodeCause, Context> = {
  WaitsForTurn: () => 'waiting for its turn',
  NoNodes: () => 'there are no nodes: none has joined the cluster',
  SomeNodesFit: ({ count, total }) =>
    `${count} of ${total} nodes ${count === 1 ? 'has' : 'have'} capacity`,
  NoNodeFits: ({ count }) =>
    count === 1 ? 'the only node does not fit' : `none of ${count} nodes fits`,
  NodesRefuse({ nearest, ...nodes }, { subject }) {
    const text = describeRefusingNodes(nodes, subject);
    if (nearest === undefined) return text;
    return `${text} (nearest: ${nearest.node}, which lacks ${amountsText(nearest.lacks)})`;
  },
  NodesTooSmall: ({ count }) => `${countNodes(count)} ${count === 1 ? 'is' : 'are'} too small`,
  NodesWithOtherObstacles: ({ count }) =>
    `${countNodes(count)} ${count === 1 ? 'has' : 'have'} other obstacles`,
  OwnNodeFits: () => 'the node has free capacity',
  OwnNodeRefuses({ veto, lacks }, { subject }) {
    const amounts = lacks === undefined ? '' : ` (it lacks ${amountsText(lacks)})`;
    return `the node ${describeRefusal({ veto }, subject)}${amounts}`;
  },
  PodsInTheWay({ kind, nodes: [node], count, resource, requested, largest }) {
    const where = largest.name ?? 'in another namespace';
    const which = kind === 'counted' ? `${where}, role ${largest.role}` : where;
    const size = amountText(resource, largest.requested);
    if (count === 1) return `on ${node}, 1 ${kind} Pod (${which}) requests ${size}`;
    return `on ${node}, ${count} ${kind} Pods request ${amountText(resource, requested)}, and the largest (${which}) requests ${size}`;
  },
  CountedPodsStay: ({ haveNegativePriority }) =>
    haveNegativePriority
      ? 'kube-scheduler may preempt those of negative priority, but not for a gang, a Mezzo job or a framework'
      : 'Mezzo evicts no Pod that is only counted',
  NodesCountedAt: ({ atMs }) => `the nodes were counted at ${isoTime(atMs)}`,
  LargerThanNodes({ resources, single }) {
    if (single === undefined)
      return `no node has all of ${amountsText(resources)} even when empty; ask for less or add a larger node`;
    const { resource, largest } = single;
    return `no node has ${amountText(resource, amountOf(resources, resource))} even when empty; the largest has ${formatQuantity(resource, largest)}; ask for less ${resource} or add a larger node`;
  },
  LargerThanOwnNode: ({ resources }) =>
    `the node is too small for ${amountsText(resources)} even when empty; ask for less, or exclude it in spec.constraints`,
  OversubscriptionOff: () =>
    `oversubscription is turned off on every node, ${WAITING_IS_FUTILE}; turn it on (spec.overcommit of an Agent, --max-revocable-percent of its node agent), or use another tier`,
  MoreThanEverLent: ({ requested, most }) =>
    `no node may offer ${amountText('cpus', requested)} even when idle, ${WAITING_IS_FUTILE}; the most is ${formatQuantity('cpus', most)}; ask for less, raise spec.overcommit.maxRevocableCpuPercent of an Agent, or use another tier`,
  NoNodeLends: (cause) =>
    `${describeNoLending(cause)}; to start without idle CPU, choose another tier`,
  UnknownPool: ({ pool, correction }) => `pool ${pool} does not exist: ${correction}`,
  PoolWithoutNodes: ({ pool, nearestName }) =>
    `pool ${pool} has no nodes${nearestName ? ` (the nearest name is ${nearestName})` : ''}`,
  AwaitsPool({ pools, untilMs }) {
    const more = pools.length > MAX_NAMED ? ` or ${pools.length - MAX_NAMED} more` : '';
    return `it waits for pool ${pools.slice(0, MAX_NAMED).join(' or ')}${more} until ${isoTime(untilMs)} (fallbackSeconds) before it may use a later pool`;
  },
  RetryAvoidsNodes({ untilMs, evictsNothing }) {
    const meanwhile = evictsNothing ? ', and evicts nothing meanwhile' : '';
    return `the retry waits for a node without repeated failures of this or other jobs, until ${isoTime(untilMs)} at the latest${meanwhile}; to start sooner, free capacity on another node, or create the job again`;
  },
};

/** Says that no node lends, without advice. */
export function describeNoLending({ nodes, count, message }: WaitCauseOf<'NoNodeLends'>): string {
  const others = count > 1 ? ` and ${count - 1} more` : '';
  return `no node offers idle CPU: on ${nodes[0]}${others}, ${message}`;
}
