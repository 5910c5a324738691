import type { Reason } from '../../../../common/model/reason.ts';
import type { KubeApiError, KubeErrorCode } from '../../../../common/ports/kubeApi.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { refusalReason } from '../../runtime/explainRefusal.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { instancesServiceOf } from '../../tasks/discovery.ts';
import type { Discovery, WantedServices } from './servicesOf.ts';

/** Type of the condition about the job's Services. */
export const DISCOVERABLE = 'Discoverable';

/**
 * Delay until the Services are checked again without an event: a refusal may end, and the operator
 * may lack the permission to watch Services.
 */
export const servicesCheckMs = ({ status }: ConditionValue): number =>
  status === 'True' ? 60_000 : 15_000;

/** The result of applying the Services of a job. */
interface Outcome extends WantedServices {
  /** Service names already taken by Services that the job does not own. */
  readonly foreign: readonly string[];
  readonly refusals: readonly string[];
  /** Names of Services that are being deleted. */
  readonly terminating: readonly string[];
}

const REMEDIES: { readonly [code in KubeErrorCode]?: string } = {
  forbidden:
    'ask an administrator to allow it, or turn spec.discovery off and create a Service yourself',
  quotaExceeded: 'raise the quota of the namespace',
  undecided: 'Mezzo tries again',
};

/** Why the API server refused a Service, and what to do. */
export const describeRefusal = ({ code, message }: KubeApiError): string =>
  `${refusalReason(message)}; ${REMEDIES[code] ?? 'correct spec.discovery, the ports or the name of the job, or ask an administrator if a policy refuses it'}`;

/** The condition after an error that leaves the state of the Services unknown. */
export const notUpdated = (action: string, { message }: KubeApiError): ConditionValue => ({
  type: DISCOVERABLE,
  status: 'Unknown',
  reason: 'ServiceNotUpdated',
  message: `the Services of the job could not be ${action}: ${refusalReason(message)}; Mezzo tries again`,
});

const not = (reason: Reason, message: string): ConditionValue => ({
  type: DISCOVERABLE,
  status: 'False',
  reason,
  message,
});

/** The condition `Discoverable`: the first case that applies. */
export function conditionOf(
  { metadata: { name }, spec }: JobObject,
  { services, missing, foreign, terminating, refusals }: Outcome,
): ConditionValue {
  if (refusals.length > 0) return not('ServiceRefused', refusals.join('; '));
  if (foreign.length > 0)
    return not(
      'NameTaken',
      `Service ${foreign.join(' and ')} exists and does not belong to this job, so it is not changed; delete it, or give the job another name`,
    );
  if (terminating.length > 0)
    return not(
      'ServiceTerminating',
      `Service ${terminating.join(' and ')} is being deleted and waits for its finalizers; Mezzo creates it again when it is gone`,
    );
  const { ports, type = 'ClusterIP' }: Discovery = spec.discovery ?? {};
  if (missing.length > 0)
    return not(
      'PortNotFound',
      ports === undefined
        ? `no instance has port ${missing.join()}, which spec.discovery.port names; roll out a template that has it, or remove the field`
        : `spec.discovery.ports names the targetPort ${missing.join(' and ')}, which the template or all instances lack; correct the name, or roll out a template that has the port`,
    );
  const main = services.find(({ metadata }) => metadata.name === name);
  if (type !== 'ClusterIP' && main?.spec.ports === undefined)
    return not(
      'PortNotFound',
      `no instance has a port, which a Service of type ${type} needs; add a port to the template, or remove spec.discovery.type`,
    );
  const names = `a DNS name such as ${name}-0.${instancesServiceOf(name)}`;
  return {
    type: DISCOVERABLE,
    status: 'True',
    reason: 'ServiceKept',
    message:
      main === undefined
        ? `each new instance has ${names}`
        : `Service ${name} routes to the ready instances; each has ${names}`,
  };
}
