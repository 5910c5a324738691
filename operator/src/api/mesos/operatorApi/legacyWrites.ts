import { type Request, type RequestHandler, type Response, Router } from 'express';
import { ReviewUnavailable } from '../../../../../common/access/visibility.ts';
import { parseJson, readBody } from '../../../../../common/http/jsonBody.ts';
import { limitOf } from '../../../../../common/http/rateLimit.ts';
import { ok, type Result, refuse } from '../../../../../common/model/result.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import {
  type OperatorCallType,
  parseOperatorCall,
} from '../../../../../common/schema/mesos/operatorCall.ts';
import { isRemovingOperatorCall } from '../../../../../common/schema/mesos/removingCalls.ts';
import type { WriteCall } from '../../../mesosAdmin/calls/planCall.ts';
import type { RouteContext } from '../../context.ts';
import { methodNotAllowed, sendError } from '../../errors.ts';
import { answeredElsewhere, createGuard, tooManyRequests } from '../../routes/guard.ts';
import { type CallWriter, statusOfWrite } from './callWriter.ts';

/**
 * The Mesos master's write endpoints that predate the operator API. Each request is translated into
 * an operator API call and then handled like any other call.
 * Source: Mesos `src/master/http.cpp`, `quota_handler.cpp`, `weights_handler.cpp`.
 */

/** Maximum writes per second for each principal. */
const WRITES_PER_SECOND = 50;

interface LegacyRequest {
  readonly body: Buffer;
  /** The rest of the URL after the endpoint's path, decoded. */
  readonly rest: string;
}

interface Endpoint {
  readonly method: 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly kind: OperatorCallType;
  /** The names of the form's fields. Undefined if the body is JSON. */
  readonly form?: readonly string[];
  /** Translates the request into the JSON body of the equivalent operator API call. */
  readonly read: (asked: LegacyRequest) => Result<object, string>;
}

/** A field of a form, as sent by `curl -d`. The content type is ignored, as in Mesos. */
function field(body: Buffer, name: string): Result<string, string> {
  const value = new URLSearchParams(body.toString('utf8')).get(name);
  return value === null
    ? refuse(`Missing '${name}' query parameter in the request body`)
    : ok(value);
}

/** Reads `slaveId` and a JSON list of resources. Four endpoints take these parameters. */
const onAgent = (list: 'resources' | 'volumes'): Pick<Endpoint, 'form' | 'read'> => ({
  form: ['slaveId', list],
  read: ({ body }) => {
    const agent = field(body, 'slaveId');
    if (!agent.ok) return agent;
    const text = field(body, list);
    if (!text.ok) return text;
    const parsed = parseJson(Buffer.from(text.value, 'utf8'));
    if (!parsed.ok || !Array.isArray(parsed.value))
      return refuse(`Error in parsing '${list}' query parameter: it must be a list in JSON`);
    return ok({ agent_id: { value: agent.value }, [list]: parsed.value as unknown[] });
  },
});

const jsonAs =
  (wrap: (json: unknown) => object) =>
  ({ body }: LegacyRequest): Result<object, string> => {
    const json = parseJson(body);
    return json.ok ? ok(wrap(json.value)) : refuse(json.refusal.message);
  };

const ENDPOINTS: readonly Endpoint[] = [
  { method: 'POST', path: '/reserve', kind: 'RESERVE_RESOURCES', ...onAgent('resources') },
  { method: 'POST', path: '/unreserve', kind: 'UNRESERVE_RESOURCES', ...onAgent('resources') },
  { method: 'POST', path: '/create-volumes', kind: 'CREATE_VOLUMES', ...onAgent('volumes') },
  { method: 'POST', path: '/destroy-volumes', kind: 'DESTROY_VOLUMES', ...onAgent('volumes') },
  {
    method: 'PUT',
    path: '/weights',
    kind: 'UPDATE_WEIGHTS',
    read: jsonAs((weight_infos) => ({ weight_infos })),
  },
  {
    method: 'POST',
    path: '/quota',
    kind: 'SET_QUOTA',
    read: jsonAs((quota_request) => ({ quota_request })),
  },
  {
    method: 'DELETE',
    path: '/quota/*role',
    kind: 'REMOVE_QUOTA',
    form: [],
    read: ({ rest }) => ok({ role: rest }),
  },
  {
    method: 'POST',
    path: '/maintenance/schedule',
    kind: 'UPDATE_MAINTENANCE_SCHEDULE',
    read: jsonAs((schedule) => ({ schedule })),
  },
  {
    method: 'POST',
    path: '/machine/down',
    kind: 'START_MAINTENANCE',
    read: jsonAs((machines) => ({ machines })),
  },
  {
    method: 'POST',
    path: '/machine/up',
    kind: 'STOP_MAINTENANCE',
    read: jsonAs((machines) => ({ machines })),
  },
  {
    method: 'POST',
    path: '/teardown',
    kind: 'TEARDOWN',
    form: ['frameworkId'],
    read: ({ body }) => {
      const id = field(body, 'frameworkId');
      return id.ok ? ok({ framework_id: { value: id.value } }) : id;
    },
  },
];

/** Paths that also have a read endpoint. */
const PATHS_WITH_READ_ENDPOINT: ReadonlySet<string> = new Set([
  '/weights',
  '/quota',
  '/maintenance/schedule',
]);

type Method = Lowercase<Endpoint['method']>;

/**
 * The legacy write endpoints. Each is also served under `/master`. Mount them before the read
 * endpoints, because some paths are shared.
 */
export function legacyWriteRoutes(context: RouteContext, write: CallWriter): Router {
  const guard = createGuard(context);
  const limit = limitOf(context.clock, WRITES_PER_SECOND);
  const router = Router({ strict: true, caseSensitive: true });
  const handler =
    (endpoint: Endpoint): RequestHandler =>
    async (request, response) => {
      if (answeredElsewhere(context.leadership(), request, response)) return;
      const principal = await guard(request, response);
      if (principal === undefined) return;
      if (!limit.take(principal.name)) {
        tooManyRequests(response);
        return;
      }
      const call = await readCall(endpoint, context.limits.bodyBytes, request, response);
      if (call !== undefined) await perform(write, call, principal, response);
    };
  for (const endpoint of ENDPOINTS) {
    const { method, path } = endpoint;
    const paths = [path, `/master${path}`];
    router[method.toLowerCase() as Method](paths, handler(endpoint));
    if (PATHS_WITH_READ_ENDPOINT.has(path))
      router.all(paths, otherMethods(['GET', 'HEAD', method]));
    else router.all(paths, methodNotAllowed(method));
  }
  return router;
}

/** Rejects unsupported methods, and passes GET and HEAD on to the read route. */
function otherMethods(allowed: readonly string[]): RequestHandler {
  const refusal = methodNotAllowed(...allowed);
  return (request, response, next) => {
    if (request.method === 'GET' || request.method === 'HEAD') next();
    else void refusal(request, response, next);
  };
}

/** The bodies that HTTP libraries send in place of none. */
const EMPTY_BODY = /^(\{\}|null|"")$/;

/** An endpoint that removes something refuses what it would ignore in the form or the query. */
function parameterFault({ kind, form }: Endpoint, request: Request, body: Buffer) {
  if (!isRemovingOperatorCall({ type: kind })) return undefined;
  const text = form === undefined ? '' : body.toString('utf8').trim().replace(EMPTY_BODY, '');
  const names = [...Object.keys(request.query), ...new URLSearchParams(text).keys()];
  const unknown = names.find((name) => !form?.includes(name));
  if (unknown === undefined) return undefined;
  return `${unknown.slice(0, 100)}: unknown parameter; the valid parameters here are: ${form?.join(', ') || 'none'}`;
}

async function readCall(
  endpoint: Endpoint,
  bodyBytes: number,
  request: Request,
  response: Response,
): Promise<WriteCall | undefined> {
  const body = await readBody(request, bodyBytes);
  if (!body.ok) {
    response.setHeader('Connection', 'close');
    sendError(response, body.refusal.status, body.refusal.message);
    return undefined;
  }
  const { role } = request.params as { readonly role?: string | readonly string[] };
  const rest = typeof role === 'string' ? role : (role ?? []).join('/');
  const { kind, read } = endpoint;
  const asked = read({ body: body.value, rest });
  const call = asked.ok
    ? parseOperatorCall({ type: kind, [kind.toLowerCase()]: asked.value })
    : asked;
  const fault = call.ok ? parameterFault(endpoint, request, body.value) : call.refusal;
  if (fault !== undefined) sendError(response, 400, fault);
  return call.ok && fault === undefined ? (call.value as WriteCall) : undefined;
}

async function perform(
  write: CallWriter,
  call: WriteCall,
  principal: Principal,
  response: Response,
): Promise<void> {
  try {
    const refusal = await write(call, principal);
    const status = statusOfWrite(call.kind, refusal);
    if (refusal === undefined) response.status(status).end();
    else sendError(response, status, refusal.message);
  } catch (error) {
    if (!(error instanceof ReviewUnavailable)) throw error;
    sendError(response, 503, error.message);
  }
}
