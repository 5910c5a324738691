import type { JobKind } from '../../../../common/model/job.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import { hasInstanceClaims } from '../../../../common/schema/instanceClaims.ts';
import type { Service } from '../../../../common/schema/kubeObjects.ts';
import {
  API_VERSION,
  type JobObject,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { instancesServiceOf } from '../../tasks/discovery.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { RevisionSpec } from '../../workloads/revisionSpec.ts';
import { recordAnnotation, recordOf } from './appliedRecord.ts';
import { willHaveNodePorts } from './decideServicePatch.ts';
import { mappedPorts, type TargetHistory, withTargets } from './mappedPorts.ts';
import {
  type OfferedPort,
  portsOfPod,
  portsOfTemplate,
  selectPorts,
  servicePorts,
} from './servicePorts.ts';

/** The fields of an AdhocJob's `spec.discovery` are a subset of these. */
export type Discovery = NonNullable<ServiceJobObject['spec']['discovery']>;

/** The instances behind the Services of a job. */
export interface Backends {
  readonly live: readonly TaskView[];
  /** Template whose ports are used while the job has no task. */
  readonly template: RevisionSpec;
}

/** The ports of each running revision. */
export type RevisionPorts = readonly (readonly OfferedPort[])[];

/** The Services that a job should have. */
export interface WantedServices {
  readonly services: readonly Service[];
  /** Container ports that `spec.discovery` names and that the instances or the template lack. */
  readonly missing: readonly string[];
}

/**
 * The ports of each running revision, oldest first; with mapped ports, the revisions with more
 * ready instances come first. The ports are read from Pods, which still exist after a revision is
 * deleted or the operator restarts.
 */
export function portsInUse({ spec }: JobObject, { live, template }: Backends): RevisionPorts {
  if (live.length === 0) return [portsOfTemplate(podTemplateOf(template).spec)];
  const { ports: mappings }: Discovery = spec.discovery ?? {};
  const byAge = live.toSorted(
    (left, right) => left.createdAtMs - right.createdAtMs || left.instance - right.instance,
  );
  const revisions = [...Map.groupBy(byAge, (task) => task.templateHash).values()];
  if (mappings !== undefined) revisions.sort((left, right) => serving(right) - serving(left));
  return revisions.flatMap((tasks) => tasks.slice(-1).map(({ pod }) => portsOfPod(pod)));
}

const serving = (tasks: readonly TaskView[]): number =>
  tasks.filter((task) => task.readySinceMs !== undefined && !task.deleting).length;

/** The names of the Services of a job. An AdhocJob has only the Service of its instances. */
export const serviceNamesOf = (kind: JobKind, job: string): readonly string[] =>
  kind === 'ServiceJob' ? [job, instancesServiceOf(job)] : [instancesServiceOf(job)];

/**
 * The Services of a job: one address for all ready instances, and a DNS name for each instance.
 * Kubernetes updates their endpoints. An instance leaves them before it gets SIGTERM
 * (`DRAIN_SECONDS`).
 * `current`: the first of the job's Services that exists now.
 */
export function servicesOf(
  kind: JobKind,
  job: JobObject,
  revisions: RevisionPorts,
  current: Service | undefined,
): WantedServices {
  const { metadata, spec } = job;
  const discovery: Discovery = spec.discovery ?? {};
  const { port: only, type, annotations = {} } = discovery;
  const mappings = willHaveNodePorts(type, current)
    ? discovery.ports
    : discovery.ports?.map(({ nodePort: _ignored, ...mapping }) => mapping);
  const requested = portsOfTemplate(podTemplateOf(spec).spec);
  const known = [...requested.filter(({ name }) => name === only), ...(current?.spec.ports ?? [])];
  const direct = servicePorts(revisions.map((offered) => selectPorts(offered, only, known)));
  const publishNotReadyAddresses =
    discovery.publishNotReadyAddresses ?? publishesByDefault(kind, job);
  const instances = serviceOf(kind, job, {
    name: instancesServiceOf(metadata.name),
    ports: direct,
    isHeadless: true,
    fields: publishNotReadyAddresses === undefined ? {} : { publishNotReadyAddresses },
  });
  if (kind === 'AdhocJob') return { services: [instances], missing: [] };
  const history = withTargets(mappings ?? [], recordOf(current).targets ?? {});
  const { ports, missing } =
    mappings === undefined
      ? { ports: direct, missing: only !== undefined && direct.length === 0 ? [only] : [] }
      : mappedPorts(mappings, { revisions, requested, history });
  // Without ports a cluster IP is useless, but the DNS names still resolve to the instances.
  const isHeadless = ports.length === 0;
  const fields = type === undefined || isHeadless ? {} : { type };
  const parts = { name: metadata.name, ports, isHeadless, fields, annotations, history };
  return { services: [serviceOf(kind, job, parts), instances], missing };
}

/** Workers, and the members of a service with state, find each other before any is ready. */
const publishesByDefault = (kind: JobKind, { spec }: JobObject): true | undefined =>
  kind === 'AdhocJob' || hasInstanceClaims(spec) || undefined;

interface ServiceParts {
  readonly name: string;
  readonly ports: NonNullable<Service['spec']['ports']>;
  readonly isHeadless: boolean;
  readonly fields: Pick<Service['spec'], 'type' | 'publishNotReadyAddresses'>;
  readonly annotations?: NonNullable<Discovery['annotations']>;
  readonly history?: TargetHistory;
}

function serviceOf(kind: JobKind, { metadata, spec }: JobObject, parts: ServiceParts): Service {
  const { name, namespace, uid = '' } = metadata;
  const { ports, fields, annotations = {}, history } = parts;
  const labels = spec.discovery?.labels ?? {};
  const record = recordAnnotation({
    labels: Object.keys(labels).toSorted(),
    annotations: Object.keys(annotations).toSorted(),
    fields: Object.keys(fields),
    targets: history,
  });
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name: parts.name,
      ...(namespace === undefined ? {} : { namespace }),
      labels: { ...labels, [LABEL.job]: name },
      annotations: { ...annotations, ...record },
      ownerReferences: [{ apiVersion: API_VERSION, kind, name, uid, controller: true }],
    },
    spec: {
      selector: { [LABEL.jobUid]: uid },
      ...(ports.length === 0 ? {} : { ports }),
      ...(parts.isHeadless ? { clusterIP: 'None' } : {}),
      ...fields,
    },
  };
}
