import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { isOpen } from '../../scheduler/records/preemptionRecords.ts';
import { timeOf } from '../../tasks/podTimes.ts';

/** How long a waiting job stays in the lane `starting`, so that jobs that never fit do not fill it. */
const URGENT_FOR_MS = 60_000;

interface Lane {
  readonly name: string;
  applies(job: JobObject, nowMs: number): boolean;
}

/**
 * The lanes of a namespace in the work queue. A job is in the first that applies. Lanes take turns,
 * so a new job does not wait for a whole backlog of replacements, and that backlog still advances.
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
