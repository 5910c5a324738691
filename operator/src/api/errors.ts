import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ErrorRequestHandler, RequestHandler } from 'express';
import type { Logger } from '../../../common/ports/logger.ts';

/** Sends an error as JSON, without internal details. */
export function sendError(response: ServerResponse, status: number, message: string): void {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  sendJson(response, status, { error: { status, message } });
}

export function sendJson(response: ServerResponse, status: number, value: object): void {
  const body = JSON.stringify(value);
  response.writeHead(status, {
    'Content-Type': 'application/json; charset=utf-8',
    'Content-Length': Buffer.byteLength(body),
  });
  response.end(body);
}

/** Answers requests with an unsupported method. */
export function methodNotAllowed(...allowed: readonly string[]): RequestHandler {
  return (request, response) => refuseMethod(request, response, allowed);
}

export function refuseMethod(
  { method = '' }: IncomingMessage,
  response: ServerResponse,
  allowed: readonly string[],
): void {
  const methods = allowed.join(', ');
  response.setHeader('Allow', methods);
  sendError(response, 405, `Expecting one of { ${methods} }, but received ${method}`);
}

export const notFound: RequestHandler = (_request, response) => {
  sendError(response, 404, 'No such path');
};

interface HttpFault {
  readonly status?: number;
  readonly expose?: boolean;
  readonly message?: string;
}

/** The final error handler of express. */
export function errorHandler(log: Logger): ErrorRequestHandler {
  return (error: unknown, request, response, _next) =>
    sendThrownError(log, error, request, response);
}

/** Sends a thrown error as JSON. Unexpected errors are logged and reported as an internal error. */
export function sendThrownError(
  log: Logger,
  error: unknown,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const fault = (typeof error === 'object' && error !== null ? error : {}) as HttpFault;
  const status = fault.status ?? 500;
  if (status >= 400 && status < 500) {
    sendError(response, status, 'The request is malformed');
    return;
  }
  log.error('request failed with an internal error', {
    method: request.method,
    path: pathOf(request),
    error,
  });
  sendError(response, 500, 'Internal error');
}

/** The path of a request without its query. */
export function pathOf({ url = '' }: IncomingMessage): string {
  const end = url.indexOf('?');
  return end < 0 ? url : url.slice(0, end);
}
