import type { IncomingMessage, ServerResponse } from 'node:http';
import { z } from 'zod';
import { limitOf } from '../../../../common/http/rateLimit.ts';
import { AGENT_REPORT_PATH, AgentReport } from '../../../../common/schema/http/agentReport.ts';
import { LENDING_REPORT_PATH } from '../../../../common/schema/http/lendingPath.ts';
import { LendingReport } from '../../../../common/schema/http/lendingReport.ts';
import type { Endpoint, RouteContext } from '../context.ts';
import { pathOf, refuseMethod, sendError, sendJson, sendThrownError } from '../errors.ts';
import { readValidJson } from '../readJson.ts';
import { answeredElsewhere, createGuard, type Guard, tooManyRequests } from './guard.ts';

const REPORT_BYTES = 1024 * 1024;
/** Maximum clock skew between a report's timestamp and the operator. */
const MAX_SKEW_MS = 5 * 60_000;
const REPORTS_PER_SECOND = 2;
/** Claim in a Pod-bound service account token that names the Pod's node. */
const NODE_CLAIM = 'authentication.kubernetes.io/node-name';

export const REPORT_PATHS = [AGENT_REPORT_PATH, LENDING_REPORT_PATH] as const;

type Handler = (request: IncomingMessage, response: ServerResponse) => Promise<void>;

/**
 * Receives the reports of node agents and actuators. Each may report only for its own node.
 * These are not express routes, because a large cluster sends a thousand reports a second.
 */
export function reportEndpoint(context: RouteContext): Endpoint {
  const { agents } = context;
  const guard = createGuard(context);
  const handlers = new Map<string, Handler>();
  const receive = <Report extends { readonly node: string }>(
    path: (typeof REPORT_PATHS)[number],
    schema: z.ZodType<Report>,
    take: (report: Report, response: ServerResponse) => void,
  ): void => {
    const perNode = limitOf(context.clock, REPORTS_PER_SECOND, 10);
    const compiled = z.compile(schema);
    handlers.set(path, async (request, response) => {
      if (answeredElsewhere(context.leadership(), request, response)) return;
      const mayReport = await reporter(context, guard, request, response);
      if (mayReport === undefined) return;
      const report = await readReport(compiled, request, response);
      if (report === undefined) return;
      if (!mayReport(report.node)) {
        const message = `The token does not belong to the node agent on node '${report.node}'`;
        sendError(response, 403, message);
        return;
      }
      if (!perNode.take(report.node)) {
        tooManyRequests(response);
        return;
      }
      take(report, response);
    });
  };
  receive(AGENT_REPORT_PATH, AgentReport, (report, response) => {
    if (rejectIfClockSkewed(context, report, response)) return;
    agents.onReport(report);
    const answer = agents.reportAnswerFor?.(report.node);
    response.statusCode = 202;
    if (answer === undefined) response.end();
    else sendJson(response, 202, answer);
  });
  receive(LENDING_REPORT_PATH, LendingReport, (report, response) => {
    sendJson(response, 200, agents.onLending(report));
  });
  return postEndpoint(context, handlers);
}

/** Serves POST requests with the handler of their path. */
function postEndpoint({ log }: RouteContext, handlers: ReadonlyMap<string, Handler>): Endpoint {
  return (request, response) => {
    const handle = handlers.get(pathOf(request));
    if (handle === undefined) return false;
    if (request.method === 'POST')
      handle(request, response).catch((error: unknown) =>
        sendThrownError(log, error, request, response),
      );
    else refuseMethod(request, response, ['POST']);
    return true;
  };
}

/**
 * Authenticates the caller. Returns a function that checks whether the caller may report for a
 * given node. Returns undefined if the request was rejected.
 */
export async function reporter(
  { agents }: RouteContext,
  guard: Guard,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<((node: string) => boolean) | undefined> {
  if (agents.allowAnonymous && request.headers.authorization === undefined) return () => true;
  const principal = await guard(request, response);
  if (principal === undefined) return undefined;
  if (principal.name !== agents.serviceAccount) {
    sendError(response, 403, `Only ${agents.serviceAccount} may report usage`);
    return undefined;
  }
  const nodes = principal.extra?.[NODE_CLAIM] ?? [];
  return (node) => nodes.length === 1 && nodes[0] === node;
}

async function readReport<Report>(
  schema: z.ZodType<Report>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<Report | undefined> {
  const [type = ''] = (request.headers['content-type'] ?? '').split(';');
  if (type.trim() !== 'application/json') {
    sendError(response, 415, "Expecting 'Content-Type' of 'application/json'");
    return undefined;
  }
  return await readValidJson(request, response, { schema, name: 'report', maxBytes: REPORT_BYTES });
}

function rejectIfClockSkewed(
  { clock }: RouteContext,
  report: AgentReport,
  response: ServerResponse,
): boolean {
  if (Math.abs(clock.nowMs() - report.atMs) <= MAX_SKEW_MS) return false;
  sendError(
    response,
    400,
    'report.atMs: differs by more than 5 minutes from the clock of the operator; check the clock of the node',
  );
  return true;
}
