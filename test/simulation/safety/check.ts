import type { Facts, PodChange } from '../model/facts/facts.ts';
import { isOperator } from '../model/facts/podRecord.ts';
import type { Quotas } from '../model/facts/quotas.ts';
import type { Reservations } from '../model/facts/reservations.ts';
import type { Finding } from '../model/finding.ts';

/** Everything that a check may read. */
export interface Books {
  readonly facts: Facts;
  readonly quotas: Quotas;
  readonly reservations: Reservations;
}

export type Fault = Omit<Finding, 'oracle'>;

/** One safety check of one run. */
export interface Check {
  /** Judges a write to a Pod. The books already include it. */
  readonly onPod: (change: PodChange) => Iterable<Fault>;
  /** Finds the missed deadlines. Each write of an operator calls it, since that proves a leader. */
  readonly overdue?: () => Iterable<Fault>;
  /** Whether a deadline is open. */
  readonly isWaiting?: () => boolean;
}

/** Whether an operator creates a task or admits a guest. */
export const isLaunch = ({ before, after, by }: PodChange): boolean =>
  isOperator(by) && after.kind !== 'foreign' && before?.placed === undefined && after.node !== '';

/** Whether the write begins to stop a Pod. */
export const isStop = ({ before, after }: PodChange): boolean =>
  before?.stopped === undefined && after.stopped !== undefined;
