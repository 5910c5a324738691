import { LABEL } from '../../../../common/model/labels.ts';
import type { Service } from '../../../../common/schema/kubeObjects.ts';
import { API_VERSION, type ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { instancesServiceOf } from '../../tasks/discovery.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { RevisionSpec } from '../shared/revision.ts';
import {
  type OfferedPort,
  portsOfPod,
  portsOfTemplate,
  type ServicePort,
  selectPorts,
  servicePorts,
} from './servicePorts.ts';

/** Type of the condition about the job's Services. */
export const DISCOVERABLE = 'Discoverable';

/**
 * Delay until the Services are checked again, because other clients may change or delete them. The
 * delay is shorter after a failure.
 */
export const servicesCheckMs = ({ status }: ConditionValue): number =>
  status === 'True' ? 60_000 : 15_000;

/** The instances behind the Services of a job. */
export interface Backends {
  readonly live: readonly TaskView[];
  /** Template whose ports are used while the job has no task. */
  readonly template: RevisionSpec;
}

/**
 * The ports of each running revision, oldest first. The ports are read from Pods, which still exist
 * after a revision is deleted or the operator restarts.
 */
export function portsInUse({ live, template }: Backends): readonly (readonly OfferedPort[])[] {
  if (live.length === 0) return [portsOfTemplate(podTemplateOf(template).spec)];
  const byAge = live.toSorted(
    (left, right) => left.createdAtMs - right.createdAtMs || left.instance - right.instance,
  );
  const byRevision = new Map(byAge.map((task) => [task.templateHash, task.pod]));
  return [...byRevision.values()].map(portsOfPod);
}

/**
 * The Services of a job: one address for all ready instances, and a DNS name for each instance.
 * Kubernetes updates their endpoints. An instance leaves them before it gets SIGTERM
 * (`DRAIN_SECONDS`).
 * `current`: the ports that the Services have now.
 */
export function servicesOf(
  { metadata, spec }: ServiceJobObject,
  revisions: readonly (readonly OfferedPort[])[],
  current: readonly ServicePort[],
): readonly Service[] {
  const { name, namespace, uid = '' } = metadata;
  const only = spec.discovery?.port;
  const requested = portsOfTemplate(podTemplateOf(spec).spec).filter((port) => port.name === only);
  const known = [...requested, ...current];
  const ports = servicePorts(revisions.map((offered) => selectPorts(offered, only, known)));
  const selector = { [LABEL.jobUid]: uid };
  const service = (of: string, more: Partial<Service['spec']>): Service => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name: of,
      ...(namespace === undefined ? {} : { namespace }),
      labels: { [LABEL.job]: name },
      ownerReferences: [
        { apiVersion: API_VERSION, kind: 'ServiceJob', name, uid, controller: true },
      ],
    },
    spec: { selector, ...(ports.length === 0 ? {} : { ports }), ...more },
  });
  const headless = { clusterIP: 'None' };
  // Without ports a cluster IP is useless, but the DNS names still resolve to the instances.
  return [
    service(name, ports.length === 0 ? headless : {}),
    service(instancesServiceOf(name), headless),
  ];
}
