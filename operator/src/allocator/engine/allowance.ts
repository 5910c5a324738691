import { BACKING_ROW } from './headroom.ts';
import type { Ledger } from './ledger.ts';

/** The rows of an allowance after those of `BACKING_ROW`. */
export const REVOCABLE_ROW = 3;
export const TIER_ROW = 4;

/**
 * Returns a client's *allowance*: how much more the quotas let it take. There is one vector for the
 * unreserved room of each group of agents (`BACKING_ROW`), one for revocable room, and one for the
 * tasks of `tier`. The first four are the amounts at which `Cycle` caps an offer.
 */
export function allowanceOf(
  { quota, tiers, headroom, clients, space: { stride } }: Ledger,
  client: number,
  { borrows, tier }: { readonly borrows: boolean; readonly tier?: number },
): number[] {
  const vector = (fill = 0) => new Float64Array(stride).fill(fill);
  const role = clients.role[client] as number;
  const [claim, hard, beside, left, nothing] = [vector(), vector(), vector(), vector(), vector()];
  quota.claim(role, claim, left);
  quota.hardRoom(role, hard);
  tiers.narrow(role, clients.tiers[client] as number, hard);
  quota.roomBesideGuarantees(role, borrows, beside, left);
  const amounts: number[] = [];
  for (const row of Object.values(BACKING_ROW)) {
    quota.heldFrom(role, borrows, nothing, left);
    if (row === BACKING_ROW.untainted) quota.addPending(role, left);
    headroom.leftIn(row, nothing, left);
    for (let k = 0; k < stride; k++) {
      const unclaimed = Math.min(beside[k] as number, left[k] as number);
      amounts.push(Math.min(hard[k] as number, Math.max(claim[k] as number, unclaimed)));
    }
  }
  const [revocable, inTier] = [vector(Number.POSITIVE_INFINITY), vector(Number.POSITIVE_INFINITY)];
  tiers.narrowLent(role, revocable);
  if (tier !== undefined) tiers.narrowToTier(role, tier, inTier);
  return [...amounts, ...revocable, ...inTier];
}

/** True if the allowance `now` has more of anything. A new resource name counts as more. */
export const hasGrown = (before: readonly number[], now: readonly number[]): boolean =>
  before.length !== now.length || now.some((amount, at) => amount > (before[at] as number));
