import { type Request, type Response, Router } from 'express';
import { parseJson, readBody } from '../../../../common/http/jsonBody.ts';
import { limitOf } from '../../../../common/http/rateLimit.ts';
import { withSeenMoves } from '../../../../common/model/whatIfText.ts';
import type { AccessScope } from '../../../../common/ports/access.ts';
import {
  IMAGINED_KINDS,
  ImaginedHead,
  ImaginedWorkload,
  RESTRICTED,
  WHAT_IF_ADMIT_PATH,
  WHAT_IF_PATH,
  WHAT_IF_RECLAIM_PATH,
  WHAT_IF_WORKLOAD_PATH,
} from '../../../../common/schema/http/whatIf.ts';
import { PERSISTENT_VOLUME_CLAIMS, PODS } from '../../../../common/schema/kubeKinds.ts';
import { faultOf } from '../../../../common/schema/mesos/lenient.ts';
import { SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { kindEntryOf, schemaFaultOf } from '../../../../common/schema/schemaFault.ts';
import type { ImaginedOwner } from '../../guests/whatIf/whatIfOwner.ts';
import type { ImaginedJob, WhatIf } from '../../jobs/whatIf/types.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed, sendError } from '../errors.ts';
import { podAccess, podKeyOf } from '../feed/rowAccess.ts';
import { type Caller, reviewVisibility, seenRows } from '../feed/seenRows.ts';
import { answerAdmission, answerReclaim } from './answerReclaim.ts';
import { answeredElsewhere, createGuard, tooManyRequests } from './guard.ts';

/** The maximum size of an object in etcd. */
const JOB_BYTES = 1.5 * 1024 * 1024;
/**
 * Rate limit shared by all callers. Each answer evaluates every agent, and this work runs in the
 * same process that makes offers.
 */
const ANSWERS_PER_SECOND = 2;
/** The preview of an admission indexes all tasks again, which takes a second for 50,000. */
const ADMISSIONS_PER_SECOND = 0.2;
const BURST = 5;
const FEWEST_PERMISSIONS = { mayReadClaims: false, hidesOtherNamespaces: true };
const READ_CLAIMS = { group: '', resource: PERSISTENT_VOLUME_CLAIMS.plural, verb: 'get' };

/**
 * Predicts the result of applying a job, turning reclaim on, or admitting a namespace. To ask about
 * a job, the caller must be allowed to list jobs in its namespace.
 */
export function whatIfRoutes(context: RouteContext): Router {
  const router = Router({ strict: true, caseSensitive: true });
  const { whatIf, whatIfOwner, clock, log } = context;
  if (whatIf === undefined) return router;
  const guard = createGuard(context);
  const limit = limitOf(clock, ANSWERS_PER_SECOND, BURST);
  const admit = async (request: Request, response: Response) => {
    const leadership = context.leadership();
    if (answeredElsewhere(leadership, request, response)) return undefined;
    if (leadership.hub !== undefined) return await guard(request, response);
    sendError(response, 503, 'The leader has not finished recovery');
    return undefined;
  };
  for (const [path, answer, rate] of [
    [WHAT_IF_RECLAIM_PATH, answerReclaim, limit],
    [WHAT_IF_ADMIT_PATH, answerAdmission, limitOf(clock, ADMISSIONS_PER_SECOND, BURST)],
  ] as const) {
    router.post(path, async (request, response) => {
      const principal = await admit(request, response);
      const json = principal && (await readJson(request, response));
      if (principal === undefined || json === undefined) return;
      if (rate.take('')) await answer(context, { principal, response }, json.value);
      else tooManyRequests(response);
    });
    router.all(path, methodNotAllowed('POST'));
  }
  const serve = (path: string, read: (body: unknown) => Question | string): void => {
    router.post(path, async (request, response) => {
      const principal = await admit(request, response);
      if (principal === undefined) return;
      const json = await readJson(request, response);
      if (json === undefined) return;
      const asked = read(json.value);
      if (typeof asked === 'string') {
        sendError(response, 400, asked);
        return;
      }
      const caller = { principal, response };
      const permissions = await permissionsOf(context, caller, asked);
      if (permissions === undefined) return;
      if (!limit.take('')) {
        tooManyRequests(response);
        return;
      }
      const limits = request.query[RESTRICTED] === undefined ? {} : FEWEST_PERMISSIONS;
      const answer = await asked
        .answer({ ...permissions, ...limits })
        .catch((error: unknown): undefined => {
          log.warn('a what-if question could not be answered', { error });
          sendError(response, 503, 'The what-if request could not be evaluated; retry later');
        });
      const part = answer && (await withSeenVictims(context, caller, answer));
      if (part !== undefined) response.json(part);
    });
    router.all(path, methodNotAllowed('POST'));
  };
  serve(WHAT_IF_PATH, (body) => readJob(body, whatIf));
  if (whatIfOwner) serve(WHAT_IF_WORKLOAD_PATH, (body) => readWorkload(body, whatIfOwner));
  return router;
}

/**
 * Reads the caller's permissions, which determine what the answer may reveal. Returns undefined if
 * an error was sent.
 */
async function permissionsOf(
  context: RouteContext,
  caller: Caller,
  { ref, namespace }: Question,
): Promise<Permissions | undefined> {
  const { principal, response } = caller;
  const own: AccessScope = { ref, namespace };
  const all: AccessScope = { ref: SERVICE_JOBS };
  const visibility = await reviewVisibility(context, caller, [own, all]);
  if (visibility === undefined) return undefined;
  if (!visibility.sees(own)) {
    const right = `list ${[ref.plural, ref.group || []].flat().join('.')} in namespace ${namespace}`;
    sendError(response, 403, `You may not ${right}`);
    return undefined;
  }
  const verdict = await context.operatorApi.access.may(principal, { ...READ_CLAIMS, namespace });
  const mayReadClaims = verdict.kind === 'allowed';
  return { mayReadClaims, hidesOtherNamespaces: !visibility.sees(all) };
}

/**
 * Removes the victims and moved tasks that the caller may not see, and reports only their number.
 * Returns undefined if an error response was sent.
 */
async function withSeenVictims(
  context: RouteContext,
  caller: Caller,
  answer: WhatIf,
): Promise<object | undefined> {
  const { preempts, moves } = answer;
  if (preempts === undefined && moves === undefined) return answer;
  const { views } = context;
  const frameworks = views.frameworkAccesses();
  const accessOf = ({ pod }: { readonly pod: string }): AccessScope =>
    podAccess(views.podScope(podKeyOf(pod)), frameworks);
  const rows = [...(preempts?.victims ?? []), ...(moves?.tasks ?? [])];
  const found = await seenRows(context, caller, { rows, accessOf });
  if (found === undefined) return undefined;
  if (found.seen.length === rows.length) return answer;
  const seen = new Set(found.seen.map(({ pod }) => pod));
  const victims = preempts?.victims.filter(({ pod }) => seen.has(pod)) ?? [];
  return {
    ...answer,
    preempts: preempts && {
      ...preempts,
      victims,
      hiddenVictims: preempts.victims.length - victims.length,
    },
    moves: moves && withSeenMoves(moves, (pod) => seen.has(pod)),
    ...found.note,
  };
}

type Permissions = Pick<ImaginedJob, 'mayReadClaims' | 'hidesOtherNamespaces'>;

/** A valid request. The caller must be allowed to list `ref` in `namespace`. */
interface Question extends Pick<AccessScope, 'ref'> {
  readonly namespace: string;
  readonly answer: (permissions: Permissions) => Promise<WhatIf>;
}

async function readJson(request: Request, response: Response) {
  const body = await readBody(request, JOB_BYTES);
  const json = body.ok ? parseJson(body.value) : body;
  if (!json.ok) {
    response.setHeader('Connection', 'close');
    sendError(response, json.refusal.status, json.refusal.message);
    return undefined;
  }
  return json;
}

/** Returns the question, or what is wrong with the body. */
function readJob(body: unknown, whatIf: NonNullable<RouteContext['whatIf']>): Question | string {
  const head = ImaginedHead.safeParse(body);
  if (!head.success) return faultOf(head.error, 'job');
  const { kind, metadata } = head.data;
  const { spec } = body as ImaginedJob['job'];
  const job = { ...head.data, spec } as ImaginedJob['job'];
  const ref = IMAGINED_KINDS[kind];
  const entry = kindEntryOf(ref);
  const fault = entry && schemaFaultOf(entry, job);
  if (fault !== undefined) return fault.message;
  return { ref, namespace: metadata.namespace, answer: (may) => whatIf({ kind, job, ...may }) };
}

function readWorkload(
  body: unknown,
  whatIf: NonNullable<RouteContext['whatIfOwner']>,
): Question | string {
  const read = ImaginedWorkload.safeParse(body);
  if (!read.success) return faultOf(read.error, 'workload');
  const object = read.data as ImaginedOwner['object'];
  const { namespace } = read.data.metadata;
  return { ref: PODS, namespace, answer: (may) => whatIf({ object, ...may }) };
}
