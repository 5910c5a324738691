import type { AllocationState } from '../offers/allocationState.ts';
import { agentsInMaintenance } from '../platform/maintenance/windows.ts';
import { AssumedBindings } from '../reservations/assumedBindings.ts';
import { FirstPick } from '../reservations/firstPick.ts';
import {
  createFrameworkReservations,
  type FrameworkReservationsOptions,
} from '../reservations/frameworkReservations.ts';
import { createReservationController } from '../reservations/reservationController.ts';
import type { World } from '../runtime/world.ts';

interface Options extends FrameworkReservationsOptions {
  readonly world: World;
  readonly mayAct: () => boolean;
}

/** Builds what the allocation cycle needs of Reservations, and their controller. Both share the bindings. */
export function wireReservations(
  options: Options,
  allocation: () => AllocationState,
  suspects: () => ReadonlySet<string>,
) {
  const { world, clock } = options;
  const bindings = new AssumedBindings(world);
  const frameworkReservations = createFrameworkReservations(options, bindings);
  const sources = {
    ...options,
    bindings,
    suspects,
    agents: () => allocation().records(),
    snapshot: () => allocation().snapshot(),
    inMaintenance: () => agentsInMaintenance(world, clock.nowMs()),
  };
  const firstPick = new FirstPick({
    ...sources,
    followAgents: (follower) => allocation().followAgents(follower),
  });
  return {
    forCycle: {
      frameworkReservations,
      reservations: () => frameworkReservations.reserved(),
      bindReservations: firstPick.review,
    },
    createController: () =>
      createReservationController({
        ...sources,
        bindAll: firstPick.bindAll,
        suspensions: allocation().suspensions,
      }),
  };
}
