import type { Clock } from '../../../common/ports/clock.ts';
import { rememberFor } from '../runtime/rememberFor.ts';
import type { World } from '../runtime/world.ts';
import type { PreemptionController } from '../scheduler/passes/preemptionController.ts';

/** Entitlements take about 40 ms at 1,000 roles, so the views of a large tree reuse them longer. */
const MANY_ROLES = 100;
const SHOWN_SHARES_MS = 10_000;

interface Options {
  readonly world: Pick<World, 'roles'>;
  readonly clock: Clock;
  readonly mayAct: () => boolean;
  readonly knowsWaiting?: () => boolean;
}

/** Returns a reader of the entitlements that statuses and metrics show. */
export function shownShares(
  { world, clock, mayAct, knowsWaiting = mayAct }: Options,
  preemption: PreemptionController,
) {
  const cached = rememberFor(clock, SHOWN_SHARES_MS, () => preemption.shares());
  return () => {
    if (!knowsWaiting()) return undefined;
    return world.roles.size > MANY_ROLES ? cached() : preemption.shares();
  };
}
