import type { Clock } from '../../../common/ports/clock.ts';
import { HomeRooms } from '../jobs/state/homeRooms.ts';
import type { AllocationState } from '../offers/allocationState.ts';
import type { World } from '../runtime/world.ts';
import { type Claim, holdsOf, withoutSuperseded } from '../scheduler/holds/claims.ts';
import { GatheredRooms } from '../scheduler/holds/gatheredRooms.ts';
import { KeptPlaces } from '../scheduler/holds/keptPlaces.ts';
import { claimsOf } from '../scheduler/holds/preemptionHolds.ts';
import { TransientHolds } from '../scheduler/holds/transientHolds.ts';
import type { Workloads } from '../scheduler/workload.ts';

/** Joins the sources of held room. Each source gets the room that the earlier ones leave. */
export function createHeldRoom(
  { world, clock }: { readonly world: World; readonly clock: Clock },
  workloads: Workloads,
  allocation: () => AllocationState,
) {
  const transientHolds = new TransientHolds(clock);
  const keptPlaces = new KeptPlaces({
    world,
    workloads,
    clock,
    allocation,
  });
  const homeRooms = new HomeRooms({
    world,
    workloads,
    allocation,
    states: () => transientHolds.homeStates,
  });
  const claims = (): readonly Claim[] => {
    const promised = withoutSuperseded([
      ...claimsOf(world, workloads),
      ...keptPlaces.claims(),
      ...transientHolds.list().map((hold) => ({ hold, victims: [] })),
    ]);
    return [...promised, ...homeRooms.claims(promised)];
  };
  const rooms = new GatheredRooms({
    world,
    workloads,
    allocation,
  });
  const holds = () => {
    const claimed = holdsOf(claims(), transientHolds.premature);
    return [...claimed, ...rooms.holds(claimed)];
  };
  return { transientHolds, keptPlaces, claims, rooms, holds };
}
