import { IndexRanges } from '../../../../common/model/indexRanges.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { CommonPlan } from '../shared/decideCommon.ts';
import type { JobFacts, JobStatus, SteadyJob } from '../shared/types.ts';

/**
 * An AdhocJob is steady while a task runs, its start is recorded, no instance is being stopped or
 * held back, and no rule ties its instances together. Returns undefined for any other job.
 */
export function decideSteadyRun(
  { spec, status, tasks }: JobFacts<AdhocJobObject['spec'], JobStatus>,
  next: JobStatus,
  { live, slots, demand }: CommonPlan,
): SteadyJob | undefined {
  const isTied = (spec.gang ?? status.waitingSince ?? next.result) !== undefined;
  const isTroubled = slots.kill.length > 0 || demand.length < slots.pending.length;
  if (isTied || isTroubled || status.startedAt === undefined) return undefined;
  // The end of the sample decides the whole job, and the newest task is likely to end last.
  const [sample] = live
    .filter(({ state }) => state.state === 'RUNNING')
    .sort((left, right) => right.createdAtMs - left.createdAtMs || right.instance - left.instance);
  if (sample === undefined) return undefined;
  const ended = new IndexRanges(status.finished ?? '', status.failed ?? '');
  const retried = tasks.filter(
    ({ instance, failures, state }) =>
      (failures > 0 || state.state === 'FAILED') && !ended.has(instance),
  );
  return {
    instances: [...new Set([...tasks, ...slots.pending].map(({ instance }) => instance))],
    sample,
    failed: [
      ...(next.recentFailures ?? []).map(({ pod }) => pod),
      ...retried.map(({ pod }) => pod.metadata.name),
    ],
    ended,
  };
}
