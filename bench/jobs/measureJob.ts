import type { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { restedRequests } from '../launch/operatorRequests.ts';
import type { JobFleet } from './jobFleet.ts';
import { measured, memoryOf, round } from './phase.ts';
import { measureRaw, prepareRaw } from './rawPods.ts';

/** The status of the job is written some time after the last Pod changed. */
export const MAX_RESTS = 8;

/** Makes the jobs, waits for all instances, deletes them and waits until nothing is left; then does the same with the Pods alone. */
export async function measureJob(fleet: JobFleet, all: OperatorCluster) {
  const { dir } = all.cluster;
  await prepareRaw(all);
  const { metricsUrl, process: child } = fleet.operator;
  const idle = memoryOf(child.pid);
  const start = await measured(fleet, dir, 'start');
  await restedRequests(metricsUrl, MAX_RESTS);
  const running = memoryOf(child.pid);
  const pods = await fleet.pods();
  const deletion = await measured(fleet, dir, 'delete');
  const after = memoryOf(child.pid);
  const raw = await measureRaw(fleet, all, pods);
  return {
    startSeconds: start.seconds,
    deletionSeconds: deletion.seconds,
    ratio: round(deletion.seconds / start.seconds),
    cpuRatio: round((deletion.cpu['total'] ?? 0) / (start.cpu['total'] ?? 0)),
    rawStartSeconds: raw.start.seconds,
    rawDeletionSeconds: raw.deletion.seconds,
    requests: { start: start.requests, deletion: deletion.requests },
    server: { start: start.server, deletion: deletion.server },
    cpu: {
      start: start.cpu,
      deletion: deletion.cpu,
      raw: raw.start.cpu,
      rawDeletion: raw.deletion.cpu,
    },
    rssMb: { idle: idle.rssMb, running: running.rssMb, peak: after.peakMb },
  };
}
