import { LABEL } from '../../../../common/model/labels.ts';
import { API_VERSION } from '../../../../common/schema/apiGroup.ts';
import type { JobObject, KubeObject } from '../../objects.ts';

type Labels = { readonly [name: string]: string };

/** The parts of a Pod template that are read. */
export interface Template {
  readonly metadata?: { readonly labels?: Labels };
  readonly spec?: {
    readonly containers?: readonly { readonly name: string; readonly image?: string }[];
  };
}

export interface DeploymentObject extends KubeObject {
  readonly spec: {
    readonly replicas?: number;
    readonly strategy?: {
      readonly type?: string;
      readonly rollingUpdate?: { readonly maxSurge?: number | string };
    };
    readonly template: Template;
  };
  /** Number of the Deployment's Pods, and how many of them use its latest template. */
  readonly status?: { readonly replicas?: number; readonly updatedReplicas?: number };
}

/**
 * The relevant fields of a Service, Pod, HorizontalPodAutoscaler or ScaledObject of KEDA in the
 * Deployment's namespace.
 */
export interface Neighbour extends KubeObject {
  readonly metadata: KubeObject['metadata'] & {
    readonly ownerReferences?: readonly {
      readonly kind: string;
      readonly name: string;
      readonly controller?: boolean;
    }[];
  };
  readonly spec: {
    readonly selector?: Labels;
    readonly scaleTargetRef?: { readonly kind?: string; readonly name: string };
    readonly triggers?: readonly { readonly metadata?: Labels }[];
  };
  readonly status?: { readonly phase?: string };
}

/** The state of the cluster while a Deployment is moved. */
export interface TakeOverState {
  readonly deployment: DeploymentObject;
  /** The new job; undefined until it has been created. */
  readonly job: JobObject | undefined;
  readonly neighbours: readonly Neighbour[];
}

/**
 * Returns the job's instance count, which is normally the Deployment's replica count. If the job is
 * already in use and has more instances, its own count is returned.
 */
export function instancesFor({ deployment, job, neighbours }: TakeOverState): number {
  const { replicas = 1 } = deployment.spec;
  return job !== undefined && hasCallers(job.metadata.name, neighbours)
    ? Math.max(replicas, job.spec.instances ?? 1)
    : replicas;
}

/** True when a Service or an autoscaler points to the job. */
export const hasCallers = (job: string, neighbours: readonly Neighbour[]): boolean =>
  neighbours.some(
    ({ spec: { selector, scaleTargetRef: target } }) =>
      selector?.[LABEL.job] === job || (target?.kind === 'ServiceJob' && target.name === job),
  );

/** The changes that redirect callers from the Deployment to the job. */
export interface Handover {
  readonly changes: readonly {
    readonly kind: string;
    readonly name: string;
    /** Merge patch for the object's spec. */
    readonly spec: object;
  }[];
  /**
   * Services that also select other Pods. These Services stay unchanged. They select the job's Pods
   * anyway, because those Pods have the same labels as the Deployment's.
   */
  readonly shared: readonly string[];
}

/**
 * Decides which Services and autoscalers to switch. `job` is the name of the ServiceJob that
 * replaces the Deployment.
 */
export function decideHandover(
  { metadata: { name }, spec }: DeploymentObject,
  job: string,
  neighbours: readonly Neighbour[],
): Handover {
  const labels = spec.template.metadata?.labels ?? {};
  const others = neighbours.filter(
    (neighbour) =>
      neighbour.kind === 'Pod' && !hasFinished(neighbour) && !belongsTo(neighbour, name, job),
  );
  const isShared = (service: Neighbour): boolean =>
    others.some(({ metadata }) => selects(service, metadata.labels ?? {}));
  const services = neighbours.filter(
    (neighbour) => neighbour.kind === 'Service' && selects(neighbour, labels),
  );
  const autoscalers = autoscalersOf(name, neighbours);
  const scaleTargetRef = { apiVersion: API_VERSION, kind: 'ServiceJob', name: job };
  return {
    changes: [
      ...services
        .filter((service) => !isShared(service))
        .map((service) => changeOf(service, { selector: selectorPatch(job, service) })),
      ...autoscalers.map((autoscaler) => changeOf(autoscaler, { scaleTargetRef })),
    ],
    shared: services.filter(isShared).map(({ metadata }) => metadata.name),
  };
}

/**
 * Returns the objects that scale a Deployment. KEDA rewrites its HorizontalPodAutoscaler from the
 * ScaledObject, so only the ScaledObject counts. Its target is a Deployment unless it names a kind.
 * Source: KEDA `controllers/keda/hpa.go`, `updateHPAIfNeeded`.
 */
export function autoscalersOf(
  deployment: string,
  neighbours: readonly Neighbour[],
): readonly Neighbour[] {
  const isListed = (owner: { readonly kind: string; readonly name: string }): boolean =>
    owner.kind === 'ScaledObject' &&
    neighbours.some(({ kind, metadata }) => kind === owner.kind && metadata.name === owner.name);
  return neighbours.filter(
    ({ metadata: { ownerReferences = [] }, spec: { scaleTargetRef: target } }) =>
      target?.name === deployment &&
      (target.kind || 'Deployment') === 'Deployment' &&
      !ownerReferences.some(isListed),
  );
}

const changeOf = ({ kind, metadata: { name } }: Neighbour, spec: object) => ({ kind, name, spec });

/** Returns a merge patch that replaces a Service's selector with the job's label. */
const selectorPatch = (job: string, { spec: { selector = {} } }: Neighbour): object => ({
  ...Object.fromEntries(Object.keys(selector).map((label) => [label, null])),
  [LABEL.job]: job,
});

/**
 * Whether a Service selects these labels. A Service without a selector manages its own endpoints
 * and selects nothing.
 */
function selects({ spec: { selector = {} } }: Neighbour, labels: Labels): boolean {
  const wanted = Object.entries(selector);
  return wanted.length > 0 && wanted.every(([label, value]) => labels[label] === value);
}

const hasFinished = ({ status }: Neighbour): boolean =>
  status?.phase === 'Succeeded' || status?.phase === 'Failed';

/**
 * Whether a Pod belongs to the job or to the Deployment. A ReplicaSet's name is its Deployment's
 * name plus a hash.
 */
const belongsTo = ({ metadata }: Neighbour, deployment: string, job: string): boolean =>
  metadata.labels?.[LABEL.job] === job ||
  (metadata.ownerReferences ?? []).some(
    ({ kind, name }) => kind === 'ReplicaSet' && name.replace(/-[^-]*$/, '') === deployment,
  );
