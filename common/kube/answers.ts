import type { KubeErrorCode } from '../ports/kubeApi.ts';

/** The kind of request. An eviction is a write that PodDisruptionBudgets may refuse. */
export type Asked = 'read' | 'write' | 'eviction';

export interface Answer {
  readonly status: number;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

interface AnswerRule {
  /** Absent: every write. */
  readonly to?: 'eviction';
  readonly status?: number;
  readonly says: RegExp;
  readonly means: KubeErrorCode;
}

/**
 * Responses to writes whose status code is misleading; the first match counts. The server sends all of them before it
 * stores anything. Source: the named files of Kubernetes.
 */
const ANSWERS: readonly AnswerRule[] = [
  // pkg/registry/core/pod/storage/eviction.go: 429 for one budget, 500 for two, 403 for one that is out of order.
  { to: 'eviction', says: /disruption ?budget|disrupted ?pods/i, means: 'disruptionForbidden' },
  // apiserver/pkg/util/webhook/error.go, admission/plugin/webhook/validating/dispatcher.go
  { status: 500, says: /failed calling webhook|Webhook\/\S* has panicked/, means: 'undecided' },
  // apiserver/pkg/admission/plugin/webhook/errors/statuserror.go
  { status: 400, says: /admission webhook ".*" does not support dry run/, means: 'undecided' },
  // The same file; a webhook chooses the status of its refusal: 404 says nothing of the object, and 429 nothing of the server.
  { says: /admission webhook ".*" denied the request/, means: 'forbidden' },
  // apiserver/pkg/admission/plugin/resourcequota/controller.go
  { status: 500, says: /resource quota evaluation timed out/, means: 'undecided' },
  { status: 403, says: /status unknown for quota/, means: 'undecided' },
  { status: 403, says: /exceeded quota: /, means: 'quotaExceeded' },
  { status: 403, says: /failed quota: /, means: 'invalid' },
  // apiserver/pkg/admission/initializer and plugin/pkg/admission/serviceaccount: caches that are not up to date yet.
  { status: 403, says: /not yet ready to handle request/, means: 'undecided' },
  { status: 403, says: /error looking up service account/, means: 'undecided' },
  // etcd, server/etcdserver/api/v3rpc/rpctypes/error.go
  { status: 500, says: /request is too large/, means: 'badRequest' },
];

const BY_REASON: { readonly [reason: string]: KubeErrorCode } = {
  AlreadyExists: 'alreadyExists',
  Conflict: 'conflict',
  Expired: 'gone',
  Forbidden: 'forbidden',
  Gone: 'gone',
  Invalid: 'invalid',
  NotFound: 'notFound',
  TooManyRequests: 'tooManyRequests',
  Unauthorized: 'unauthorized',
};

const BY_STATUS: { readonly [status: number]: KubeErrorCode } = {
  401: 'unauthorized',
  403: 'forbidden',
  404: 'notFound',
  409: 'conflict',
  410: 'gone',
  422: 'invalid',
  429: 'tooManyRequests',
};

/** Returns the meaning of a response other than 2xx. Only this code interprets messages of the API server. */
export function meaningOf(asked: Asked, answer: Answer): KubeErrorCode {
  const { status, reason = '', message = '' } = answer;
  const isWrite = asked !== 'read';
  const rule = ANSWERS.find(
    (one) =>
      isWrite &&
      (one.to === undefined || one.to === asked) &&
      (one.status === undefined || one.status === status) &&
      one.says.test(message),
  );
  if (rule !== undefined) return rule.means;
  // After a server error the outcome of a write is unknown, except for 503, which is sent before the request is handled.
  if (status >= 500) return isWrite && status !== 503 ? 'unknownOutcome' : 'unavailable';
  return BY_REASON[reason] ?? BY_STATUS[status] ?? 'badRequest';
}
