import { BATCH_JOBS, PODS } from '../../common/schema/kubeKinds.ts';
import { startTestCluster, type TestClusterOptions } from '../../local-cluster/testCluster.ts';
import { startScheduler } from '../launch/startScheduler.ts';
import { startKueueManager } from './kueueManager.ts';
import { COHORT_CPUS, QUEUE_CPUS, type Queue, SIZES, type Workload } from './recipe.ts';
import { POD, type System } from './system.ts';

const GROUP = 'kueue.x-k8s.io';
const NAME_LABEL = 'workload';
const FLAVOR = 'default';

/** The ways to submit a workload. Each object already has what Kueue's webhook would add. */
const INTEGRATIONS = {
  pod: { framework: 'pod', ref: PODS, build: gatedPod, replacesPods: false },
  job: { framework: 'batch/job', ref: BATCH_JOBS, build: suspendedJob, replacesPods: true },
} as const;

export async function startKueue(
  options: TestClusterOptions,
  integration: keyof typeof INTEGRATIONS,
): Promise<System> {
  const { framework, ref, build, replacesPods } = INTEGRATIONS[integration];
  const cluster = await startTestCluster(options);
  return {
    name: 'Kueue',
    cluster,
    label: NAME_LABEL,
    replacesPods,
    async install(setting) {
      setting.supervise(await startKueueManager(cluster, setting.kube, framework));
      const items = [
        { kind: 'ResourceFlavor', metadata: { name: FLAVOR } },
        ...SIZES.map(({ size: name, priority: value }) => ({
          kind: 'WorkloadPriorityClass',
          metadata: { name },
          value,
        })),
        ...setting.queues.flatMap(queueObjects),
      ].map((item) => ({ apiVersion: `${GROUP}/v1beta2`, ...item }));
      await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
      setting.supervise(await startScheduler(cluster));
    },
    submit: (kube, workload, serial) => kube.create(ref, build(workload, serial)),
    stop: () => cluster.stop(),
  };
}

function queueObjects({ cohort, queue: name }: Queue): readonly object[] {
  const cpu = { name: 'cpu', nominalQuota: QUEUE_CPUS, borrowingLimit: COHORT_CPUS - QUEUE_CPUS };
  const spec = {
    cohortName: cohort,
    namespaceSelector: {},
    preemption: { reclaimWithinCohort: 'Any', withinClusterQueue: 'LowerPriority' },
    resourceGroups: [{ coveredResources: ['cpu'], flavors: [{ name: FLAVOR, resources: [cpu] }] }],
  };
  return [
    { kind: 'ClusterQueue', metadata: { name }, spec },
    { kind: 'LocalQueue', metadata: { name, namespace: name }, spec: { clusterQueue: name } },
  ];
}

const queueLabels = ({ queue, size }: Workload) => ({
  [`${GROUP}/queue-name`]: queue,
  [`${GROUP}/priority-class`]: size,
});

function templateOf({ name, cpus, runMs }: Workload) {
  const resources = { requests: { cpu: String(cpus), memory: POD.memory } };
  return {
    metadata: {
      labels: { [NAME_LABEL]: name },
      annotations: { 'mezzo.dev/fake-run': `${runMs}ms` },
    },
    spec: {
      containers: [{ name: 'main', image: POD.image, resources }],
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: POD.graceSeconds,
    },
  };
}

function gatedPod(workload: Workload, serial: number) {
  const { metadata, spec } = templateOf(workload);
  return {
    metadata: {
      ...metadata,
      name: `${workload.name}-${serial}`,
      namespace: workload.queue,
      labels: { ...metadata.labels, ...queueLabels(workload), [`${GROUP}/managed`]: 'true' },
      finalizers: [`${GROUP}/managed`],
    },
    spec: { ...spec, schedulingGates: [{ name: `${GROUP}/admission` }] },
  };
}

function suspendedJob(workload: Workload) {
  return {
    metadata: { name: workload.name, namespace: workload.queue, labels: queueLabels(workload) },
    spec: { suspend: true, template: templateOf(workload) },
  };
}
