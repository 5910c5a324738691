/** Why a call or the whole subscription failed. */
export type SchedulerErrorCode =
  /** No response: network, time-out, 5xx. Retried automatically while subscribing. */
  | 'unreachable'
  /** Status 429, or the master is at capacity: the client should slow down. */
  | 'overloaded'
  /** 401. */
  | 'unauthenticated'
  /**
   * 400, 405, 406, 409, 413, 415, 501: the call itself is wrong; sending it again changes nothing.
   */
  | 'badCall'
  /**
   * The call needs an open stream. Either no stream is open, or the master has a different stream
   * for this framework.
   */
  | 'notSubscribed'
  /** ERROR event: another scheduler subscribed with this framework's id. */
  | 'failedOver'
  /**
   * ERROR event: the framework was torn down or its failover time-out has passed; its id cannot be
   * used again.
   */
  | 'removed'
  /** ERROR event or 403 at SUBSCRIBE: the master refuses this framework. */
  | 'refused'
  /** The response is not the Mesos v1 API. */
  | 'protocol';

const ADVICE = {
  unreachable: 'check the URL and that the operator runs',
  overloaded:
    'send fewer calls per second, or ask an administrator to raise the limits of the operator',
  unauthenticated: 'pass a token that is valid for the audience of the operator',
  badCall: 'correct the call; the message names the field',
  notSubscribed:
    'wait until the client is subscribed again, then use new offers: earlier offers are invalid',
  failedOver: 'another instance of this framework has taken over; stop this instance',
  removed: 'delete the stored framework id and start as a new framework',
  refused: 'correct the FrameworkInfo or have the named permission granted',
  protocol: 'check that the URL points to a Mesos v1 master or a Mezzo operator',
} as const satisfies Record<SchedulerErrorCode, string>;

const RETRYABLE: ReadonlySet<SchedulerErrorCode> = new Set([
  'unreachable',
  'overloaded',
  'notSubscribed',
]);

/**
 * The client's only error type. The message states what failed, the master's response, and what to
 * do.
 */
export class SchedulerError extends Error {
  override readonly name = 'SchedulerError';
  readonly code: SchedulerErrorCode;
  /** HTTP status, when there was a response. */
  readonly status: number | undefined;
  /** Whether a retry may succeed. */
  readonly retryable: boolean;

  constructor(
    code: SchedulerErrorCode,
    said: string,
    more: { readonly status?: number; readonly cause?: unknown } = {},
  ) {
    super(`${said}: ${ADVICE[code]}`, more.cause === undefined ? {} : { cause: more.cause });
    this.code = code;
    this.status = more.status;
    this.retryable = RETRYABLE.has(code);
  }
}

export const isRetryable = (error: unknown): boolean =>
  error instanceof SchedulerError && error.retryable;

/** Whether the call was refused as invalid, and so had no effect. */
export const isBadCall = (error: unknown): error is SchedulerError =>
  error instanceof SchedulerError && error.code === 'badCall';

/**
 * Builds the error for a response other than 2xx. `subscribing` is true if the call was SUBSCRIBE.
 */
export function errorOfStatus(status: number, said: string, subscribing: boolean): SchedulerError {
  return new SchedulerError(codeOfStatus(status, said, subscribing), said, { status });
}

function codeOfStatus(status: number, said: string, subscribing: boolean): SchedulerErrorCode {
  if (status === 401) return 'unauthenticated';
  if (status === 403) return subscribing ? 'refused' : 'notSubscribed';
  if (status === 429) return 'overloaded';
  if (status === 501) return 'badCall';
  if (status >= 500) return 'unreachable';
  if (status === 400 && !subscribing && /stream-id|framework cannot be found/iu.test(said))
    return 'notSubscribed';
  return status >= 400 ? 'badCall' : 'protocol';
}

/** The error for an ERROR event; the master then closes the stream. */
export function errorOfEvent(message: string): SchedulerError {
  if (/failed over/iu.test(message)) return new SchedulerError('failedOver', message);
  if (/removed|completed|torn down/iu.test(message)) return new SchedulerError('removed', message);
  return new SchedulerError('refused', message);
}
