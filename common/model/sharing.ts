/** What a role may take back from its siblings. Each policy includes the one before it. */
export const RECLAIM_POLICIES = ['Never', 'Guarantee', 'FairShare'] as const;
export type ReclaimPolicy = (typeof RECLAIM_POLICIES)[number];

/** How the children of one role, or the top-level roles, share occupied capacity. */
export interface Sharing {
  readonly reclaim: ReclaimPolicy;
  /** How long an instance waits before it reclaims. */
  readonly afterMs: number;
  /** How long a task runs before it can be reclaimed. */
  readonly minRunMs: number;
  /** If set, usage history lowers a child's weight, and use of this age counts half. */
  readonly halfLifeMs?: number;
}

export const DEFAULT_SHARING: Sharing = { reclaim: 'Never', afterMs: 30_000, minRunMs: 300_000 };

/** The conditions of Quotas and Roles that warn about sharing. They are present only while True. */
export const GUARANTEE_OCCUPIED = 'GuaranteeOccupied';
export const UNLIMITED_PRODUCTION = 'UnlimitedProduction';

export const isShareWarning = ({ type }: { readonly type: string }): boolean =>
  type === GUARANTEE_OCCUPIED || type === UNLIMITED_PRODUCTION;
