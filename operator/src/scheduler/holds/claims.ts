import { type Resources, subtract, sumOf } from '../../../../common/model/resources.ts';
import { type CapacityHold, holdKey } from '../../capacity/capacityHold.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/**
 * Whether an instance may use the room beside its volume. A task that starts in held room passes no
 * quota check, so the room is `held` but not usable until a preemption pass has made that check. An
 * `idle` claim holds nothing, because the instance could not start even with enough room.
 */
export type HomeState = 'idle' | 'held' | 'usable';

/** Room on an agent that is promised to one instance. */
export interface Claim {
  /** All that the instance needs, including what `victims` still use. */
  readonly hold: CapacityHold;
  /** The live tasks that must end before the instance can start. */
  readonly victims: readonly TaskView[];
  /** True if tasks have been evicted for the claim. No guarantee can revoke it any more. */
  readonly hasEvicted?: boolean;
  /** True if `hold` is only a part of what the instance needs. It must preempt for the rest. */
  readonly isPartial?: boolean;
  /**
   * True for a successor whose old agent is closed to it. The claim only shows that its update has
   * waited for the delays of preemption and reclaim.
   */
  readonly holdsNothing?: boolean;
  /** Set for the room beside an instance's volume. */
  readonly home?: { readonly needs: Resources; readonly state: HomeState };
}

/**
 * Returns the capacity that is held now. What victims still use on the hold's agent is not held
 * yet: the hold grows as they end, so that nothing is charged twice (ADR 4).
 * `premature` names the holds that are known to wait for their quota.
 */
export const holdsOf = (
  claims: readonly Claim[],
  premature?: ReadonlySet<string>,
): readonly CapacityHold[] =>
  claims
    .filter(({ home, holdsNothing }) => home?.state !== 'idle' && holdsNothing !== true)
    .map(({ hold, victims, home }) => {
      const here = victims.filter(({ agent }) => agent === hold.agent);
      // Reserved resources of another role's victim may be unavailable to this role.
      const used = sumOf(
        here.map(({ role, resources, reserved }) =>
          role === hold.role ? resources : subtract(resources, reserved),
        ),
      );
      const isPremature =
        victims.length > 0 || home?.state === 'held' || premature?.has(holdKey(hold)) === true;
      const held = {
        ...hold,
        resources: subtract(hold.resources, used),
        isPremature,
        ...(here.length > 0 && { inheritsSlot: true as const }),
      };
      if (hold.revocable === undefined) return held;
      const borrowed = sumOf(here.map(({ revocable }) => revocable));
      return { ...held, revocable: subtract(hold.revocable, borrowed) };
    });

/** Leaves out each partial claim whose instance has got a full one. */
export function withoutSuperseded(claims: readonly Claim[]): readonly Claim[] {
  if (!claims.some(({ isPartial }) => isPartial)) return claims;
  const full = new Set(claims.flatMap(({ hold, isPartial }) => (isPartial ? [] : holdKey(hold))));
  return claims.filter(({ hold, isPartial }) => !isPartial || !full.has(holdKey(hold)));
}
