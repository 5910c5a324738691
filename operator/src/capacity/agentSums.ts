import { TIERS } from '../../../common/model/job.ts';
import { add, isEmpty, type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import { freeBackingOf } from '../allocator/backing.ts';
import { lendsGuarantees } from '../allocator/keptGuarantees.ts';
import { consumptionOf } from '../allocator/quotaCheck.ts';
import { hasTierLimits } from '../allocator/tierCheck.ts';
import type {
  AgentFacts,
  AgentRoom,
  Allocation,
  AllocatorAgent,
  Backing,
  RoleConsumption,
  RoleSpec,
  SnapshotSums,
  TierAmounts,
} from '../allocator/types.ts';
import { roomFor } from './roomFor.ts';

type Totals = ReturnType<SnapshotSums['totals']>;

const NOTHING: Totals = {
  consumption: { roles: [], consumed: new Map() },
  free: { untainted: {}, tainted: {} },
};

export const isTaken = ({ kind }: Allocation): boolean => kind !== 'offer';

/** Returns what `taken` leaves free on an agent. */
export const roomBeside = (agent: AllocatorAgent, taken: readonly Allocation[]): AgentRoom => ({
  resources: subtract(agent.total, sumOf(taken.map((allocation) => allocation.resources))),
  revocable: subtract(agent.revocable, sumOf(taken.map((allocation) => allocation.revocable))),
  taken,
  hasHolds: taken.some(({ kind }) => kind === 'hold'),
});

/** Adds up the free resources that are not reserved, for each group of agents. */
export function freeOn(
  agents: readonly AllocatorAgent[],
  roomOn: (agent: AllocatorAgent) => AgentRoom,
): Totals['free'] {
  const unreservedOn = (agent: AllocatorAgent): Resources =>
    agent.reservations.length === 0
      ? roomOn(agent).resources
      : roomFor(agent, '', roomOn(agent).taken).resources;
  const freeIn = (backing: Backing): Resources =>
    sumOf(agents.filter((agent) => freeBackingOf(agent) === backing).map(unreservedOn));
  return { untainted: freeIn('untainted'), tainted: freeIn('tainted') };
}

/** The consumption and the free resources of a cluster. A call adds up only the agents that changed. */
export class AgentSums {
  #facts: readonly AgentFacts[] = [];
  #totals = NOTHING;

  /** An unchanged agent must have the same facts object. Earlier results stay as they are. */
  of(facts: readonly AgentFacts[], roles: readonly RoleSpec[]): Totals {
    if (!needSameSums(this.#totals.consumption.roles, roles))
      [this.#facts, this.#totals] = [[], NOTHING];
    const [left, came] = differences(this.#facts, facts);
    const before = this.#totals;
    this.#facts = facts;
    if (left.length + came.length === 0 && before.consumption.roles === roles) return before;
    const [less, more] = [totalsOf(left, came, roles), totalsOf(came, left, roles)];
    const freeIn = (group: keyof Totals['free']) =>
      exchange(before.free[group], less.free[group], more.free[group]) ?? {};
    this.#totals = {
      consumption: exchangeConsumption(before.consumption, less.consumption, more.consumption),
      free: { untainted: freeIn('untainted'), tainted: freeIn('tainted') },
    };
    return this.#totals;
  }
}

const needSameSums = (left: readonly RoleSpec[], right: readonly RoleSpec[]): boolean =>
  left === right || [lendsGuarantees, hasTierLimits].every((needs) => needs(left) === needs(right));

function differences(
  before: readonly AgentFacts[],
  now: readonly AgentFacts[],
): [AgentFacts[], AgentFacts[]] {
  const [left, came] = [new Set<AgentFacts>(), new Set<AgentFacts>()];
  for (let at = 0; at < Math.max(before.length, now.length); at += 1) {
    const former = before[at];
    const present = now[at];
    if (former === present || (former && present && differOnlyInOffers(former, present))) continue;
    // After the removal of an agent, the others are at new positions.
    if (former !== undefined && !came.delete(former)) left.add(former);
    if (present !== undefined && !left.delete(present)) came.add(present);
  }
  return [[...left], [...came]];
}

function differOnlyInOffers(left: AgentFacts, right: AgentFacts): boolean {
  if (left.agent !== right.agent) return false;
  const [former, present] = [left.allocations.filter(isTaken), right.allocations.filter(isTaken)];
  return (
    former.length === present.length && former.every((allocation, at) => allocation === present[at])
  );
}

/** Without reservations and holds, what a task consumes does not depend on the other tasks. */
const isAdditive = ({ agent, allocations }: AgentFacts): boolean =>
  agent?.reservations.length === 0 && allocations.every(({ kind }) => kind !== 'hold');

/**
 * The consumption leaves out the tasks that `others` have too. Their roles then keep the same sums,
 * so that what was derived from those is not computed again.
 */
function totalsOf(
  facts: readonly AgentFacts[],
  others: readonly AgentFacts[],
  roles: readonly RoleSpec[],
): Totals {
  const ofOthers = new Map(
    others.filter(isAdditive).map((agentFacts) => [agentFacts.agent, agentFacts.allocations]),
  );
  const differing = facts.flatMap((agentFacts) => {
    const common = (isAdditive(agentFacts) && ofOthers.get(agentFacts.agent)) || [];
    return agentFacts.allocations.filter((each) => isTaken(each) && !common.includes(each));
  });
  const taken = facts.map(({ allocations }) => allocations.filter(isTaken));
  const takenOn = new Map(facts.map(({ agent }, at) => [agent, taken[at]]));
  const agents = facts.flatMap(({ agent }) => agent ?? []);
  return {
    consumption: consumptionOf({
      agents,
      allocations: differing,
      roles,
      frameworks: [],
      filters: [],
    }),
    free: freeOn(agents, (agent) => roomBeside(agent, takenOn.get(agent) ?? [])),
  };
}

function exchangeConsumption(
  sum: RoleConsumption,
  less: RoleConsumption,
  more: RoleConsumption,
): RoleConsumption {
  const { roles, consumed, preemptible, tierUse } = more;
  return {
    roles,
    consumed: byRole([sum.consumed, less.consumed, consumed], exchange),
    ...(preemptible && {
      preemptible: byRole([sum.preemptible, less.preemptible, preemptible], exchange),
    }),
    ...(tierUse && { tierUse: byRole([sum.tierUse, less.tierUse, tierUse], exchangeTiers) }),
  };
}

function byRole<T>(
  [sums, less, more]: readonly (ReadonlyMap<string, T> | undefined)[],
  combine: (sum?: T, less?: T, more?: T) => T | undefined,
): ReadonlyMap<string, T> {
  const result = new Map(sums);
  for (const role of new Set([...(less?.keys() ?? []), ...(more?.keys() ?? [])])) {
    const sum = combine(sums?.get(role), less?.get(role), more?.get(role));
    if (sum === undefined) result.delete(role);
    else result.set(role, sum);
  }
  return result;
}

/** Returns undefined if nothing is left. */
function exchange(sum: Resources = {}, less: Resources = {}, more: Resources = {}) {
  const result = subtract(add(sum, more), less);
  return isEmpty(result) ? undefined : result;
}

function exchangeTiers(
  sum?: TierAmounts,
  less?: TierAmounts,
  more?: TierAmounts,
): TierAmounts | undefined {
  const entries = TIERS.flatMap((tier) => {
    const amounts = exchange(sum?.[tier], less?.[tier], more?.[tier]);
    return amounts === undefined ? [] : [[tier, amounts] as const];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
