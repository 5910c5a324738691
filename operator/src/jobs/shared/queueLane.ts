import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { isOpen } from '../../scheduler/preemption/records.ts';
import { timeOf } from '../../tasks/podTimes.ts';

/** A job that has waited longer mostly needs only its pending report refreshed. */
const URGENT_FOR_MS = 60_000;

interface Lane {
  readonly name: string;
  applies(job: JobObject, nowMs: number): boolean;
}

/**
 * The lanes of a namespace in the work queue. A job is in the first that applies. Lanes take turns,
 * so a backlog of replacements neither delays a deployment nor starves.
 */
const LANES: readonly Lane[] = [
  { name: 'edited', applies: (job) => job.status?.observedGeneration !== job.metadata.generation },
  { name: 'preempting', applies: ({ status }) => status?.preemptions?.some(isOpen) === true },
  {
    name: 'starting',
    applies: ({ spec, status }, nowMs) =>
      spec.tier === 'production' &&
      !status?.counts?.running &&
      nowMs - (timeOf(status?.pending?.since) ?? nowMs) < URGENT_FOR_MS,
  },
  { name: 'production', applies: ({ spec }) => spec.tier === 'production' },
];

/** Returns a job's lane. `job` is undefined once it is deleted. */
export const queueLaneOf = (job: JobObject | undefined, nowMs: number): string =>
  (job && LANES.find((lane) => lane.applies(job, nowMs))?.name) ?? 'other';
