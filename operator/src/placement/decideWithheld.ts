import type { AgentId, RolePath } from '../../../common/model/ids.ts';
import { type PendingTask, type TaskGroup, TIER_RANK } from '../../../common/model/job.ts';
import { add, fits, type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import type { ShareTree } from '../allocator/shareTree.ts';
import { byUrgency, type MatchInput, type Placement } from './decideMatch.ts';
import { RoleOrder } from './roleOrder.ts';

export interface WithheldInput extends Pick<MatchInput, 'offers' | 'pending' | 'holds'> {
  /** The tasks that would start if each role used its offers in full, most urgent first. */
  readonly placements: readonly Placement[];
  /** The allocator's shares, which include `offers`. */
  readonly shares: ShareTree;
  readonly podSlots: { left(agent: AgentId): number };
}

/** The sum of the offers that are being divided. */
interface Room {
  resources: Resources;
  revocable: Resources;
  pods: number;
}

/** The tasks of one role that have had no turn yet. The next task is the last of its list. */
interface Queue {
  readonly role: RolePath;
  readonly placed: Placement[];
  readonly unplaced: PendingTask[];
}

/**
 * Decides which placements must wait, because their room is due to waiting tasks of other roles.
 * An offer has all free resources of an agent, so the offers that are used are divided again, task
 * by task, in the allocator's order. The allocator then offers the rest to the other roles.
 * Guarantees: at least one task starts, and so does every task that has a hold.
 * Does not: check that the other roles can use the room. If they cannot, the allocator passes over
 * them, and the next call ignores them.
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

/** Returns the tasks without a placement that compete for the room. */
function rivalsOf(
  { offers, pending, placements }: WithheldInput,
  order: RoleOrder,
): readonly PendingTask[] {
  const placed = new Set(placements.map(({ task }) => task));
  const offered = new Set(offers.map(({ role }) => role));
  const served = [...new Set(placements.map(({ task }) => task.group.role))];
  // A role that was ahead and got no offer has declined the room, or is not allowed to use it.
  const isPassedOver = (role: RolePath): boolean =>
    !offered.has(role) && served.some((other) => order.compare(role, other) < 0);
  const roles = [...new Set(pending.map(({ group }) => group.role))];
  const competing = new Set(
    roles.filter((role) => !isPassedOver(role) && !served.some((to) => order.isDrawn(role, to))),
  );
  // Tasks of a lower tier would be preempted by the tasks that left the room to them.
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
    // In a tie the role that has the offer goes first, which saves a cycle.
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
    // A role stops at the first placement that finds no room: less urgent tasks do not overtake.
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

/** Takes the room of one task and charges its role. Returns false if the task does not fit. */
function take(room: Room, order: RoleOrder, { role, resources, revocable }: TaskGroup): boolean {
  if (room.pods <= 0 || !fits(resources, room.resources) || !fits(revocable, room.revocable))
    return false;
  room.resources = subtract(room.resources, resources);
  room.revocable = subtract(room.revocable, revocable);
  room.pods -= 1;
  order.charge(role, add(resources, revocable));
  return true;
}
