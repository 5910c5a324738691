import { type Request, type Response, Router } from 'express';
import type { z } from 'zod';
import { parseJson, readBody } from '../../../../common/http/jsonBody.ts';
import { limitOf } from '../../../../common/http/rateLimit.ts';
import { createReaderBound } from '../../../../common/http/readerBound.ts';
import {
  EXECUTOR_CALL_PATH,
  EXECUTOR_LINK_PATH,
  RELAY_PING_MS,
  RelayedCall,
  RelayHello,
} from '../../../../common/schema/http/executorRelay.ts';
import { faultOf } from '../../../../common/schema/mesos/lenient.ts';
import type { AgentSink } from '../../mesos/frameworks/executor/executorLinks.ts';
import type { FrameworkHub } from '../../mesos/frameworks/hub.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed, sendError } from '../errors.ts';
import { reporter } from '../routes/agent.ts';
import { answeredElsewhere, createGuard, type Guard, tooManyRequests } from '../routes/guard.ts';
import { countStream } from '../streams/countStream.ts';

/** Maximum calls per second from all executors on one node. */
const CALLS_PER_SECOND = 1_000;
/**
 * Maximum new streams per second from one node agent. A node agent opens a new stream after each
 * failure.
 */
const LINKS_PER_SECOND = 2;

/**
 * Endpoints for node agents. Each node agent relays the calls and streams of the executors on its
 * node.
 */
export function executorRoutes(context: RouteContext): Router {
  const guard = createGuard(context);
  const calls = limitOf(context.clock, CALLS_PER_SECOND);
  const links = limitOf(context.clock, LINKS_PER_SECOND, 10);
  const router = Router({ strict: true, caseSensitive: true });
  router.post(EXECUTOR_LINK_PATH, async (request, response) => {
    const asked = await readFromAgent(context, guard, RelayHello, request, response);
    if (asked === undefined) return;
    if (!links.take(asked.body.node)) tooManyRequests(response);
    else {
      openLink(context, asked.hub, asked.body, response);
      countStream(context, 'agent', response);
    }
  });
  router.post(EXECUTOR_CALL_PATH, async (request, response) => {
    const asked = await readFromAgent(context, guard, RelayedCall, request, response);
    if (asked === undefined) return;
    if (!calls.take(asked.body.node)) tooManyRequests(response);
    else response.json(await asked.hub.handleExecutorCall(asked.body));
  });
  router.all([EXECUTOR_LINK_PATH, EXECUTOR_CALL_PATH], methodNotAllowed('POST'));
  return router;
}

/**
 * Reads a node agent's request body, and checks that the caller is the agent of the node that the
 * body names. Returns undefined if the request was rejected.
 */
async function readFromAgent<Body extends { readonly node: string }>(
  context: RouteContext,
  guard: Guard,
  schema: z.ZodType<Body>,
  request: Request,
  response: Response,
): Promise<{ readonly hub: FrameworkHub; readonly body: Body } | undefined> {
  const leadership = context.leadership();
  if (answeredElsewhere(leadership, request, response)) return undefined;
  const { hub } = leadership;
  if (hub === undefined) {
    sendError(response, 503, 'The leader has not finished recovery');
    return undefined;
  }
  const maySpeakFor = await reporter(context, guard, request, response);
  if (maySpeakFor === undefined) return undefined;
  const bytes = await readBody(request, context.limits.bodyBytes);
  const json = bytes.ok ? parseJson(bytes.value) : bytes;
  if (!json.ok) {
    response.setHeader('Connection', 'close');
    sendError(response, json.refusal.status, json.refusal.message);
    return undefined;
  }
  const body = schema.safeParse(json.value);
  if (!body.success) {
    sendError(response, 400, faultOf(body.error, 'agent'));
    return undefined;
  }
  if (maySpeakFor(body.data.node)) return { hub, body: body.data };
  sendError(
    response,
    403,
    `The token does not belong to the node agent on node '${body.data.node}'`,
  );
  return undefined;
}

/**
 * Opens the command stream to a node agent. Sends one command per line, and uses empty commands as
 * heartbeats.
 */
function openLink(
  { clock, log, limits }: RouteContext,
  hub: FrameworkHub,
  hello: RelayHello,
  response: Response,
): void {
  response.writeHead(200, { 'Content-Type': 'application/x-ndjson', 'Cache-Control': 'no-store' });
  const bound = createReaderBound(clock, limits.streamBufferBytes);
  const sink: AgentSink = {
    send: (command) => {
      if (response.destroyed) return;
      response.write(`${JSON.stringify(command)}\n`);
      if (bound.isTooSlow(response.writableLength)) response.destroy();
    },
    end: () => response.destroy(),
  };
  sink.send({});
  const ping = (): void => {
    cancelPing = clock.setTimer(RELAY_PING_MS, ping);
    sink.send({});
  };
  let cancelPing = clock.setTimer(RELAY_PING_MS, ping);
  const close = hub.openExecutorLink(hello, sink);
  log.info('node agent serves executors', { node: hello.node, endpoint: hello.endpoint });
  response.once('close', () => {
    cancelPing();
    close();
    log.info('node agent no longer serves executors', { node: hello.node });
  });
}
