import type { Step, Story } from './story.ts';

/** What an owner reports of itself. No field comes from Mezzo. */
export interface OwnerStatus {
  readonly ready: number;
  /** True if exactly the wanted Pods exist, have the current template, and are ready. */
  readonly isWhole: boolean;
  /** The Pods that batch work counts as failed. */
  readonly failures: number;
  readonly result?: 'Complete' | 'Failed' | undefined;
}

/** Statuses by the name of the workload. */
export type Statuses = Readonly<Record<string, OwnerStatus>>;

/** One step of a story, and what the owners have reported since it began. */
export interface Chapter {
  readonly story: Omit<Story, 'steps'>;
  readonly earlier: readonly Step[];
  readonly step: Step;
  readonly before: Statuses;
  readonly now: Statuses;
  /** The workloads that have had no ready Pod at some time during the step. */
  readonly emptied: ReadonlySet<string>;
  /** The Pods of `outside` that started during the step while the operator was being replaced. */
  readonly takenInOutage: number;
  /** The most units that the Job of `home` has on one open node now. */
  readonly spareUnits: number;
}

export const ABSENT: OwnerStatus = { ready: 0, isWhole: false, failures: 0 };

export const statusOf = (statuses: Statuses, name: string): OwnerStatus => statuses[name] ?? ABSENT;

/** Returns how many more units the Pods outside Mezzo have than before the step. */
export const gainOfOutsiders = ({ before, now }: Chapter): number =>
  Math.max(0, statusOf(now, 'outside').ready - statusOf(before, 'outside').ready);
