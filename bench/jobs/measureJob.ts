import type { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { round } from '../statistics.ts';
import type { JobFleet } from './jobFleet.ts';
import { measured, memoryOf } from './phase.ts';
import { measureRaw, prepareRaw } from './rawPods.ts';

/**
 * Creates the jobs, waits for all instances, deletes the jobs and waits until their Pods are gone.
 * Then repeats this with plain Pods for comparison.
 */
export async function measureJob(fleet: JobFleet, all: OperatorCluster) {
  const { dir } = all.cluster;
  await prepareRaw(all);
  const { process: child } = fleet.operator;
  const idle = memoryOf(child.pid);
  const start = await measured(fleet, dir, 'start');
  await fleet.untilIdle();
  const running = memoryOf(child.pid);
  const pods = await fleet.pods();
  const deletion = await measured(fleet, dir, 'delete');
  const after = memoryOf(child.pid);
  const raw = await measureRaw(fleet, all, pods);
  return {
    startSeconds: start.seconds,
    deletionSeconds: deletion.seconds,
    ratioRaw: round(raw.start.seconds / start.seconds),
    ratioDeletion: round(deletion.seconds / raw.deletion.seconds),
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
