import { BACKING_ROW } from './headroom.ts';
import type { Ledger } from './ledger.ts';
import type { PoolSums, Scope } from './poolTable.ts';

/** The rows of an allowance after those of `BACKING_ROW`. */
export const REVOCABLE_ROW = 3;
export const TIER_ROW = 4;

const ROWS = Object.values(BACKING_ROW);

interface Terms {
  readonly borrows: boolean;
  readonly tier?: number;
  /** The pool whose quotas apply beside those of the cluster. */
  readonly pool?: PoolSums | undefined;
}

/**
 * Returns a client's *allowance*: how much more the quotas let it take. There is one vector for the
 * unreserved room of each group of agents (`BACKING_ROW`), one for revocable room, and one for the
 * tasks of `tier`. The first four are the amounts at which `Cycle` caps an offer.
 */
export function allowanceOf(
  ledger: Ledger,
  client: number,
  { borrows, tier, pool }: Terms,
): number[] {
  const { tiers, clients } = ledger;
  const { stride } = ledger.space;
  const role = clients.role[client] as number;
  const inCluster = boundsIn(ledger, role, borrows);
  const inPool = pool && boundsIn(pool, role, borrows);
  tiers.narrow(role, clients.tiers[client] as number, inCluster.hard);
  const unlimited = () => new Float64Array(stride).fill(Number.POSITIVE_INFINITY);
  const [revocable, inTier] = [unlimited(), unlimited()];
  ledger.promises.narrow(client, pool, { unreserved: inCluster.hard, revocable });
  const amounts: number[] = [];
  for (const row of ROWS) {
    const most = ledger.poolBounds.of(role, { borrows, pool, row });
    for (let k = 0; k < stride; k++) {
      // The guarantees of the cluster do not block what a guarantee of the pool covers.
      const amount = Math.min(
        inCluster.allowed(row, k, inPool?.guaranteeRoom[k]),
        most?.[k] ?? Number.POSITIVE_INFINITY,
      );
      amounts.push(inPool ? Math.min(amount, inPool.allowed(row, k)) : amount);
    }
  }
  tiers.narrowLent(role, revocable);
  if (tier !== undefined) tiers.narrowToTier(role, tier, inTier);
  return [...amounts, ...revocable, ...inTier];
}

/** Reads what the quotas of one scope let a role take. */
function boundsIn({ quota, headroom, totals }: Scope, role: number, borrows: boolean) {
  const { stride } = totals.space;
  const vector = () => new Float64Array(stride);
  const [guaranteeRoom, hard, beside, left, nothing] = [
    vector(),
    vector(),
    vector(),
    vector(),
    vector(),
  ];
  quota.guaranteeRoom(role, guaranteeRoom, left);
  quota.hardRoom(role, hard);
  quota.roomBesideGuarantees(role, borrows, beside, left);
  const held = vector();
  quota.heldFrom(role, borrows, nothing, held);
  const withoutGuarantee: number[] = [];
  for (const row of ROWS) {
    left.set(held);
    if (row === BACKING_ROW.untainted) quota.addPending(role, left);
    headroom.leftIn(row, nothing, left);
    for (let k = 0; k < stride; k++)
      withoutGuarantee.push(Math.min(beside[k] as number, left[k] as number));
  }
  const allowed = (row: number, k: number, otherGuaranteeRoom = 0): number =>
    Math.min(
      hard[k] as number,
      Math.max(
        guaranteeRoom[k] as number,
        otherGuaranteeRoom,
        withoutGuarantee[row * stride + k] as number,
      ),
    );
  return { guaranteeRoom, hard, allowed };
}

/** True if the allowance `now` has more of anything. A new resource name counts as more. */
export const hasGrown = (before: readonly number[], now: readonly number[]): boolean =>
  before.length !== now.length || now.some((amount, at) => amount > (before[at] as number));
