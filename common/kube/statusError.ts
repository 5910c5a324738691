import { KubeApiError } from '../ports/kubeApi.ts';
import { meaningOf, type RequestKind } from './answers.ts';

/** The fields of a `metav1.Status` that identify the error. */
interface StatusBody {
  readonly reason?: string;
  readonly message?: string;
  readonly code?: number;
  readonly retryAfterSeconds: number | undefined;
}

function readStatus(body: unknown): StatusBody {
  if (typeof body !== 'object' || body === null) return { retryAfterSeconds: undefined };
  const { reason, message, code, details } = body as { [key: string]: unknown };
  const seconds = (details as { retryAfterSeconds?: unknown } | null | undefined)
    ?.retryAfterSeconds;
  return {
    ...(typeof reason === 'string' && { reason }),
    ...(typeof message === 'string' && { message }),
    ...(typeof code === 'number' && { code }),
    retryAfterSeconds: typeof seconds === 'number' ? seconds : undefined,
  };
}

/**
 * Parses `Retry-After` as seconds. Kubernetes does not use the HTTP-date form, so a date is treated
 * as absent.
 */
function headerSeconds(retryAfter: string | undefined): number | undefined {
  return retryAfter !== undefined && /^\d{1,6}$/.test(retryAfter) ? Number(retryAfter) : undefined;
}

/**
 * Returns the typed error for a non-2xx response of the API server. If `bodyText` is not a Status
 * (such as a proxy's HTML), the message quotes its first 200 characters.
 */
export function errorOfReply(reply: {
  readonly httpStatus: number;
  readonly bodyText: string;
  readonly retryAfter: string | undefined;
  readonly asked: RequestKind;
  readonly what: string;
}): KubeApiError {
  const status = readStatus(parseOrUndefined(reply.bodyText));
  const seconds = headerSeconds(reply.retryAfter) ?? status.retryAfterSeconds;
  const detail = status.message ?? reply.bodyText.slice(0, 200);
  return new KubeApiError(
    meaningOf(reply.asked, { ...status, status: reply.httpStatus }),
    `${reply.what}: ${reply.httpStatus} ${status.reason ?? ''} ${detail}`
      .replace(/\s+/g, ' ')
      .trim(),
    {
      status: reply.httpStatus,
      ...(seconds !== undefined && { retryAfterMs: seconds * 1000 }),
    },
  );
}

/** The typed error for an ERROR event inside a watch, whose object is a Status. */
export function errorOfWatchStatus(object: unknown, what: string): KubeApiError {
  const status = readStatus(object);
  const httpStatus = status.code ?? 500;
  return new KubeApiError(
    meaningOf('read', { ...status, status: httpStatus }),
    `${what}: ${httpStatus} ${status.reason ?? ''} ${status.message ?? ''}`.trim(),
    {
      status: httpStatus,
      ...(status.retryAfterSeconds !== undefined && {
        retryAfterMs: status.retryAfterSeconds * 1000,
      }),
    },
  );
}

function parseOrUndefined(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
