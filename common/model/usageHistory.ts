import { formatShare } from './dominantShare.ts';
/** The bounds of `sharing.halfLifeSeconds`: a minute and 90 days. */
export const HALF_LIFE_SECONDS = { min: 60, max: 7_776_000 } as const;

/**
 * The usage history of a role in one pool. `used` and `due` are fractions of what its parent
 * divides.
 */
export interface PastShare {
  readonly used: number;
  /** The part by weight among the siblings with recent demand. It is 0 without such demand. */
  readonly due: number;
  /** Multiplies the role's weight. */
  readonly factor: number;
}

/** Usage history by pool and path. A role's own tasks have the path `role/.`. */
export type PastShares = ReadonlyMap<string, ReadonlyMap<string, PastShare>>;

/** `used` and `due` in thousandths at even intervals, oldest first. Null where no operator ran. */
export interface PastSeries {
  readonly endMs: number;
  readonly stepMs: number;
  readonly used: readonly (number | null)[];
  readonly due: readonly (number | null)[];
}

/** The answer of the operator's `GET /api/past-use`. */
export interface UsageHistoryView {
  readonly pools: readonly (PastShare & {
    readonly pool: string;
    readonly halfLifeMs: number;
    readonly series?: PastSeries | undefined;
  })[];
}

/** Formats usage history as a row of a Role's status. */
export const formatPastShare = ({
  pool,
  used,
  due,
  factor,
}: PastShare & { readonly pool: string }) => ({
  name: pool,
  used: formatShare(used),
  due: formatShare(due),
  factor: factor.toFixed(2),
});
