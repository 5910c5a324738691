import { setTimeout as sleep } from 'node:timers/promises';
import type { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { report } from '../harness.ts';
import { cpuMsOf, nonOperatorShare } from '../launch/cpuClock.ts';
import { readRequests, requestsPerTask, writesIn } from '../launch/operatorRequests.ts';
import { round } from '../statistics.ts';
import type { JobFleet } from './jobFleet.ts';
import { measured, memoryOf, type Phase } from './phase.ts';
import { measureRaw, prepareRaw } from './rawPods.ts';

/** A start or an update is over when the last instance has been ready for this long. */
const WATCH_MS = 10_000;

/**
 * Starts the jobs, replaces their Pods, restarts the operator and deletes the jobs. Then creates
 * and deletes the same Pods directly, for comparison.
 */
export async function measureFleet(fleet: JobFleet, all: OperatorCluster) {
  const { dir } = all.cluster;
  await prepareRaw(all);
  const start = await measured(fleet, dir, 'start');
  await sleep(WATCH_MS);
  await fleet.untilIdle();
  const beforeUpdate = await readRequests(fleet.operator.metricsUrl);
  const update = await measured(fleet, dir, 'update');
  const { peakMb } = memoryOf(fleet.operator.process.pid);
  await sleep(WATCH_MS);
  await fleet.untilIdle();
  // The last statuses and events of an update follow the start of its last Pod.
  const afterUpdate = await readRequests(fleet.operator.metricsUrl);
  const restart = await restarted(fleet);
  const pods = await fleet.pods();
  const deletion = await measured(fleet, dir, 'delete');
  const raw = await measureRaw(fleet, all, pods);
  const ratios = (secondsOf: (phase: Phase) => number) => ({
    ratioRaw: round(raw.start.seconds / secondsOf(start)),
    ratioUpdate: round(secondsOf(update) / (raw.start.seconds + raw.deletion.seconds)),
    ratioDeletion: round(secondsOf(deletion) / raw.deletion.seconds),
  });
  return {
    instancesPerSecond: round(fleet.instances / start.seconds),
    rawPerSecond: round(fleet.instances / raw.start.seconds),
    ...ratios(({ seconds }) => seconds),
    limits: ratios(({ seconds, cpu }) => seconds * nonOperatorShare(cpu)),
    updateWrites: round((writesIn(afterUpdate) - writesIn(beforeUpdate)) / fleet.instances),
    updateCoresMedian: update.operatorCores,
    rssMb: peakMb,
    restartReadySeconds: restart.seconds,
    deleteSeconds: deletion.seconds,
    rawDeleteSeconds: raw.deletion.seconds,
    startSeconds: start.seconds,
    updateSeconds: update.seconds,
    restartCpuSeconds: restart.cpuSeconds,
    cpu: {
      start: start.cpu,
      update: update.cpu,
      deletion: deletion.cpu,
      raw: raw.start.cpu,
      rawDeletion: raw.deletion.cpu,
    },
    requests: {
      start: start.requests,
      update: requestsPerTask(beforeUpdate, afterUpdate, fleet.instances),
      deletion: deletion.requests,
    },
    server: { start: start.server, update: update.server, deletion: deletion.server },
  };
}

/** Restarts the operator and measures the restart. Throws if the new operator writes to any Pod. */
async function restarted(fleet: JobFleet) {
  const readyMs = await fleet.restart();
  report(`restart: ready after ${round(readyMs / 1_000)} s`);
  const { pid } = fleet.operator.process;
  const cpuMs = cpuMsOf(pid) ?? 0;
  await fleet.untilIdle();
  const requests = await readRequests(fleet.operator.metricsUrl);
  const writes = [...requests.keys()].filter((name) =>
    /^(?:create|update|patch|delete) pods/.test(name),
  );
  if (writes.length > 0) throw new Error(`the restart touched Pods: ${writes.join(', ')}`);
  return { seconds: round(readyMs / 1_000), cpuSeconds: round(cpuMs / 1_000) };
}
