import type { AgentId, RolePath } from '../../../common/model/ids.ts';
import { type PendingTask, type TaskGroup, TIER_RANK } from '../../../common/model/job.ts';
import { add, fits, type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import type { ShareTree } from '../allocator/shareTree.ts';
import { byUrgency, type MatchInput, type Placement } from './decideMatch.ts';
import { RoleOrder } from './roleOrder.ts';

export interface WithheldInput extends Pick<MatchInput, 'offers' | 'pending' | 'holds'> {
  /** The tasks that would start if each role used its offers in full, most urgent first. */
  readonly placements: readonly Placement[];
  /** The shares of the roles. The resources in `offers` already count as allocated. */
  readonly shares: ShareTree;
  readonly podSlots: { left(agent: AgentId): number };
}

/** The resources and Pod slots that remain to be divided among the roles. */
interface Room {
  resources: Resources;
  revocable: Resources;
  pods: number;
}

/**
 * The tasks of one role that `divide` has not considered yet. The tasks in `placed` were matched to
 * an offer, and those in `unplaced` were not. In both lists the most urgent task comes last.
 */
interface Queue {
  readonly role: RolePath;
  readonly placed: Placement[];
  readonly unplaced: PendingTask[];
}

/**
 * Returns the placements to *withhold*. The task of a withheld placement does not start now, so
 * that waiting tasks of other roles get a fair part of the room. An offer contains all free
 * resources of an agent, so one role could otherwise fill the agent.
 * 1. Subtract each offer from its role's share. The room to divide is the sum of the offers that
 *    have placements.
 * 2. Give room to the tasks that have a hold.
 * 3. Give out the rest one task at a time. Each time, choose the role that the allocator would
 *    serve next.
 * 4. Withhold the placements that got no room. The allocator offers their resources to other roles.
 *
 * Example: roles A and B have equal shares, and each has four waiting tasks of 1 CPU. A is offered
 * 4 CPUs. Two of A's placements are withheld, so that B can be offered 2 CPUs.
 *
 * Guarantees: at least one task starts, and so does every task that has a hold.
 * Does not: check that the other roles can use the room. A role that cannot use it gets no offer,
 * and the next call of this function ignores that role.
 * Source: Ghodsi et al., "Dominant Resource Fairness", algorithm 1.
 */
export function decideWithheld(input: WithheldInput): readonly Placement[] {
  const { offers, pending, placements, holds } = input;
  const [first] = placements;
  if (first === undefined || pending.every(({ group }) => group.role === first.task.group.role))
    return [];
  const room = roomOf(input);
  const order = new RoleOrder(input.shares, room.resources);
  for (const offer of offers) order.credit(offer.role, add(offer.resources, offer.revocable));
  const held = new Set(holds.map(({ jobKey, instance }) => `${jobKey}#${instance}`));
  const hasHold = ({ group, instance }: PendingTask) => held.has(`${group.jobKey}#${instance}`);
  const open = placements.filter(({ task }) => !hasHold(task));
  const rivals = rivalsOf(input, order).filter((task) => !hasHold(task));
  for (const { task } of placements) if (hasHold(task)) take(room, order, task.group);
  const withheld = divide(open, { rivals, room, order });
  return withheld.length === placements.length ? withheld.slice(1) : withheld;
}

function roomOf({ offers, placements, podSlots }: WithheldInput): Room {
  const ids = new Set(placements.map(({ offer }) => offer));
  const used = offers.filter(({ id }) => ids.has(id));
  const agents = [...new Set(used.map(({ agent }) => agent))];
  return {
    resources: sumOf(used.map(({ resources }) => resources)),
    revocable: sumOf(used.map(({ revocable }) => revocable)),
    pods: agents.reduce((sum, agent) => sum + podSlots.left(agent), 0),
  };
}

/** Returns the pending tasks that have no placement and compete for the offered room. */
function rivalsOf(
  { offers, pending, placements }: WithheldInput,
  order: RoleOrder,
): readonly PendingTask[] {
  const placed = new Set(placements.map(({ task }) => task));
  const offered = new Set(offers.map(({ role }) => role));
  const served = [...new Set(placements.map(({ task }) => task.group.role))];
  // A role is *passed over* if it got no offer although it ranks ahead of a role with placements.
  // Such a role does not compete: it has declined the room earlier, or is not allowed to use it.
  const isPassedOver = (role: RolePath): boolean =>
    !offered.has(role) && served.some((other) => order.compare(role, other) < 0);
  const roles = [...new Set(pending.map(({ group }) => group.role))];
  const competing = new Set(
    roles.filter((role) => !isPassedOver(role) && !served.some((to) => order.isDrawn(role, to))),
  );
  // Ignore a task if its tier is lower than that of every placement. If such a task got the room,
  // the withheld tasks would preempt it afterwards.
  const minRank = Math.min(...placements.map(({ task }) => TIER_RANK[task.group.tier]));
  return pending.filter(
    (task) =>
      !placed.has(task) && competing.has(task.group.role) && TIER_RANK[task.group.tier] >= minRank,
  );
}

interface Contest {
  readonly rivals: readonly PendingTask[];
  readonly room: Room;
  readonly order: RoleOrder;
}

/** Gives the room to one task after another. Returns the placements that got none. */
function divide(placements: readonly Placement[], { rivals, room, order }: Contest): Placement[] {
  if (rivals.length === 0) return [];
  const queues = queuesOf(placements, rivals);
  const withheld = new Set(placements);
  while (queues.some(({ placed }) => placed.length > 0)) {
    // If two roles have equal shares, the one with more placements goes first. That saves an
    // allocation cycle.
    const queue = queues.reduce((best, next) =>
      (order.compare(next.role, best.role) || best.placed.length - next.placed.length) < 0
        ? next
        : best,
    );
    const placement = queue.placed.pop();
    const hasTaken =
      placement === undefined
        ? takeUnplaced(room, order, queue)
        : take(room, order, placement.task.group);
    // A role gets no more room once its next task does not fit. This keeps the role's less urgent
    // tasks from overtaking that task.
    if (!hasTaken) queues.splice(queues.indexOf(queue), 1);
    else if (placement !== undefined) withheld.delete(placement);
  }
  return [...withheld];
}

function queuesOf(placements: readonly Placement[], rivals: readonly PendingTask[]): Queue[] {
  const placed = Map.groupBy(placements, ({ task }) => task.group.role);
  const unplaced = Map.groupBy(rivals, ({ group }) => group.role);
  return [...new Set([...placed.keys(), ...unplaced.keys()])].map((role) => ({
    role,
    placed: placed.get(role)?.reverse() ?? [],
    unplaced: unplaced.get(role)?.sort((left, right) => byUrgency(right, left)) ?? [],
  }));
}

/** Gives room to the role's most urgent task that fits. Returns false if none fits. */
function takeUnplaced(room: Room, order: RoleOrder, { unplaced }: Queue): boolean {
  for (let task = unplaced.pop(); task !== undefined; task = unplaced.pop())
    if (take(room, order, task.group)) return true;
  return false;
}

/** Subtracts one task from `room` and charges the task's role. False if the task does not fit. */
function take(room: Room, order: RoleOrder, { role, resources, revocable }: TaskGroup): boolean {
  if (room.pods <= 0 || !fits(resources, room.resources) || !fits(revocable, room.revocable))
    return false;
  room.resources = subtract(room.resources, resources);
  room.revocable = subtract(room.revocable, revocable);
  room.pods -= 1;
  order.charge(role, add(resources, revocable));
  return true;
}
