// Reads from a record of the Lease who led when. All times are the Lease's own.

import type { LeaseSpec } from '../../../operator/src/runtime/lease.ts';

/** Milliseconds since the epoch. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Ends with the release of the Lease, or else with its last renewal. */
export interface Term extends Period {
  readonly holder: string;
}

const timeOf = (text: string | undefined): number => Date.parse(text ?? '');

/** Input: every version of the Lease, oldest first. */
export function termsOf(leases: readonly LeaseSpec[]): readonly Term[] {
  const terms = new Map<string, Term>();
  let holder = '';
  for (const { holderIdentity, acquireTime = '', renewTime } of leases) {
    holder = holderIdentity || holder;
    terms.set(acquireTime, { holder, fromMs: timeOf(acquireTime), toMs: timeOf(renewTime) });
  }
  return [...terms.values()];
}

/**
 * Returns the longest time within `period` in which no leader wrote the Lease. A holder that has died
 * leads nothing, so the time begins with its last renewal, and not when its lease expires.
 */
export function longestSilenceMs(leases: readonly LeaseSpec[], { fromMs, toMs }: Period): number {
  const writes = leases.map(({ renewTime }) => timeOf(renewTime));
  const times = [fromMs, ...writes.filter((ms) => ms > fromMs && ms < toMs), toMs];
  return Math.max(...times.map((ms, index) => (times[index + 1] ?? ms) - ms));
}
