import type { FrameworkId, RolePath } from '../../../common/model/ids.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { comparePaths } from '../../../common/model/rolePaths.ts';
import type {
  AllocateOptions,
  AllocationCount,
  AllocationPlan,
  AllocatorSnapshot,
  PlannedOffer,
} from '../../../operator/src/allocator/types.ts';
import { isOffered } from './checks.ts';
import { type Cycle, countKey, openCycle } from './cycle.ts';
import { Funnel } from './funnel.ts';
import { satisfyGuarantees } from './guarantees.ts';
import { offerRest } from './rest.ts';
import { sharesOf } from './shares.ts';
import { shuffled } from './shuffle.ts';

/**
 * Reference implementation of one allocation cycle, which computes everything from the snapshot. It
 * is the test oracle for the engine.
 *
 * Guarantees: allocations and offers together never exceed an agent; no offer takes a role above
 * its limit (in `mezzo` mode, nor above an ancestor's); the same snapshot and seed give the same
 * plan, regardless of the order of the snapshot's lists.
 * Does not: revoke or rescind anything; an overcommitted agent or role simply gets no more offers.
 * Source: Mesos `src/master/allocator/mesos/hierarchical.cpp`.
 */
export function slowAllocate(
  snapshot: AllocatorSnapshot,
  options: AllocateOptions,
): AllocationPlan {
  const cycle = openCycle(snapshot, options);
  const funnel = new Funnel();
  satisfyGuarantees(cycle, candidates(cycle));
  offerRest(cycle, candidates(cycle), funnel);
  return {
    offers: [...cycle.offers.values()].toSorted(compareOffers),
    reasons: funnel.reasons(cycle),
    shares: sharesOf(cycle),
    counts: countsOf(cycle),
  };
}

/** Shuffles the offered agents, and sorts them by pool. Equal pools alternate with 1, 2, 4… agents. */
function candidates(cycle: Cycle): Cycle['ledgers'] {
  const open = cycle.ledgers.filter((ledger) => isOffered(ledger.agent));
  const queues = [
    ...Map.groupBy(shuffled(open, cycle.rng), ({ agent }) => poolOf(agent).name).values(),
  ];
  const order: typeof open = [];
  for (let size = 1; order.length < open.length; size *= 2)
    for (const queue of queues) order.push(...queue.splice(0, size));
  return order.toSorted((left, right) => poolOf(left.agent).order - poolOf(right.agent).order);
}

function compareOffers(left: PlannedOffer, right: PlannedOffer): number {
  return (
    comparePaths(left.framework, right.framework) ||
    comparePaths(left.role, right.role) ||
    comparePaths(left.agent, right.agent)
  );
}

function countsOf(cycle: Cycle): readonly AllocationCount[] {
  const pairs: { readonly framework: FrameworkId; readonly role: RolePath }[] =
    cycle.snapshot.frameworks.flatMap((framework) =>
      framework.roles.map((role) => ({ framework: framework.id, role })),
    );
  return pairs.flatMap((pair) =>
    [...(cycle.pools ?? [])].flatMap(([pool, { counts }]) => {
      const count = counts.get(countKey(pair.framework, pair.role)) ?? 0;
      return count === 0 ? [] : [{ ...pair, ...(pool !== 'default' && { pool }), count }];
    }),
  );
}
