import { setTimeout as sleep } from 'node:timers/promises';
import { NAMESPACE_ROLE } from '../../common/model/guest.ts';
import { LABEL } from '../../common/model/labels.ts';
import type { KubeApi, KubeObject } from '../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import { ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../common/schema/quantity.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import { admitNamespace } from '../../local-cluster/up/gate.ts';
import {
  NAMESPACE,
  OperatorCluster,
  template,
} from '../../test/integration/operator/operatorCluster.ts';
import { report } from '../harness.ts';
import { median, round } from '../statistics.ts';
import { QUIET_NODES } from './quietNodes.ts';
import { startBundledOperator } from './taskLegs.ts';
import { until } from './until.ts';

const ARRIVALS = 20;
const NODE_COUNT = 2 * ARRIVALS;
const GUEST_NAMESPACE = 'guests';
/** The cluster is quiet again after this time. It is no multiple of the operator's timers. */
const REST_MS = 2_150;

/** Times production Pods that arrive one by one on full nodes, until their victims are evicted. */
export async function measurePreemption() {
  report(`preemption: starts a cluster with ${NODE_COUNT} nodes, and fills them`);
  const all = await OperatorCluster.start({ chart: true, fakeNodes: NODE_COUNT, ...QUIET_NODES });
  try {
    const cpu = await fill(all);
    const job = { role: 'web', tier: 'production', template: template(cpu) };
    const pod = (name: string) => ({
      metadata: { name, namespace: GUEST_NAMESPACE, labels: { [LABEL.tier]: 'production' } },
      spec: { containers: [{ name: 'app', image: 'app:1', resources: { requests: { cpu } } }] },
    });
    return {
      job: await timeArrivals(all.kube, (name) => all.make(SERVICE_JOBS, name, job)),
      managedPod: await timeArrivals(all.kube, (name) => all.kube.create(PODS, pod(name))),
    };
  } finally {
    await all.stop();
  }
}

/** Starts one preemptible task on each node. Returns its CPU request, of which two fit nowhere. */
async function fill(all: OperatorCluster): Promise<string> {
  const [node] = (await all.kube.list<Node>(NODES, {})).items;
  const { cpus = 0 } = parseResources({ cpus: node?.status?.allocatable?.['cpu'] ?? '0' });
  const cpu = `${Math.ceil(cpus * 0.6)}m`;
  for (const path of ['web', 'batch', GUEST_NAMESPACE]) await all.make(ROLES, path, { path });
  await all.cluster.kubectl(['create', 'namespace', GUEST_NAMESPACE]);
  await all.cluster.kubectl([
    'annotate',
    'ns',
    GUEST_NAMESPACE,
    `${NAMESPACE_ROLE}=${GUEST_NAMESPACE}`,
  ]);
  await startBundledOperator(all, ['--lease-seconds=60']);
  await admitNamespace(all.cluster, GUEST_NAMESPACE);
  const old = { role: 'batch', tier: 'preemptible', instances: NODE_COUNT };
  await all.make(SERVICE_JOBS, 'old', { ...old, template: template(cpu) });
  const running = { namespace: NAMESPACE, fieldSelector: 'status.phase=Running' };
  const count = async () => (await all.kube.list(PODS, running)).items.length;
  await until('preemption: running', NODE_COUNT, count);
  return cpu;
}

async function timeArrivals(kube: KubeApi, create: (name: string) => Promise<KubeObject>) {
  const times: number[] = [];
  while (times.length < ARRIVALS) {
    await sleep(REST_MS);
    times.push(await timeEviction(kube, () => create(`new-${times.length}`)));
  }
  return { medianMs: round(median(times), 0), maxMs: round(Math.max(...times), 0) };
}

/** Returns the time from the request until a watch shows that one more Pod is terminating. */
async function timeEviction(kube: KubeApi, create: () => Promise<unknown>): Promise<number> {
  const { items, resourceVersion } = await kube.list<Pod>(PODS, { namespace: NAMESPACE });
  const staying = new Set(items.flatMap(({ metadata: m }) => (m.deletionTimestamp ? [] : m.uid)));
  const stop = new AbortController();
  let evictedMs: number | undefined;
  const watching = kube.watch<Pod>(
    PODS,
    { namespace: NAMESPACE, resourceVersion, timeoutSeconds: 120 },
    (event) => {
      const { uid, deletionTimestamp } = event.kind === 'bookmark' ? {} : event.object.metadata;
      if (deletionTimestamp && staying.has(uid)) evictedMs ??= performance.now();
    },
    stop.signal,
  );
  try {
    const startMs = performance.now();
    await create();
    return (await waitFor('an eviction', async () => evictedMs, { timeoutMs: 60_000 })) - startMs;
  } finally {
    stop.abort();
    // The abort may reject the watch.
    await Promise.allSettled([watching]);
  }
}
