import { ADMISSION_GATE, NAMESPACE_ADMIT, NAMESPACE_ROLE } from '../../../common/model/guest.ts';
import { isKubeError, type KubeObject, type ResourceRef } from '../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, NAMESPACES, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import { API_VERSION, POOLS, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { PATIENCE_MS } from '../../../operator/src/guests/unplaced/decideGuestsToAdmit.ts';
import { GarbageCollector } from '../../support/fakeApi/garbageCollector.ts';
import { Cluster, isRunning, teamOf } from '../loads/cluster.ts';
import type { StepCounter } from '../stepCounter.ts';
import { HOSTNAME, LARGE_PARTS, type Large, type PartName, TENANT } from './largeParts.ts';
import type { PartRun } from './measureParts.ts';

const AGENTS = 3;
const PHASE_MS = 3_000;
const GATED = { schedulingGates: [{ name: ADMISSION_GATE }] };

/** The metadata of each namespace. The tenant has all but the last. */
const NAMESPACE_METADATA = {
  managed: { labels: { [NAMESPACE_ADMIT]: 'true' }, annotations: { [NAMESPACE_ROLE]: teamOf(0) } },
  counted: { annotations: { [NAMESPACE_ROLE]: teamOf(0) } },
  plain: { annotations: {} },
  other: { labels: { [NAMESPACE_ADMIT]: 'true' }, annotations: { [NAMESPACE_ROLE]: teamOf(1) } },
};
const OF_TENANT = ['managed', 'counted', 'plain'] as const;

/** The ways in which a tenant's Pod reaches the operator. */
const TENANT_PODS = [
  { namespace: 'managed', name: 'gated', spec: GATED },
  { namespace: 'managed', name: 'bound', spec: { nodeName: 'node-0' } },
  { namespace: 'counted', name: 'bound', spec: { nodeName: 'node-0' } },
  { namespace: 'counted', name: 'pending', spec: { schedulingGates: [{ name: 'a.b/wait' }] } },
  { namespace: 'plain', name: 'bound', spec: { nodeName: 'node-1' } },
];

/** A tenant creates Pods and a job with one large part, and deletes them. Another team works beside it. */
export async function runPart(
  name: PartName,
  size: number,
  counter: StepCounter,
): Promise<PartRun> {
  const copyOf = (copy: number): Large => LARGE_PARTS[name](size, copy);
  const large = copyOf(0);
  const cluster = await startCluster();
  const { api, clock } = cluster;
  const startOther = (podName: string) => {
    const { metadata, spec } = templateOf({ labels: { app: 'other' }, spec: GATED });
    api.create(PODS, {
      metadata: { ...metadata, namespace: 'other', name: podName },
      spec,
    } as KubeObject);
    return clock.advance(PHASE_MS);
  };
  const annotate = (annotations: object) => {
    for (const namespace of OF_TENANT)
      api.patch(NAMESPACES, { name: namespace }, 'merge', { metadata: { annotations } });
  };
  await startOther('before');

  await counter.take();
  annotate(large.namespaceAnnotations ?? {});
  const stored = objectsOf(copyOf).filter(([ref, object]) => isStored(cluster, ref, object));
  // By then, a Pod that suits no node has been admitted without one.
  await clock.advance(PATIENCE_MS.noNode + PHASE_MS);
  await startOther('beside');
  const beside = othersRunning(cluster);
  annotate(
    Object.fromEntries(Object.keys(large.namespaceAnnotations ?? {}).map((key) => [key, null])),
  );
  for (const [ref, { metadata }] of stored) if (api.peek(ref, metadata)) api.delete(ref, metadata);
  await clock.advance(2 * PHASE_MS);
  const during = await counter.take();

  await startOther('after');
  const after = await counter.take();
  return { during, after, othersRunning: { beside, after: othersRunning(cluster) } };
}

const othersRunning = (cluster: Cluster): number =>
  cluster.pods().filter((pod) => pod.metadata.namespace === 'other' && isRunning(pod)).length;

/** The cluster has pools, because they read a Pod's placement rules too. */
async function startCluster(): Promise<Cluster> {
  const cluster = new Cluster({ cpusPerAgent: 8, teams: 2, agents: AGENTS });
  const { api, clock } = cluster;
  void new GarbageCollector(api, clock, () => 200);
  for (let index = 0; index < AGENTS; index += 1) {
    const name = `node-${index}`;
    const labels = { [HOSTNAME]: name, model: `model-${index % 2}` };
    api.patch(NODES, { name }, 'merge', { metadata: { labels } });
  }
  cluster.make(POOLS, 'models', { byLabel: 'model' });
  for (const [name, metadata] of Object.entries(NAMESPACE_METADATA))
    api.create(NAMESPACES, { metadata: { name, ...metadata } });
  await cluster.startOperator();
  return cluster;
}

function templateOf({ labels, annotations, container, spec }: Large) {
  const main = { name: 'main', image: 'app:1', resources: { limits: { cpu: '1' } }, ...container };
  return {
    metadata: { labels: { ...TENANT, ...labels }, annotations: { ...annotations } },
    spec: { containers: [main], ...spec },
  };
}

function objectsOf(
  copyOf: (copy: number) => Large,
): readonly (readonly [ResourceRef, KubeObject])[] {
  const large = copyOf(0);
  const podTemplate = templateOf(large);
  const pods = TENANT_PODS.map(({ spec, ...key }, at) => {
    const template = templateOf(copyOf(at + 1));
    return { metadata: { ...template.metadata, ...key }, spec: { ...template.spec, ...spec } };
  });
  const job = {
    apiVersion: API_VERSION,
    kind: SERVICE_JOBS.kind,
    metadata: { namespace: 'counted', name: 'job' },
    spec: { role: teamOf(0), instances: 2, podTemplate },
  };
  const budgets = (large.budget === undefined ? [] : OF_TENANT).map((namespace) => ({
    metadata: { namespace, name: 'budget' },
    spec: { maxUnavailable: 1, selector: large.budget },
  }));
  return [
    ...budgets.map((budget) => [DISRUPTION_BUDGETS, budget] as const),
    ...pods.map((pod) => [PODS, pod] as const),
    [SERVICE_JOBS, job],
  ];
}

/** The CRD bounds some lists of a job. Every other object must be accepted. */
function isStored({ api }: Cluster, ref: ResourceRef, object: KubeObject): boolean {
  try {
    api.create(ref, object);
    return true;
  } catch (error) {
    if (ref === SERVICE_JOBS && isKubeError(error, 'invalid')) return false;
    throw error;
  }
}
