import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  JSON_TYPE,
  PROTOBUF_TYPE,
  replyType,
  type WireType,
} from '../../../../common/http/mediaType.ts';
import type { RateLimit } from '../../../../common/http/rateLimit.ts';
import { limitOf } from '../../../../common/http/rateLimit.ts';
import type { Principal } from '../../../../common/ports/access.ts';
import {
  type Call,
  type CallOf,
  parseCall,
  parseProtoCall,
} from '../../../../common/schema/mesos/call.ts';
import type { FrameworkInfo } from '../../../../common/schema/mesos/framework.ts';
import {
  SUBSCRIBE_HEADERS,
  type SubscribeHeaders,
} from '../../../../common/schema/mesos/subscribeHeaders.ts';
import type { CallOutcome } from '../../mesos/frameworks/calls.ts';
import type { FrameworkHub } from '../../mesos/frameworks/hub.ts';
import type { UpdateOutcome } from '../../mesos/frameworks/registration/subscriptions.ts';
import type { Endpoint, RouteContext } from '../context.ts';
import { pathOf, refuseMethod, sendError, sendThrownError } from '../errors.ts';
import { readCall } from '../readCall.ts';
import { answeredElsewhere, createGuard, type Guard, tooManyRequests } from '../routes/guard.ts';
import { countStream } from '../streams/countStream.ts';
import { openEventStream } from '../streams/eventStream.ts';
import { StreamCounts } from '../streams/streamCounts.ts';

export const SCHEDULER_PATHS: ReadonlySet<string> = new Set([
  '/api/v1/scheduler',
  '/master/api/v1/scheduler',
]);

interface SchedulerContext {
  readonly context: RouteContext;
  readonly guard: Guard;
  readonly byPrincipal: RateLimit;
  readonly byFramework: RateLimit;
  readonly subscriptions: RateLimit;
  readonly streams: StreamCounts;
  /**
   * Maps each anonymous framework's stream to the principal that the framework sent when it
   * subscribed.
   */
  readonly declaredPrincipals: Map<string, string | undefined>;
}

/**
 * The Mesos v1 scheduler endpoint. Requests are checked in the same order as in Mesos
 * (`src/master/http.cpp`, `Master::Http::scheduler`).
 * This is not an express route: at thousands of small calls per second, the router would cost more
 * than the handler.
 */
export function schedulerEndpoint(context: RouteContext): Endpoint {
  const { clock, limits } = context;
  const scheduler: SchedulerContext = {
    context,
    guard: createGuard(context),
    byPrincipal: limitOf(clock, limits.callsPerSecond, limits.burst),
    byFramework: limitOf(clock, limits.callsPerSecond, limits.burst),
    subscriptions: limitOf(clock, limits.subscriptionsPerSecond, limits.subscriptionBurst),
    streams: new StreamCounts(limits),
    declaredPrincipals: new Map(),
  };
  return (request, response) => {
    if (!SCHEDULER_PATHS.has(pathOf(request))) return false;
    handle(scheduler, request, response).catch((error: unknown) =>
      sendThrownError(context.log, error, request, response),
    );
    return true;
  };
}

async function handle(
  scheduler: SchedulerContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const leadership = scheduler.context.leadership();
  if (answeredElsewhere(leadership, request, response)) return;
  if (leadership.hub === undefined) {
    sendError(response, 503, 'The leader has not finished recovery');
    return;
  }
  const principal = await scheduler.guard(request, response);
  if (principal === undefined) return;
  if (request.method === 'POST')
    await handlePost(scheduler, leadership.hub, principal, request, response);
  else refuseMethod(request, response, ['POST']);
}

async function handlePost(
  scheduler: SchedulerContext,
  hub: FrameworkHub,
  principal: Principal,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (!scheduler.byPrincipal.take(principal.name)) {
    tooManyRequests(response);
    return;
  }
  const sent = await readCall(CALL_FORM, scheduler.context.limits.bodyBytes, request, response);
  if (sent === undefined) return;
  const streamId = headerOf(request, 'mesos-stream-id');
  const isAnonymous = principal.isAnonymous === true;
  if (isAnonymous && changesPrincipal(scheduler.declaredPrincipals, sent, streamId)) {
    sendError(response, 400, "Changing framework's principal is not allowed");
    return;
  }
  const call = isAnonymous ? withoutPrincipal(sent) : sent;
  const declared = call.kind === 'SUBSCRIBE' ? call.body.framework_info.principal : undefined;
  if (declared !== undefined && declared !== principal.name) {
    sendError(response, 400, principalMismatch(declared, principal));
    return;
  }
  const mediaType = replyType(request.headers.accept);
  if (mediaType === undefined && CALLS_WITH_REPLY_BODY.has(call.kind)) {
    sendError(response, 406, `Expecting 'Accept' to allow '${JSON_TYPE}' or '${PROTOBUF_TYPE}'`);
    return;
  }
  if (call.kind !== 'SUBSCRIBE') {
    if (!scheduler.byFramework.take(call.frameworkId)) tooManyRequests(response);
    else if (call.kind === 'UPDATE_FRAMEWORK')
      sendOutcome(response, await hub.updateFramework(call, principal, streamId));
    else {
      const outcome = hub.handleCall(call, { principal: principal.name, streamId });
      // Process all calls of this event loop turn before sending the first reply. See `endOfTurn`
      // in jsonBody.ts for the reason.
      await Promise.resolve();
      sendOutcome(response, outcome);
    }
    return;
  }
  if (streamId !== undefined) {
    sendError(response, 400, "Subscribe calls should not include the 'Mesos-Stream-Id' header");
    return;
  }
  const declaredInfo =
    isAnonymous && sent.kind === 'SUBSCRIBE' ? sent.body.framework_info : undefined;
  const headers = subscribeHeadersOf(request);
  const subscriber = {
    principal,
    declaredInfo,
    headers,
    mediaType: mediaType ?? JSON_TYPE,
    response,
  };
  await subscribe(scheduler, hub, call, subscriber);
}

/**
 * Whether an anonymous framework is trying to change its principal. The change is not allowed, even
 * though the principal has no effect.
 * Source: Mesos `framework::validateUpdate`.
 */
function changesPrincipal(
  declaredPrincipals: SchedulerContext['declaredPrincipals'],
  call: Call,
  streamId: string | undefined,
): boolean {
  if (
    call.kind !== 'UPDATE_FRAMEWORK' ||
    streamId === undefined ||
    !declaredPrincipals.has(streamId)
  )
    return false;
  return call.body.framework_info.principal !== declaredPrincipals.get(streamId);
}

/**
 * Removes the principal that an anonymous caller sent. That principal is not authenticated, so it
 * is neither checked nor used. The caller acts as the shared anonymous principal.
 * Source: Mesos `scheduler::call::validate`, which compares authenticated principals only.
 */
function withoutPrincipal(call: Call): Call {
  switch (call.kind) {
    case 'SUBSCRIBE':
      return { ...call, body: { ...call.body, framework_info: unnamed(call.body.framework_info) } };
    case 'UPDATE_FRAMEWORK':
      return { ...call, body: { ...call.body, framework_info: unnamed(call.body.framework_info) } };
    default:
      return call;
  }
}

const unnamed = ({ principal: _principal, ...info }: FrameworkInfo): FrameworkInfo => info;

/** Source: Mesos `src/master/validation.cpp`, `scheduler::call::validate`. */
const principalMismatch = (declared: string, { name }: Principal): string =>
  `Failed to validate scheduler call: authenticated principal '${name}' does not match principal ${JSON.stringify(declared)} set in 'subscribe.framework_info'`;

/** Calls with a reply body, for which the `Accept` header matters. */
const CALLS_WITH_REPLY_BODY: ReadonlySet<Call['kind']> = new Set([
  'SUBSCRIBE',
  'RECONCILE_OPERATIONS',
]);

const CALL_FORM = {
  name: 'scheduler call',
  fromJson: parseCall,
  fromProto: parseProtoCall,
} as const;

function headerOf(request: IncomingMessage, name: string): string | undefined {
  const value = request.headers[name];
  return Array.isArray(value) ? value.join(', ') : value;
}

const subscribeHeadersOf = (request: IncomingMessage): SubscribeHeaders => ({
  formerStream: headerOf(request, SUBSCRIBE_HEADERS.formerStream),
  newIdKey: headerOf(request, SUBSCRIBE_HEADERS.newIdKey),
});

interface Subscriber {
  readonly principal: Principal;
  /** FrameworkInfo as sent by an anonymous caller; undefined for authenticated callers. */
  readonly declaredInfo: FrameworkInfo | undefined;
  readonly headers: SubscribeHeaders;
  readonly mediaType: WireType;
  readonly response: ServerResponse;
}

async function subscribe(
  { context, streams, subscriptions, declaredPrincipals }: SchedulerContext,
  hub: FrameworkHub,
  call: CallOf<'SUBSCRIBE'>,
  { principal, declaredInfo, headers, mediaType, response }: Subscriber,
): Promise<void> {
  const crowded = streams.fault(principal.name);
  if (crowded !== undefined) {
    response.setHeader('Retry-After', '10');
    sendError(response, 503, crowded);
    return;
  }
  if (!subscriptions.take(principal.name)) {
    tooManyRequests(response);
    return;
  }
  const outcome = await hub.subscribe(call, principal, headers);
  if (response.destroyed) return;
  if (outcome.kind === 'unavailable') {
    sendError(response, 503, outcome.message);
    return;
  }
  const { clock, log, limits } = context;
  const { streamId } = outcome;
  const sink = openEventStream(response, {
    clock,
    log,
    streamId,
    mediaType,
    bufferBytes: limits.streamBufferBytes,
    maxRecords: limits.streamRecords,
  });
  if (outcome.kind === 'refused') {
    log.info('subscription refused', { principal: principal.name, reason: outcome.message });
    sink.send({ type: 'ERROR', error: { message: outcome.message } });
    sink.end();
    return;
  }
  const release = streams.add(principal.name);
  countStream(context, 'framework', response);
  if (declaredInfo !== undefined) declaredPrincipals.set(streamId, declaredInfo.principal);
  const onClose = outcome.attach(sink);
  response.once('close', () => {
    release();
    declaredPrincipals.delete(streamId);
    onClose();
  });
}

/** HTTP status of each outcome. */
const STATUS_OF = {
  accepted: 202,
  badRequest: 400,
  updated: 200,
  forbidden: 403,
  conflict: 409,
  notImplemented: 501,
  unavailable: 503,
} as const satisfies Record<Outcome['kind'], number>;

type Outcome = CallOutcome | UpdateOutcome;

function sendOutcome(response: ServerResponse, outcome: Outcome): void {
  if (outcome.kind === 'accepted' || outcome.kind === 'updated') {
    response.statusCode = STATUS_OF[outcome.kind];
    response.end();
  } else sendError(response, STATUS_OF[outcome.kind], outcome.message);
}
