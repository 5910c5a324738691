import { type Request, type Response, Router } from 'express';
import { ReviewUnavailable } from '../../../../../common/access/visibility.ts';
import {
  JSON_TYPE,
  PROTOBUF_TYPE,
  replyType,
  type WireType,
} from '../../../../../common/http/mediaType.ts';
import type { RateLimit } from '../../../../../common/http/rateLimit.ts';
import { limitOf } from '../../../../../common/http/rateLimit.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import {
  parseOperatorCall,
  parseOperatorProtoCall,
} from '../../../../../common/schema/mesos/operatorCall.ts';
import type { WriteCall } from '../../../mesosAdmin/calls/planCall.ts';
import type { RouteContext } from '../../context.ts';
import { methodNotAllowed, sendError } from '../../errors.ts';
import { readCall } from '../../readCall.ts';
import { answeredElsewhere, createGuard, type Guard, tooManyRequests } from '../../routes/guard.ts';
import { countStream } from '../../streams/countStream.ts';
import { type CallWriter, statusOfWrite } from './callWriter.ts';
import { metricsSnapshot } from './metricsSnapshot.ts';
import { flagsFor, readFor } from './reading.ts';
import { type Reader, ReadQueue } from './readQueue.ts';
import { isRead, type ReadCall, replyTo } from './replies.ts';
import { sendReply } from './sendReply.ts';
import type { Subscribers } from './subscribers.ts';

const PATHS = ['/api/v1', '/master/api/v1'];
/**
 * Maximum calls per second for each principal, because most calls build a view of the whole
 * cluster.
 */
const CALLS_PER_SECOND = 50;
const allowPost = methodNotAllowed('POST');

interface OperatorContext {
  readonly context: RouteContext;
  readonly guard: Guard;
  readonly limit: RateLimit;
  readonly reads: ReadQueue;
  readonly subscribers: Subscribers;
  readonly startedMs: number;
  readonly write: CallWriter;
}

/**
 * Routes of the Mesos v1 operator API. Requests are checked in the same order as in Mesos
 * (`src/master/http.cpp`, `Master::Http::api`).
 */
export function operatorRoutes(
  context: RouteContext,
  subscribers: Subscribers,
  write: CallWriter,
): Router {
  const operator: OperatorContext = {
    context,
    guard: createGuard(context),
    limit: limitOf(context.clock, CALLS_PER_SECOND),
    reads: new ReadQueue(context.clock),
    subscribers,
    startedMs: context.clock.monotonicMs(),
    write,
  };
  const router = Router({ strict: true, caseSensitive: true });
  router.all(PATHS, async (request, response, next) => {
    if (answeredElsewhere(context.leadership(), request, response)) return;
    const principal = await operator.guard(request, response);
    if (principal === undefined) return;
    if (request.method !== 'POST') {
      await allowPost(request, response, next);
      return;
    }
    if (!operator.limit.take(principal.name)) {
      tooManyRequests(response);
      return;
    }
    await handlePost(operator, principal, request, response);
  });
  return router;
}

async function handlePost(
  operator: OperatorContext,
  principal: Principal,
  request: Request,
  response: Response,
): Promise<void> {
  const call = await readCall(CALL_FORM, operator.context.limits.bodyBytes, request, response);
  if (call === undefined) return;
  const mediaType = replyType(request.headers.accept);
  if (mediaType === undefined) {
    sendError(response, 406, `Expecting 'Accept' to allow '${JSON_TYPE}' or '${PROTOBUF_TYPE}'`);
    return;
  }
  const { kind } = call;
  try {
    if (kind === 'SUBSCRIBE') {
      await operator.subscribers.add(response, principal, mediaType);
      countStream(operator.context, 'operatorApi', response);
    } else if (isRead(kind))
      await operator.reads.answer(kind, { principal, response }, (reader) =>
        answerRead(operator, kind, mediaType, reader),
      );
    else {
      const write = call as WriteCall;
      const refusal = await operator.write(write, principal);
      const status = statusOfWrite(write.kind, refusal);
      if (refusal === undefined) response.status(status).end();
      else sendError(response, status, refusal.message);
    }
  } catch (error) {
    if (!(error instanceof ReviewUnavailable)) throw error;
    sendError(response, 503, error.message);
  }
}

const CALL_FORM = {
  name: 'master::Call',
  fromJson: parseOperatorCall,
  fromProto: parseOperatorProtoCall,
} as const;

async function answerRead(
  { context, subscribers, startedMs }: OperatorContext,
  kind: ReadCall,
  mediaType: WireType,
  reader: Reader,
): Promise<void> {
  const { operatorApi, clock } = context;
  const reply = await replyTo(kind, {
    master: async () => ({
      facts: operatorApi.facts(),
      logLevel: operatorApi.logLevel,
      flags: await flagsFor(operatorApi, reader.principal),
    }),
    async cluster() {
      const { all, visible } = await readFor(context, reader);
      const uptimeMs = clock.monotonicMs() - startedMs;
      const input = { all, visible, elected: true, uptimeMs, subscribers: subscribers.size };
      return { view: visible, metrics: () => metricsSnapshot(input) };
    },
  });
  if (reply === undefined) sendError(reader.response, 403, 'Missing: get /flags');
  else await sendReply(reader, mediaType, reply);
}
