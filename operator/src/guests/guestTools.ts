import type { SchedulerTools } from '../scheduler/schedulerTools.ts';

/** What every controller of guests gets from the manager. */
export type GuestTools = Omit<SchedulerTools, 'workloads' | 'metrics'>;

/** The tools of code that only reads. */
export type ReadTools = Pick<GuestTools, 'world' | 'kube' | 'clock'>;
