import type { WaitCause } from './waitCause.ts';

/** A resource of which one more task would exceed a limit. The amounts are Kubernetes quantities. */
export interface StoredExcess {
  readonly resource: string;
  readonly limit: string;
  readonly consumed: string;
  readonly requested: string;
}

/** An entry of `status.pending.causes`. The schema of that field describes the others. */
export interface StoredWaitCause {
  /** A code of `WaitCause`, or one that a later release has stored. */
  readonly code: string;
  readonly role?: string | undefined;
  readonly pool?: string | undefined;
  readonly tier?: string | undefined;
  readonly nodes?: readonly string[] | undefined;
  readonly detail?: string | undefined;
  readonly count?: number | undefined;
  readonly until?: string | undefined;
  readonly evictsNothing?: boolean | undefined;
  readonly excesses?: readonly StoredExcess[] | undefined;
}

export type StoredWaitCauses = readonly StoredWaitCause[] | undefined;

/** The bounds of `status.pending.causes`. */
export const STORED_CAUSE_BOUNDS = { causes: 32, nodes: 4, excesses: 8, detail: 256 } as const;

/** Asks for stored causes by codes that the compiler checks. */
export const hasCode = (
  cause: StoredWaitCause | undefined,
  ...codes: readonly WaitCause['code'][]
): boolean => codes.some((code) => code === cause?.code);

/** Returns the first cause with one of these codes. */
export const findCause = (
  causes: StoredWaitCauses,
  ...codes: readonly WaitCause['code'][]
): StoredWaitCause | undefined => causes?.find((cause) => hasCode(cause, ...codes));

/** The limit of a role that is the main cause of a wait, with the first resource that it lacks. */
export interface ReachedLimit extends StoredExcess {
  readonly role: string;
  readonly pool: string | undefined;
}

export function reachedLimit(causes: StoredWaitCauses): ReachedLimit | undefined {
  const main = causes?.[0];
  const excess = main?.excesses?.[0];
  if (!hasCode(main, 'RoleLimit') || main?.role === undefined || excess === undefined)
    return undefined;
  return { role: main.role, pool: main.pool, ...excess };
}
