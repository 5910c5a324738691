import { setTimeout as sleep } from 'node:timers/promises';
import { LABEL } from '../../common/model/labels.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { createAll } from '../../local-cluster/apiProbe.ts';
import { tryEach } from '../../operator/src/runtime/tryEach.ts';
import { CONCURRENT_CREATIONS } from '../../operator/src/tasks/launcher.ts';
import { MAX_DELETE_BATCH } from '../../operator/src/tasks/stopOrphans.ts';
import type { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { report } from '../harness.ts';
import {
  copyOf,
  countOf,
  firstPending,
  type PodObject,
  podPath,
  withOtherKeys,
} from '../launch/benchPods.ts';
import { cpuPerTask, readCpu } from '../launch/cpuClock.ts';
import { REST_MS } from '../launch/operatorRequests.ts';
import { until, untilNone } from '../launch/until.ts';
import { round } from '../statistics.ts';
import type { JobFleet } from './jobFleet.ts';
import { type Phase } from './phase.ts';

export const RAW = 'raw';

type RawPhase = Pick<Phase, 'seconds' | 'cpu'>;

/**
 * Creates the namespace for raw Pods. Call it well before `measureRaw`, because Pods need the
 * namespace's service account.
 */
export async function prepareRaw(all: OperatorCluster): Promise<void> {
  await all.cluster.kubectl(['create', 'namespace', RAW]);
}

/**
 * Measures how long the cluster takes to start the same Pods. The Pods have no owner or
 * finalizer. Uses the same request concurrency as the operator, which must have been stopped.
 */
export async function measureRawStart(
  { asking }: JobFleet,
  all: OperatorCluster,
  pods: readonly PodObject[],
): Promise<RawPhase> {
  await all.cluster.compactEtcd();
  const copies = pods.map(({ metadata, spec }) =>
    copyOf(withOtherKeys({ metadata: { ...metadata, finalizers: [] }, spec }), RAW, true),
  );
  return await timed(all, { what: 'start', count: pods.length }, async () => {
    await createAll(asking.access, podPath(RAW), copies, CONCURRENT_CREATIONS);
    await untilNone('raw Pods', () => firstPending(asking, RAW));
  });
}

/** Stops the operator, and measures the start and the deletion of bare copies of the Pods. */
export async function measureRaw(
  fleet: JobFleet,
  all: OperatorCluster,
  pods: readonly PodObject[],
): Promise<{ readonly start: RawPhase; readonly deletion: RawPhase }> {
  await fleet.operator.process.stop();
  const start = await measureRawStart(fleet, all, pods);
  const count = pods.length;
  const deletion = await timed(all, { what: 'deletion', count }, async () => {
    const remove = (labelSelector: string): Promise<void> =>
      all.kube.deleteAll(PODS, { namespace: RAW, labelSelector, resourceVersion: '0' });
    await tryEach(withOtherKeys(selectorsOf(pods)), remove, CONCURRENT_CREATIONS);
    await until('raw deleted', count, async () => count - (await countOf(fleet.asking, RAW)));
  });
  return { start, deletion };
}

async function timed(
  { cluster }: OperatorCluster,
  { what, count }: { readonly what: string; readonly count: number },
  work: () => Promise<void>,
): Promise<RawPhase> {
  await sleep(REST_MS);
  const cpu = readCpu(cluster.dir);
  const startedMs = performance.now();
  await work();
  const seconds = round((performance.now() - startedMs) / 1_000);
  const phase = { seconds, cpu: cpuPerTask(cpu, readCpu(cluster.dir), count) };
  report(`raw ${what} of the same Pods: ${JSON.stringify(phase)}`);
  return phase;
}

/**
 * Returns label selectors that together cover all Pods. Each selector matches up to
 * `MAX_DELETE_BATCH` Pods from a single job.
 */
function selectorsOf(pods: readonly PodObject[]): readonly string[] {
  const labelOf = ({ metadata }: PodObject, name: string): string =>
    (metadata['labels'] as { readonly [name: string]: string })[name] ?? '';
  const lots = Map.groupBy(pods, (pod) => {
    const lot = Math.floor(Number(labelOf(pod, LABEL.instance)) / MAX_DELETE_BATCH);
    return `${labelOf(pod, LABEL.jobUid)} ${lot}`;
  });
  return Array.from(lots, ([key, lot]) => {
    const instances = lot.map((pod) => labelOf(pod, LABEL.instance)).join(',');
    return `${LABEL.jobUid}=${key.split(' ')[0]},${LABEL.instance} in (${instances})`;
  });
}
