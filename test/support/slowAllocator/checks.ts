import type { RolePath } from '../../../common/model/ids.ts';
import { poolOf } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  capTo,
  fits,
  isEmpty,
  min,
  type Resources,
  shortfall,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { tolerates } from '../../../common/model/taints.ts';
import { meetsConstraints } from '../../../operator/src/allocator/offerConstraints.ts';
import { PoolGuarantees } from '../../../operator/src/allocator/poolGuarantees.ts';
import type {
  AllocatorAgent,
  AllocatorFramework,
  Backing,
  HoldBackCheck,
} from '../../../operator/src/allocator/types.ts';
import {
  type AgentLedger,
  type Draft,
  nonRevocableOf,
  quantitiesOf,
  shortfallPpm,
} from './agentLedger.ts';
import { type Cycle, offerKey, poolCycle } from './cycle.ts';
import { QuotaTree } from './quotaTree.ts';

/** The input of the checks: one framework, in one role, on one agent. */
export interface Candidate {
  readonly cycle: Cycle;
  readonly ledger: AgentLedger;
  readonly framework: AllocatorFramework;
  readonly role: RolePath;
}

/**
 * Result of the checks. A failure names the failed check, and its `shortfall` is the amount needed
 * to reach the minimum offer size.
 */
export type Verdict =
  | { readonly fit: true; readonly draft: Draft }
  | { readonly fit: false; readonly check: HoldBackCheck; readonly shortfall?: Resources };

interface AgentCheck {
  readonly check: HoldBackCheck;
  readonly holdsBack: (candidate: Candidate) => boolean;
}

/** The checks that do not depend on amounts, in order. */
const AGENT_CHECKS: readonly AgentCheck[] = [
  {
    check: 'AgentUnschedulable',
    holdsBack: ({ ledger: { agent }, framework: { tolerations = [] } }) =>
      !isOffered(agent) || !tolerates(tolerations, agent.taints ?? []),
  },
  {
    check: 'GpuAgentHidden',
    holdsBack: ({ ledger, framework }) => ledger.agent.hasGpus && !framework.capabilities.gpu,
  },
  {
    check: 'ConstraintNotMet',
    holdsBack: ({ ledger, framework, role }) => {
      const constraints = framework.constraints?.[role];
      return constraints !== undefined && !meetsConstraints(ledger.agent, constraints);
    },
  },
];

interface SizingStep {
  /** The check to report if this step makes the offer too small. */
  readonly check: HoldBackCheck;
  readonly size: (candidate: Candidate, draft: Draft) => Draft;
}

/** The steps that reduce a second-stage offer, in order. */
const SIZING_STEPS: readonly SizingStep[] = [
  { check: 'BelowMinAllocatable', size: (_candidate, draft) => draft },
  {
    check: 'LimitReached',
    size: ({ cycle, role }, draft) => ({
      ...draft,
      unreserved: capTo(draft.unreserved, cycle.quota.roomBesideGuarantees(role)),
    }),
  },
  {
    check: 'HeldForGuarantees',
    size: (candidate, draft) => ({
      ...draft,
      unreserved: besidePools(candidate, capTo(draft.unreserved, headroomLeft(candidate, {}))),
    }),
  },
];

/** Returns the first agent check that fails, if any. */
export function agentFault(candidate: Candidate): HoldBackCheck | undefined {
  return AGENT_CHECKS.find((entry) => entry.holdsBack(candidate))?.check;
}

/** Runs one candidate of the second stage through every check. */
export function judge(candidate: Candidate): Verdict {
  const fault = agentFault(candidate);
  if (fault !== undefined) return { fit: false, check: fault };
  if (candidate.ledger.isExhausted()) return { fit: false, check: 'NothingFree' };
  let draft = visibleDraft(candidate, 'own and ancestors');
  if (isEmpty(quantitiesOf(draft))) return { fit: false, check: 'NothingFree' };
  for (const step of SIZING_STEPS) {
    draft = step.size(inPool(candidate), step.size(candidate, draft));
    if (!isAllocatable(candidate, draft))
      return { fit: false, check: step.check, shortfall: missingFor(candidate, draft) };
  }
  if (isRefused(candidate, draft)) return { fit: false, check: 'RefusedByFilter' };
  return { fit: true, draft };
}

export const inPool = (candidate: Candidate): Candidate => ({
  ...candidate,
  cycle: poolCycle(candidate.cycle, candidate.ledger),
});

export function visibleDraft(
  candidate: Candidate,
  reservations: 'own' | 'own and ancestors',
): Draft {
  return candidate.ledger.visibleTo(candidate.framework.id, candidate.role, {
    revocable: candidate.framework.capabilities.revocable,
    reservations,
  });
}

/**
 * Returns how much of each guaranteed resource may be given to the role beyond `granted`. Resources
 * not listed are unrestricted.
 */
export function headroomLeft({ cycle, ledger, role }: Candidate, granted: Resources): Resources {
  const group = groupOf(cycle, ledger.agent);
  if (group === 'none') return {};
  const freeIn = (backing: Backing): Resources =>
    sumOf(
      cycle.ledgers
        .filter(({ agent }) => groupOf(cycle, agent) === backing)
        .filter(({ agent }) => cycle.options.mode === 'mesos' || isOffered(agent))
        .map((member) => member.freeForAll()),
    );
  let kept = (group === 'untainted' ? cycle.backedQuota : cycle.quota).heldFrom(role, granted);
  if (group === 'tainted') kept = min(subtract(kept, freeIn('untainted')), excessIn(cycle));
  const left = subtract(freeIn(group), add(granted, kept));
  const names = Object.keys(kept).filter((name) => amountOf(kept, name) > 0);
  return Object.fromEntries(names.map((name) => [name, amountOf(left, name)]));
}

function excessIn(cycle: Cycle): Resources {
  const untainted = cycle.snapshot.agents.filter((agent) => groupOf(cycle, agent) === 'untainted');
  const capacity = sumOf(untainted.map((agent) => agent.allocatable ?? agent.total));
  const all = new QuotaTree(cycle.snapshot.roles, 'mezzo').heldFrom('no-such-role', {});
  return subtract(all, capacity);
}

/** Caps `amounts` by the product's `PoolGuarantees`, with sums that are counted anew. */
export function besidePools({ cycle, ledger, role }: Candidate, amounts: Resources): Resources {
  if (cycle.pools === undefined || cycle.options.mode === 'mesos') return amounts;
  const roomOf = ({ snapshot: { roles }, quota, ledgers }: Cycle, pool?: string) => {
    const freeIn = (backing: Backing) =>
      sumOf(
        ledgers
          .filter(({ agent }) => isOffered(agent) && groupOf(cycle, agent) === backing)
          .map((member) => member.freeForAll()),
      );
    const consumed = new Map(quota.paths().map((path) => [path, quota.consumedOf(path)]));
    return {
      consumption: { roles, consumed, ...(pool && { pool }) },
      free: freeIn('untainted'),
      tainted: { free: freeIn('tainted'), excess: excessIn(cycle) },
    };
  };
  const pools = Array.from(cycle.pools, ([name, pool]) => roomOf(pool, name));
  const [pool, backing] = [poolOf(ledger.agent).name, groupOf(cycle, ledger.agent)];
  return new PoolGuarantees(roomOf(cycle), pools)
    .boundsFor({ role, pool, backing, isPreemptible: false })
    .reduce((left, { resource, amount }) => capTo(left, { [resource]: amount }), amounts);
}

/** The group of agents in which an agent backs guarantees. */
export function groupOf(cycle: Cycle, agent: AllocatorAgent): Backing {
  if (cycle.options.mode === 'mesos') return 'untainted';
  const closed = agent.taints === undefined ? 'none' : 'tainted';
  return agent.backing ?? (agent.schedulable ? 'untainted' : closed);
}

/** Whether any framework may be offered the agent. */
export const isOffered = (agent: AllocatorAgent): boolean =>
  agent.schedulable || agent.taints !== undefined;

/** Whether a draft is non-empty and contains at least one of the minimum resource sets. */
export function isAllocatable(candidate: Candidate, draft: Draft): boolean {
  const have = quantitiesOf(draft);
  if (isEmpty(have)) return false;
  const sets = minAllocatableOf(candidate);
  return sets.length === 0 || sets.some((set) => fits(set, have));
}

/** Whether an unexpired decline filter covers this draft. */
export function isRefused(candidate: Candidate, draft: Draft): boolean {
  const key = offerKey(candidate.framework.id, candidate.role, candidate.ledger.agent.id);
  const filters = candidate.cycle.filters.get(key) ?? [];
  if (filters.length === 0) return false;
  const offered = nonRevocableOf(draft);
  return filters.some(
    (filter) => fits(offered, filter.refused) && fits(draft.revocable, filter.refusedRevocable),
  );
}

function missingFor(candidate: Candidate, draft: Draft): Resources {
  const have = quantitiesOf(draft);
  const [nearest] = minAllocatableOf(candidate).toSorted(
    (left, right) => shortfallPpm(left, have) - shortfallPpm(right, have),
  );
  return nearest === undefined ? {} : shortfall(nearest, have);
}

function minAllocatableOf(candidate: Candidate): readonly Resources[] {
  const { framework, role, cycle } = candidate;
  return (
    framework.minAllocatableByRole?.[role] ??
    framework.minAllocatable ??
    cycle.options.minAllocatable
  );
}
