import {
  compareOffers,
  countsOf,
  reasonsOf,
  sharesOf,
} from '../../../operator/src/allocator/describePlan.ts';
import { Run } from '../../../operator/src/allocator/engine/run.ts';
import type {
  AllocateOptions,
  AllocationPlan,
  AllocatorSnapshot,
  HeldBack,
  PlannedOffer,
} from '../../../operator/src/allocator/types.ts';
import { loadSnapshot } from './loadSnapshot.ts';

/**
 * Plans the offers of one allocation cycle from a snapshot, and gives the reasons why agents were
 * withheld. It loads a fresh engine each time, so tests use it as a reference for the state that
 * `IncrementalAllocator` builds up step by step.
 * Guarantees: allocations and offers together never exceed an agent; no offer takes a role above
 * its limit (or, in `mezzo` mode, above an ancestor's limit); the same snapshot and seed give the
 * same plan, regardless of the order of the snapshot's lists.
 * Does not: revoke or rescind anything; an overcommitted agent or role simply gets no more offers.
 * Source: Mesos `src/master/allocator/mesos/hierarchical.cpp`.
 */
export function allocate(snapshot: AllocatorSnapshot, options: AllocateOptions): AllocationPlan {
  const core = loadSnapshot(snapshot, options);
  const offers: PlannedOffer[] = [];
  const run = new Run(core, options, (offer) => offers.push(offer));
  while (!run.step(Number.MAX_SAFE_INTEGER));
  const { agents } = core.ledger;
  const elsewhere = snapshot.allocations.filter(
    (allocation) => agents.find(allocation.agent) === undefined,
  );
  let reasons: readonly HeldBack[] | undefined;
  return {
    offers: offers.toSorted(compareOffers),
    get reasons(): readonly HeldBack[] {
      reasons ??= reasonsOf(core, snapshot.frameworks);
      return reasons;
    },
    shares: sharesOf(core, elsewhere),
    counts: countsOf(core, snapshot.frameworks),
  };
}
