/** Source: KubeRay, `controllers/ray/rayjob_controller.go`, `common/pod.go` and `utils/util.go`. */
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Container } from '../../../../common/schema/kubeObjects.ts';
import { customKind, type GangKind, type OwnedPart, type Template } from './gangKind.ts';

interface WorkerGroup {
  readonly groupName: string;
  readonly replicas?: number;
  readonly minReplicas?: number;
  readonly maxReplicas?: number;
  readonly numOfHosts?: number;
  readonly suspend?: boolean;
  readonly template?: Template;
}

export interface RayJob extends KubeObject {
  readonly spec?: {
    readonly backoffLimit?: number;
    readonly submissionMode?: string;
    readonly submitterPodTemplate?: Template;
  };
  readonly status?: {
    readonly rayClusterName?: string;
    readonly dashboardURL?: string;
    readonly jobDeploymentStatus?: string;
  };
}

export interface RayCluster extends KubeObject {
  readonly spec?: {
    readonly suspend?: boolean;
    readonly enableInTreeAutoscaling?: boolean;
    readonly autoscalerOptions?: Pick<Container, 'resources'>;
    readonly headGroupSpec?: { readonly template?: Template };
    readonly workerGroupSpecs?: readonly WorkerGroup[];
  };
  /** The RayJob that owns the cluster. The reader adds it. */
  readonly job?: RayJob;
}

export const RAY_JOBS = customKind('ray.io', 'v1', 'RayJob');

const AUTOSCALER = { requests: { cpu: '500m', memory: '512Mi' } };
const SUBMITTER = { requests: { cpu: '500m', memory: '200Mi' } };

function headOf({ spec = {} }: RayCluster): OwnedPart {
  const { template } = spec.headGroupSpec ?? {};
  if (!spec.enableInTreeAutoscaling || !template?.spec) return { name: 'head', count: 1, template };
  const resources = spec.autoscalerOptions?.resources ?? AUTOSCALER;
  const containers = [...template.spec.containers, { name: 'autoscaler', image: '', resources }];
  return {
    name: 'head',
    count: 1,
    template: { ...template, spec: { ...template.spec, containers } },
  };
}

function workersOf({ spec, job }: RayCluster, group: WorkerGroup): OwnedPart {
  const { replicas = 0, minReplicas = 0, maxReplicas = Infinity, numOfHosts = 1 } = group;
  const wanted = group.suspend ? 0 : Math.min(Math.max(replicas, minReplicas), maxReplicas);
  // The CRD defaults minReplicas to 0, so without autoscaling that value states no intent.
  const isElastic = spec?.enableInTreeAutoscaling === true || minReplicas > 0;
  // KubeRay submits a job only after all requested workers are ready, and then sets this URL.
  const awaitsAll = job !== undefined && !job.status?.dashboardURL;
  return {
    name: `${group.groupName} worker`,
    template: group.template,
    count: wanted * numOfHosts,
    minCount: (isElastic && !awaitsAll ? minReplicas : wanted) * numOfHosts,
  };
}

/** Without room for their submitters, clusters could fill a quota and never get any work. */
function submitterOf({ job }: RayCluster): readonly OwnedPart[] {
  if (job === undefined || (job.spec?.submissionMode ?? 'K8sJobMode') !== 'K8sJobMode') return [];
  const containers = [{ name: 'submitter', image: '', resources: SUBMITTER }];
  const template = job.spec?.submitterPodTemplate ?? {
    spec: { containers, restartPolicy: 'Never' },
  };
  const hasEnded = ['Complete', 'Failed'].includes(job.status?.jobDeploymentStatus ?? '');
  return [{ name: 'submitter', count: hasEnded ? 0 : 1, template, startsLater: true }];
}

export const RAY_CLUSTER: GangKind<RayCluster> = {
  ref: customKind('ray.io', 'v1', 'RayCluster'),
  isStopped: ({ spec }) => spec?.suspend === true,
  hasNoRetries: ({ job }) => job !== undefined && !job.spec?.backoffLimit,
  inService({ labels = {} }) {
    // Every Pod of a RayService has this label from its creation. Only its value changes.
    const serve = labels['ray.io/serve'];
    if (serve === undefined) return undefined;
    return { takesRequests: serve === 'true', isHead: labels['ray.io/node-type'] === 'head' };
  },
  gangOf(cluster, { labels = {}, ownerReferences }) {
    const isSubmitter = ownerReferences?.some(({ kind }) => kind === 'Job');
    const type = isSubmitter ? 'submitter' : labels['ray.io/node-type'];
    const workers = cluster.spec?.workerGroupSpecs?.map((group) => workersOf(cluster, group)) ?? [];
    return {
      part: type === 'worker' ? `${labels['ray.io/group']} worker` : type,
      parts: [headOf(cluster), ...workers, ...submitterOf(cluster)],
    };
  },
};
