import { KubeApiError, type KubeErrorCode } from '../../common/ports/kubeApi.ts';

const HTTP_STATUS = {
  badRequest: 400,
  unauthorized: 401,
  forbidden: 403,
  notFound: 404,
  alreadyExists: 409,
  conflict: 409,
  gone: 410,
  invalid: 422,
  tooManyRequests: 429,
  undecided: 500,
  quotaExceeded: 403,
  disruptionForbidden: 429,
  unavailable: 503,
  unknownOutcome: 0,
} as const satisfies Record<KubeErrorCode, number>;

/** Builds the error that the Kubernetes client would throw for a real API server's response. */
export function kubeError(
  code: KubeErrorCode,
  message: string,
  details: { status?: number; retryAfterMs?: number; cause?: unknown } = {},
): KubeApiError {
  return new KubeApiError(code, message, { status: HTTP_STATUS[code], ...details });
}
