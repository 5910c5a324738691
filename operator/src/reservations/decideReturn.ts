import type { TaskGroup } from '../../../common/model/job.ts';
import { poolOf } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  fits,
  min,
  NO_RESOURCES,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import { tolerates } from '../../../common/model/taints.ts';
import { chargeReservations } from '../allocator/chargeReservations.ts';
import type {
  AgentFacts,
  AgentReservation,
  AllocatorAgent,
  AllocatorFramework,
} from '../allocator/types.ts';
import { chargeOf, findOverrun, type Limit, type LimitUse, limitsOn } from '../capacity/limits.ts';
import { promisedIn, type QuotaLedger } from '../capacity/quotaLedger.ts';

export type WaitingTask = Pick<TaskGroup, 'role' | 'tier' | 'resources'>;

export interface ReturnInput {
  readonly use: LimitUse;
  readonly ledger: () => QuotaLedger;
  /** Returns all that is bound on open agents under a limit, whether it is in effect or not. */
  readonly reservedIn: (limit: Limit) => Resources;
  readonly frameworks: () => readonly AllocatorFramework[];
  /** Returns the waiting tasks of a role and its sub-roles whose rules allow this closed agent. */
  readonly waitingFor: (agent: AllocatorAgent, role: string) => readonly WaitingTask[];
}

/**
 * Returns the part of a suspended Reservation that is in effect on an agent: what tasks use of it,
 * and as much idle room as fits every limit beside what is used and promised. On a closed agent that
 * part is in effect only while work that tolerates the agent's taints can use it.
 */
export function decideReturn(
  input: ReturnInput,
  { agent, allocations }: AgentFacts,
  reservation: AgentReservation,
): Resources {
  if (agent === undefined || (agent.backing === 'none' && !agent.taints)) return NO_RESOURCES;
  const { role } = reservation;
  const { used, paid, free } = presentUse(agent, allocations, reservation);
  const pool = poolOf(agent).name;
  // An instance that is promised this agent starts in the room that returns.
  const promised = (limit: Limit) =>
    promisedIn(
      input.ledger().filter(({ room }) => room?.agent !== agent.id || !isWithin(room.role, role)),
      limit,
    );
  let more = subtract(reservation.resources, paid);
  for (const limit of limitsOn(input.use.roles, { role, pool })) {
    const total = sumOf([input.use.used(limit), promised(limit), more]);
    // An administrator may reserve past a limit.
    const reserved = add(
      input.reservedIn(limit),
      agent.backing === 'none' ? reservation.resources : {},
    );
    for (const [name, amount] of Object.entries(limit.amounts)) {
      const excess = amountOf(total, name) - Math.max(amount, amountOf(reserved, name));
      if (excess > 0) more = subtract(more, { [name]: excess });
    }
  }
  const part = add(paid, more);
  if (agent.backing !== 'none' || input.frameworks().some((each) => takesOffers(each, agent, role)))
    return part;
  const idle = subtract(part, used);
  const canStart = (task: WaitingTask): boolean =>
    fits(task.resources, add(idle, free)) &&
    !findOverrun(input.use, { ...task, pool, reserved: min(task.resources, idle) }, (limit) =>
      add(promised(limit), chargeOf({ role, pool, resources: more }, limit)),
    );
  if (input.waitingFor(agent, role).some(canStart)) return part;
  const held = allocations.flatMap((each) =>
    isWithin(each.role, role) && each.holder ? [each.holder.resources] : [],
  );
  return held.length === 0 ? NO_RESOURCES : min(part, sumOf([used, ...held]));
}

/**
 * Output: what tasks have `used` of the Reservation; the part that is `paid`, because it is in effect
 * or its tasks are charged for it; and the agent's `free` unreserved room.
 */
function presentUse(
  agent: AllocatorAgent,
  allocations: AgentFacts['allocations'],
  { role, reservationId, resources }: AgentReservation,
) {
  const tasks = allocations.filter(({ kind }) => kind === 'task');
  const charged = chargeReservations(agent, tasks);
  const reservedBy = (list: AgentFacts['allocations']) =>
    sumOf(
      list.flatMap((task) =>
        isWithin(task.role, role) ? [min(task.reserved ?? {}, task.resources)] : [],
      ),
    );
  const uncovered = subtract(reservedBy(tasks), reservedBy(charged));
  const inEffect = agent.reservations.find((each) => each.reservationId === reservationId);
  const covered = charged
    .flatMap(({ reservedParts }) => reservedParts)
    .filter(({ reservation }) => reservation === inEffect);
  const taken = [
    ...agent.reservations.map((each) => each.resources),
    ...charged.map(({ unreserved }) => unreserved),
  ];
  return {
    used: sumOf([uncovered, ...covered.map(({ amount }) => amount)]),
    paid: min(resources, add(inEffect?.resources ?? {}, uncovered)),
    free: subtract(agent.total, sumOf(taken)),
  };
}

const takesOffers = (
  { active, roles, suppressedRoles, tolerations = [] }: AllocatorFramework,
  { taints = [] }: AllocatorAgent,
  role: string,
): boolean =>
  active &&
  tolerates(tolerations, taints) &&
  roles.some((each) => isWithin(each, role) && !suppressedRoles.includes(each));
