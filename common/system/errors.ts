import { errorMessage } from '../model/errorMessage.ts';
import { KubeApiError, type KubeErrorCode } from '../ports/kubeApi.ts';

/**
 * All error codes of the operator: errors from the API server, plus the operator's own.
 * `notLeader`: this process may not write.
 * `invalidObject`: an object in the cluster must be changed to fix the error.
 * `overloaded`: one of the operator's own limits was reached.
 * `bug`: any other error.
 */
export type OperatorErrorCode =
  | KubeErrorCode
  | 'notLeader'
  | 'invalidObject'
  | 'overloaded'
  | 'bug';

/**
 * The error type used everywhere except in pure functions. `retryable` means that the same attempt
 * may succeed later without any user action.
 */
export class OperatorError extends Error {
  readonly code: OperatorErrorCode;
  readonly retryAfterMs: number | undefined;

  constructor(
    code: OperatorErrorCode,
    message: string,
    details: { readonly cause?: unknown; readonly retryAfterMs?: number | undefined } = {},
  ) {
    super(message, { cause: details.cause });
    this.name = 'OperatorError';
    this.code = code;
    this.retryAfterMs = details.retryAfterMs;
  }

  get retryable(): boolean {
    const rule = REQUEUE_RULES[this.code];
    return rule.kind === 'backOff' || rule.kind === 'soon';
  }
}

/** How the queue handles a key whose work failed. */
export type RequeueRule =
  /** Retry after the key's exponential back-off. */
  | { readonly kind: 'backOff' }
  /** Retry immediately, because the cache was stale. If the error repeats, back-off applies. */
  | { readonly kind: 'soon' }
  /**
   * Retry after a long delay, because the work can succeed only after the object or the permissions
   * change.
   */
  | { readonly kind: 'after'; readonly delayMs: number }
  /** No retry: another process owns this work now. */
  | { readonly kind: 'drop' };

const SLOW_RETRY_MS = 5 * 60_000;
/** Retry interval after a permission error, because permissions cannot be watched. */
const PERMISSION_RETRY_MS = 10_000;

/** The requeue rule for every error code. A new code does not compile without a rule. */
export const REQUEUE_RULES = {
  badRequest: { kind: 'after', delayMs: SLOW_RETRY_MS },
  unauthorized: { kind: 'backOff' },
  forbidden: { kind: 'after', delayMs: PERMISSION_RETRY_MS },
  notFound: { kind: 'backOff' },
  alreadyExists: { kind: 'soon' },
  conflict: { kind: 'soon' },
  gone: { kind: 'soon' },
  invalid: { kind: 'after', delayMs: SLOW_RETRY_MS },
  tooManyRequests: { kind: 'backOff' },
  undecided: { kind: 'backOff' },
  quotaExceeded: { kind: 'backOff' },
  disruptionForbidden: { kind: 'backOff' },
  unavailable: { kind: 'backOff' },
  unknownOutcome: { kind: 'backOff' },
  notLeader: { kind: 'drop' },
  invalidObject: { kind: 'after', delayMs: SLOW_RETRY_MS },
  overloaded: { kind: 'backOff' },
  bug: { kind: 'backOff' },
} as const satisfies Record<OperatorErrorCode, RequeueRule>;

/**
 * Converts any thrown value to an OperatorError, with the original value as its `cause`.
 * Unrecognized values get the code `bug`.
 */
export function toOperatorError(error: unknown): OperatorError {
  if (error instanceof OperatorError) return error;
  if (error instanceof KubeApiError)
    return new OperatorError(error.code, error.message, {
      cause: error,
      retryAfterMs: error.retryAfterMs,
    });
  if (error instanceof Error) return new OperatorError('bug', error.message, { cause: error });
  return new OperatorError('bug', `a value that is not an Error was thrown: ${String(error)}`, {
    cause: error,
  });
}

/** Returns the log fields of a caught value: its message and, if it is a bug, its stack. */
export function errorFields(error: unknown): { readonly error: string; readonly stack?: string } {
  const isBug = error instanceof Error && toOperatorError(error).code === 'bug';
  return { error: errorMessage(error), ...(isBug && { stack: error.stack ?? error.name }) };
}

/** The pause before a retry: `ownMs`, or the `Retry-After` of the API server if that is longer. */
export const pauseAfter = (error: unknown, ownMs: number): number =>
  Math.max(ownMs, toOperatorError(error).retryAfterMs ?? 0);
