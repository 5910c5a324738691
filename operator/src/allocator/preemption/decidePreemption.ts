import type { OfferId } from '../../../../common/model/ids.ts';
import {
  add,
  amountOf,
  fits,
  type Resources,
  shortfall,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import {
  comparePaths,
  isAllocatableTo,
  pathAndAncestors,
} from '../../../../common/model/rolePaths.ts';
import { blockingGuarantee } from '../guaranteeCheck.ts';
import type { RoleSpec } from '../types.ts';
import { compareDamage, type Damage } from './damage.ts';
import { reclaimedFrom, ruleFor } from './rules.ts';
import { MAX_VICTIMS, searchVictims } from './searchVictims.ts';
import {
  type NoPreemption,
  PREEMPTION_FAULTS,
  type PreemptionAgent,
  type PreemptionFault,
  type PreemptionInput,
  type PreemptionPlan,
  type RescindableOffer,
  type RunningTask,
} from './types.ts';

/** The best preemption plan for the candidate on one agent, or the reason why there is none. */
type AgentVerdict =
  | { readonly kind: 'plan'; readonly plan: PreemptionPlan }
  | { readonly kind: 'fault'; readonly check: PreemptionFault };

/**
 * Decides which tasks a pending instance should preempt, if any.
 *
 * Chooses no victims if an agent already has capacity, or can get it by rescinding offers. The same
 * applies if an agent will have capacity once terminating tasks exit, unless that capacity is held
 * for other tasks. Otherwise picks the least damaging plan across all agents: fewest victims,
 * lowest tier and priority, youngest, smallest surplus, then names. A plan has at most
 * `MAX_VICTIMS` victims. Once the victims are gone, the candidate fits within the limits of its
 * role and all ancestors.
 * Guarantees: every victim is strictly below the candidate in (tier, priority), so preemptions
 * cannot form a loop.
 * Does not: check placement constraints; `agents` must already satisfy them.
 */
export function decidePreemption(input: PreemptionInput): PreemptionPlan | NoPreemption {
  const agents = input.agents.toSorted((left, right) => comparePaths(left.id, right.id));
  if (input.candidate.tier === 'revocable')
    return none(agents.map((agent) => ({ agent, check: 'RevocableCandidate' })));
  const tasksOf = Map.groupBy(input.tasks, (task) => task.agent);
  const faults: { readonly agent: PreemptionAgent; readonly check: PreemptionFault }[] = [];
  let best: PreemptionPlan | undefined;
  for (const agent of agents) {
    const verdict = judgeAgent(input, agent, tasksOf.get(agent.id) ?? [], best);
    if (verdict.kind === 'fault') faults.push({ agent, check: verdict.check });
    else if (best === undefined || comparePlans(verdict.plan, best) < 0) best = verdict.plan;
  }
  const canWait = faults.some(
    (fault) => fault.check === 'FitsWithoutPreemption' || fault.check === 'PendingRelease',
  );
  if (best === undefined || (canWait && best.victims.length > 0)) return none(faults);
  if (faults.some((fault) => fault.check === 'FitsWithoutPreemption')) return none(faults);
  return best;
}

function judgeAgent(
  input: PreemptionInput,
  agent: PreemptionAgent,
  tasks: readonly RunningTask[],
  best: PreemptionPlan | undefined,
): AgentVerdict {
  const need = demandOn(input, agent);
  if (!fits(input.candidate.resources, agent.total))
    return { kind: 'fault', check: 'AgentTooSmall' };
  const ending = tasks.filter((task) => task.terminating);
  const offered = sumOf(agent.rescindable.map((offer) => offer.resources));
  const coming = sumOf(ending.map((task) => reclaimedFrom(input.candidate, task)));
  const withOffers = add(agent.free, offered);
  const soon = add(withOffers, coming);
  const endingQuota = ending.map(quotaOf);
  const meetsGuarantees = respectsGuarantees(input, 'soon');
  if (fits(need, agent.free) && isWithinLimits(input, endingQuota) && meetsGuarantees) {
    const isRoomNow = isWithinLimits(input, []) && respectsGuarantees(input, 'now');
    return { kind: 'fault', check: isRoomNow ? 'FitsWithoutPreemption' : 'PendingRelease' };
  }
  if (fits(need, withOffers) && isWithinLimits(input, []) && meetsGuarantees)
    return { kind: 'plan', plan: planFor(input, agent, [], withOffers) };
  if (fits(need, soon) && isWithinLimits(input, endingQuota) && meetsGuarantees)
    return { kind: 'fault', check: 'PendingRelease' };
  return judgeVictims(input, agent, { tasks, soon, gaining: endingQuota, best });
}

interface VictimContext {
  readonly tasks: readonly RunningTask[];
  /**
   * Resources that will be free after offers are rescinded and terminating tasks exit, without
   * preempting any task.
   */
  readonly soon: Resources;
  readonly gaining: readonly QuotaPart[];
  readonly best: PreemptionPlan | undefined;
}

function judgeVictims(
  input: PreemptionInput,
  agent: PreemptionAgent,
  context: VictimContext,
): AgentVerdict {
  const { soon, gaining } = context;
  const need = demandOn(input, agent);
  const eligible = context.tasks.filter((task) => ruleFor(input.candidate, task) !== undefined);
  if (eligible.length === 0) {
    const held = respectsGuarantees(input, 'soon') ? 'LimitReached' : 'HeldForGuarantees';
    return { kind: 'fault', check: fits(need, soon) ? held : 'NoEligibleVictims' };
  }
  const freedBy = (victims: readonly RunningTask[]): Resources =>
    sumOf(victims.map((task) => reclaimedFrom(input.candidate, task)));
  if (!fits(need, add(soon, freedBy(eligible))))
    return { kind: 'fault', check: 'VictimsNotEnough' };
  if (!isWithinLimits(input, [...gaining, ...eligible.map(quotaOf)]))
    return { kind: 'fault', check: 'LimitReached' };
  if (!respectsGuaranteesWithout(input, eligible))
    return { kind: 'fault', check: 'HeldForGuarantees' };
  const deficit = shortfall(need, soon);
  // Do not search for victim sets larger than the best set found on another agent.
  const bestSize = context.best?.victims.length;
  const found = searchVictims({
    eligible,
    reclaimed: (task) => reclaimedFrom(input.candidate, task),
    deficit,
    suffices: (victims) =>
      fits(need, add(soon, freedBy(victims))) &&
      isWithinLimits(input, [...gaining, ...victims.map(quotaOf)]) &&
      respectsGuaranteesWithout(input, victims),
    damageOf: (victims) => ({
      victims,
      surplusPpm: surplusPpm(agent, freedBy(victims), deficit),
      agent: agent.id,
    }),
    compare: compareDamage,
    maxVictims: Math.min(MAX_VICTIMS, bestSize ?? MAX_VICTIMS),
  });
  if (found === undefined) return { kind: 'fault', check: 'TooManyVictims' };
  return {
    kind: 'plan',
    plan: planFor(input, agent, found.victims, add(soon, freedBy(found.victims))),
  };
}

function planFor(
  input: PreemptionInput,
  agent: PreemptionAgent,
  victims: readonly RunningTask[],
  available: Resources,
): PreemptionPlan {
  const need = demandOn(input, agent);
  const freed = sumOf(victims.map((task) => reclaimedFrom(input.candidate, task)));
  const first = victims[0];
  const rule = first === undefined ? undefined : ruleFor(input.candidate, first);
  return {
    kind: 'preempt',
    agent: agent.id,
    victims: victims.toSorted((left, right) => comparePaths(left.podKey, right.podKey)),
    rescind: neededOffers(input, agent, available),
    freed,
    surplusPpm: surplusPpm(agent, freed, shortfall(need, subtract(available, freed))),
    ...(rule === undefined ? {} : { rule }),
  };
}

/** Returns the offers to rescind. Spares as many offers as possible, starting with the largest. */
function neededOffers(
  input: PreemptionInput,
  agent: PreemptionAgent,
  available: Resources,
): readonly OfferId[] {
  let left = available;
  let taken: readonly RescindableOffer[] = agent.rescindable;
  const sizeOf = (offer: RescindableOffer): number => partsPerMillion(offer.resources, agent.total);
  const largestFirst = agent.rescindable.toSorted(
    (first, other) => sizeOf(other) - sizeOf(first) || comparePaths(first.offer, other.offer),
  );
  for (const offer of largestFirst) {
    const rest = subtract(left, offer.resources);
    if (!fits(demandOn(input, agent), rest)) continue;
    left = rest;
    taken = taken.filter((other) => other !== offer);
  }
  return taken.map((kept) => kept.offer).toSorted(comparePaths);
}

/**
 * Returns the amounts that must be free: the candidate's request, plus any amounts of the same
 * resources that are held for other tasks. Holds may exceed the free amounts, so they are added to
 * the request instead of being subtracted from the free amounts.
 */
function demandOn(input: PreemptionInput, agent: PreemptionAgent): Resources {
  const need = input.candidate.resources;
  const heldToo = Object.entries(agent.heldForOthers).filter(([name]) => amountOf(need, name) > 0);
  return add(need, Object.fromEntries(heldToo));
}

/** A task that counts against limits until it is gone. */
interface QuotaPart {
  readonly role: string;
  readonly resources: Resources;
  readonly tier: RunningTask['tier'];
  /** The resources that count against tier limits. */
  readonly held: Resources;
}

function quotaOf(task: RunningTask): QuotaPart {
  return {
    role: task.role,
    resources: subtract(task.resources, task.reserved ?? {}),
    tier: task.tier,
    held: add(task.resources, task.revocable),
  };
}

/** Whether the candidate fits within all its limits once the `freed` tasks are gone. */
function isWithinLimits(input: PreemptionInput, freed: readonly QuotaPart[]): boolean {
  const { candidate, quota } = input;
  for (const path of pathAndAncestors(candidate.role)) {
    const spec = quota.roles.find((role) => role.path === path);
    if (spec === undefined) continue;
    const given = sumOf(
      freed.filter((part) => isAllocatableTo(path, part.role)).map((part) => part.resources),
    );
    const consumed = subtract(quota.consumed.get(path) ?? {}, given);
    for (const name in spec.limits) {
      const wanted = amountOf(candidate.resources, name);
      if (wanted > 0 && amountOf(consumed, name) + wanted > amountOf(spec.limits, name))
        return false;
    }
    if (!isWithinTier(input, spec, freed)) return false;
  }
  return true;
}

/**
 * Whether the cluster can run the candidate and still meet other roles' guarantees. If not, the
 * candidate gets no offer, even if an agent has enough free resources.
 */
function respectsGuarantees({ candidate, room }: PreemptionInput, when: 'now' | 'soon'): boolean {
  return (
    room === undefined ||
    blockingGuarantee(room[when], candidate.role, candidate.resources) === null
  );
}

/**
 * Whether other roles' guarantees can be met once the victims are gone. Preempting a task that its
 * role's guarantee covers frees nothing, because that role may claim the resources again.
 */
function respectsGuaranteesWithout(
  { candidate, room }: PreemptionInput,
  victims: readonly RunningTask[],
): boolean {
  if (room === undefined) return true;
  const { roles, consumed } = room.soon.consumption;
  const left = new Map(consumed);
  const parts = victims.map(quotaOf);
  for (const { role, resources } of parts)
    for (const path of pathAndAncestors(role))
      left.set(path, subtract(left.get(path) ?? {}, resources));
  const free = add(room.soon.free, sumOf(parts.map((part) => part.resources)));
  const roomAfter = { consumption: { roles, consumed: left }, free };
  return blockingGuarantee(roomAfter, candidate.role, candidate.resources) === null;
}

/**
 * Whether the candidate fits within a role's limit for its tier, once the `freed` tasks are gone.
 */
function isWithinTier(
  { candidate, quota }: PreemptionInput,
  { path, tierLimits }: RoleSpec,
  freed: readonly QuotaPart[],
): boolean {
  const limits = tierLimits?.[candidate.tier] ?? {};
  const given = freed.filter(
    (part) => part.tier === candidate.tier && isAllocatableTo(path, part.role),
  );
  const use = quota.tierUse?.get(path)?.[candidate.tier] ?? {};
  const rest = subtract(use, sumOf(given.map((part) => part.held)));
  return Object.keys(limits).every((name) => {
    const wanted = amountOf(candidate.resources, name);
    return wanted === 0 || amountOf(rest, name) + wanted <= amountOf(limits, name);
  });
}

function surplusPpm(agent: PreemptionAgent, freed: Resources, deficit: Resources): number {
  return partsPerMillion(subtract(freed, deficit), agent.total);
}

function partsPerMillion(amounts: Resources, total: Resources): number {
  let ppm = 0;
  for (const name in amounts)
    ppm += Math.floor((amountOf(amounts, name) / Math.max(1, amountOf(total, name))) * 1_000_000);
  return ppm;
}

function comparePlans(left: PreemptionPlan, right: PreemptionPlan): number {
  const damageOf = (plan: PreemptionPlan): Damage => ({ ...plan, agent: plan.agent });
  // If neither plan has victims, prefer the plan that rescinds fewer offers.
  const offers =
    left.victims.length === 0 && right.victims.length === 0
      ? left.rescind.length - right.rescind.length
      : 0;
  return offers || compareDamage(damageOf(left), damageOf(right));
}

function none(
  faults: readonly { readonly agent: PreemptionAgent; readonly check: PreemptionFault }[],
): NoPreemption {
  return {
    kind: 'none',
    reasons: PREEMPTION_FAULTS.flatMap((check) => {
      const agents = faults.filter((fault) => fault.check === check);
      const [nearest] = agents;
      return nearest === undefined
        ? []
        : [{ check, agents: agents.length, nearest: nearest.agent.id }];
    }),
  };
}
