import type { KubeApiError, KubeErrorCode } from '../../../../common/ports/kubeApi.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { missingRight } from '../../runtime/missingRight.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { instancesServiceOf } from '../../tasks/discovery.ts';
import { DISCOVERABLE } from './servicesOf.ts';

/** The result of applying the Services of a job. */
interface Outcome {
  /** Service names already taken by Services that the job does not own. */
  readonly foreign: readonly string[];
  readonly refusals: readonly string[];
  readonly hasPorts: boolean;
}

const MAX_ERROR_LENGTH = 800;

const REMEDIES: { readonly [code in KubeErrorCode]?: string } = {
  forbidden:
    'ask an administrator to allow it, or turn spec.discovery off and create a Service yourself',
  quotaExceeded: 'raise the quota of the namespace',
  undecided: 'Mezzo tries again',
};

/** Why the API server refused a Service, and what to do. */
export const describeRefusal = ({ code, message }: KubeApiError): string =>
  `${missingRight(message).slice(0, MAX_ERROR_LENGTH)}; ${REMEDIES[code] ?? 'correct the ports or the name of the job, or ask an administrator if a policy refuses it'}`;

/** The condition after an error that leaves the state of the Services unknown. */
export const notUpdated = (action: string, { message }: KubeApiError): ConditionValue => ({
  type: DISCOVERABLE,
  status: 'Unknown',
  reason: 'ServiceNotUpdated',
  message: `the Services of the job could not be ${action}: ${missingRight(message).slice(0, MAX_ERROR_LENGTH)}; Mezzo tries again`,
});

const not = (reason: string, message: string): ConditionValue => ({
  type: DISCOVERABLE,
  status: 'False',
  reason,
  message,
});

/** The condition `Discoverable`: the first case that applies. */
export function conditionOf(
  { metadata: { name }, spec }: ServiceJobObject,
  { foreign, refusals, hasPorts }: Outcome,
): ConditionValue {
  if (refusals.length > 0) return not('ServiceRefused', refusals.join('; '));
  if (foreign.length > 0)
    return not(
      'NameTaken',
      `Service ${foreign.join(' and ')} exists and does not belong to this job, so it is not changed; delete it, or give the job another name`,
    );
  if (spec.discovery?.port !== undefined && !hasPorts)
    return not(
      'PortNotFound',
      `no instance has port ${spec.discovery.port}, which spec.discovery.port names; roll out a template that has it, or remove the field`,
    );
  return {
    type: DISCOVERABLE,
    status: 'True',
    reason: 'ServiceKept',
    message: `Service ${name} routes to the ready instances; each has a DNS name such as ${name}-0.${instancesServiceOf(name)}`,
  };
}
