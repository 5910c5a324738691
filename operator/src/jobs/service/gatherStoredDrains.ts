import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { jobKeyOf } from '../../../../common/model/job.ts';
import type { World } from '../../runtime/world.ts';

/** Yields the key of each job that has a `status.drained`, with those instances. */
export function* gatherStoredDrains({ serviceJobs }: Pick<World, 'serviceJobs'>) {
  for (const { metadata, status } of serviceJobs.list()) {
    const jobKey = jobKeyOf('ServiceJob', metadata.namespace ?? '', metadata.name);
    if (status?.drained !== undefined) yield [jobKey, decodeIndexRanges(status.drained)] as const;
  }
}
