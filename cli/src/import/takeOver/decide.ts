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
  /** Its Pods, and how many of them have its newest template. */
  readonly status?: { readonly replicas?: number; readonly updatedReplicas?: number };
}

/** A Service, Pod or HorizontalPodAutoscaler beside a Deployment, as far as it is read. */
export interface Neighbour extends KubeObject {
  readonly metadata: KubeObject['metadata'] & {
    readonly ownerReferences?: readonly { readonly kind: string; readonly name: string }[];
  };
  readonly spec: {
    readonly selector?: Labels;
    readonly scaleTargetRef?: { readonly kind: string; readonly name: string };
  };
  readonly status?: { readonly phase?: string };
}

/** The state of the cluster while a Deployment is moved. */
export interface Seen {
  readonly deployment: DeploymentObject;
  /** Undefined until it is started. */
  readonly job: JobObject | undefined;
  readonly neighbours: readonly Neighbour[];
}

/** As many as the Deployment has. A job that callers use already may have been scaled up since, and is not scaled down. */
export function instancesFor({ deployment, job, neighbours }: Seen): number {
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

/** The changes that point callers to the job instead of its Deployment. */
export interface Handover {
  readonly changes: readonly {
    readonly kind: string;
    readonly name: string;
    /** Merged into the object. */
    readonly spec: object;
  }[];
  /** Services that select other Pods as well. They stay unchanged, since the Pods of the job have the same labels. */
  readonly shared: readonly string[];
}

/** `job`: name of the ServiceJob with the Pod template of the Deployment. */
export function decideHandover(
  { metadata: { name }, spec }: DeploymentObject,
  job: string,
  neighbours: readonly Neighbour[],
): Handover {
  const labels = spec.template.metadata?.labels ?? {};
  const others = neighbours.filter(
    (one) => one.kind === 'Pod' && !isOver(one) && !isOf(one, name, job),
  );
  const isShared = (service: Neighbour): boolean =>
    others.some(({ metadata }) => selects(service, metadata.labels ?? {}));
  const services = neighbours.filter((one) => one.kind === 'Service' && selects(one, labels));
  const autoscalers = neighbours.filter(
    ({ spec: { scaleTargetRef: target } }) => target?.kind === 'Deployment' && target.name === name,
  );
  const scaleTargetRef = { apiVersion: API_VERSION, kind: 'ServiceJob', name: job };
  return {
    changes: [
      ...services
        .filter((one) => !isShared(one))
        .map((one) => changeOf(one, { selector: podsOf(job, one) })),
      ...autoscalers.map((one) => changeOf(one, { scaleTargetRef })),
    ],
    shared: services.filter(isShared).map(({ metadata }) => metadata.name),
  };
}

const changeOf = ({ kind, metadata: { name } }: Neighbour, spec: object) => ({ kind, name, spec });

/** The selector of a Service, changed to the Pods of the job. */
const podsOf = (job: string, { spec: { selector = {} } }: Neighbour): object => ({
  ...Object.fromEntries(Object.keys(selector).map((label) => [label, null])),
  [LABEL.job]: job,
});

/** A Service without a selector has endpoints of its own. */
function selects({ spec: { selector = {} } }: Neighbour, labels: Labels): boolean {
  const wanted = Object.entries(selector);
  return wanted.length > 0 && wanted.every(([label, value]) => labels[label] === value);
}

const isOver = ({ status }: Neighbour): boolean =>
  status?.phase === 'Succeeded' || status?.phase === 'Failed';

/** A Deployment's ReplicaSets have its name and a hash. */
const isOf = ({ metadata }: Neighbour, deployment: string, job: string): boolean =>
  metadata.labels?.[LABEL.job] === job ||
  (metadata.ownerReferences ?? []).some(
    ({ kind, name }) => kind === 'ReplicaSet' && name.replace(/-[^-]*$/, '') === deployment,
  );
