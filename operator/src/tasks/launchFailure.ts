import type { Reason } from '../../../common/model/reason.ts';
import type { KubeApiError, KubeErrorCode } from '../../../common/ports/kubeApi.ts';

/** The reason that a workload reports for each failure. */
export const POD_FAULTS = {
  Forbidden: 'PodForbidden',
  Invalid: 'PodInvalid',
  QuotaExceeded: 'PodQuotaExceeded',
  AlreadyExists: 'PodAlreadyExists',
  Unavailable: 'PodUnavailable',
  // Only launches of external frameworks fail in these two ways.
  AgentLost: 'PodUnavailable',
  AgentUnfit: 'PodUnavailable',
} as const satisfies Record<LaunchFailure['reason'], Reason>;

/** Why the Pod of a launch could not be created. */
export interface LaunchFailure {
  readonly reason:
    | 'Forbidden'
    | 'Invalid'
    | 'QuotaExceeded'
    | 'AgentLost'
    | 'AgentUnfit'
    | 'AlreadyExists'
    | 'Unavailable';
  readonly message: string;
  /** The Pod was rejected only because it sets `nodeName`. */
  readonly isForNode?: boolean;
  /** A dry run has failed without saying anything about the Pod, for example on a lost connection. */
  readonly isUnanswered?: boolean;
}

/**
 * The errors that end a launch. `undecided` is among them because an immediate retry would have the
 * same result, and other tasks can use the capacity in the meantime. `unauthorized` is not, because
 * it concerns the operator's own token, which is reloaded.
 */
const REFUSALS: { readonly [Code in KubeErrorCode]?: LaunchFailure['reason'] } = {
  forbidden: 'Forbidden',
  invalid: 'Invalid',
  badRequest: 'Invalid',
  notFound: 'Invalid',
  quotaExceeded: 'QuotaExceeded',
  undecided: 'Unavailable',
};

/** Returns why the API server refused a Pod, or undefined if the error does not concern the Pod. */
export function refusalOfCreate({ code, message }: KubeApiError): LaunchFailure | undefined {
  const reason = REFUSALS[code];
  return reason === undefined ? undefined : { reason, message };
}
