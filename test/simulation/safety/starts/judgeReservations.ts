import { RESOURCES, type Resource, sum } from '../../model/facts/amounts.ts';
import type { Finding } from '../../model/finding.ts';
import { freeOn } from '../../model/fit/books.ts';
import {
  type Agent,
  type Cluster,
  matches,
  type Reservation,
} from '../../model/observed/cluster.ts';

// The operator chooses the agents of a Reservation, as it chooses those of tasks. The reference
// counts with that choice, so this judge checks it against the spec.
// Source: docs/concepts/reservations.md.

/** Whether the spec allows the agent. */
function isEligible({ reservations }: Cluster, reservation: Reservation, agent: Agent): boolean {
  const { parent, selector } = reservation;
  return (
    matches(selector, agent.labels) &&
    (parent === undefined ||
      reservations.some(({ name, nodes }) => name === parent && nodes.includes(agent.name)))
  );
}

/** A refinement takes its part from its parent, and any other Reservation from unreserved room. */
function hasRoom(cluster: Cluster, { parent, amounts }: Reservation, agent: Agent): boolean {
  const role = cluster.reservations.find(({ name }) => name === parent)?.role;
  const pools = cluster.pools.filter((pool) => pool.node === agent.name && pool.role === role);
  if (pools.length > 1) return false;
  return RESOURCES.every((name) => {
    const { reserved, unreserved } = freeOn(cluster, agent, name, role);
    return (amounts[name] ?? 0) <= (parent === undefined ? unreserved : reserved);
  });
}

function faultOf(cluster: Cluster, reservation: Reservation): string | undefined {
  const { count, nodes } = reservation;
  const eligible = cluster.agents.filter((agent) => isEligible(cluster, reservation, agent));
  const bound = eligible.filter(({ name }) => nodes.includes(name));
  if (nodes.length > Math.min(count, bound.length)) return 'is bound against its spec';
  const isOverbooked = ({ name: node, allocatable }: Agent): boolean =>
    RESOURCES.some(
      (name) =>
        sum(cluster.pools, (pool) => (pool.node === node ? pool.amounts[name] : 0)) >
        (allocatable[name] ?? 0),
    );
  if (bound.some(isOverbooked)) return 'is bound beyond the capacity of an agent';
  const isOpen = (agent: Agent): boolean =>
    agent.isReady && !agent.isCordoned && !bound.includes(agent);
  return nodes.length < count &&
    !reservation.awaitsQuota &&
    eligible.some((agent) => isOpen(agent) && hasRoom(cluster, reservation, agent))
    ? 'is not bound although there is room'
    : undefined;
}

export const judgeReservations = (cluster: Cluster): readonly Finding[] =>
  cluster.reservations.flatMap((reservation): Finding[] => {
    const fault = faultOf(cluster, reservation);
    if (fault === undefined) return [];
    const message = `Reservation ${reservation.name} on [${reservation.nodes.join(' ')}] ${fault}`;
    return [{ oracle: 'waiting', kind: `a Reservation ${fault}`, message }];
  });

/** Judges a Reservation that has just been bound to a node: the room must have been free. */
export function judgeBinding(cluster: Cluster, name: string, node: string): readonly Finding[] {
  const { parent, amounts = {} } = cluster.reservations.find((kept) => kept.name === name) ?? {};
  const agent = cluster.agents.find((candidate) => candidate.name === node);
  if (agent === undefined || parent !== undefined) return [];
  // Tasks that were charged to a deleted Reservation may now be charged to this one.
  const used = (resource: Resource): number =>
    sum(cluster.pods, (pod) =>
      pod.node === node ? (pod.amounts[resource] ?? 0) - (pod.reserved[resource] ?? 0) : 0,
    );
  const lacking = RESOURCES.find(
    (resource) =>
      (amounts[resource] ?? 0) > Math.max(0, (agent.allocatable[resource] ?? 0) - used(resource)),
  );
  if (lacking === undefined) return [];
  const message = `Reservation ${name} is bound to ${node}, whose ${lacking} are in use`;
  return [{ oracle: 'placement', kind: 'a Reservation takes room that Pods use', message }];
}
