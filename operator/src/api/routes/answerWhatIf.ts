import type { Response } from 'express';
import { withSeenMoves } from '../../../../common/model/whatIfText.ts';
import type { AccessScope } from '../../../../common/ports/access.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { NAMESPACES, PERSISTENT_VOLUME_CLAIMS } from '../../../../common/schema/kubeKinds.ts';
import { QUOTAS, ROLES, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import type { ImaginedManifest, ManifestAnswer, WhatIf } from '../../whatIf/types.ts';
import type { RouteContext } from '../context.ts';
import { sendError } from '../errors.ts';
import { podAccess, podKeyOf } from '../feed/rowAccess.ts';
import { type Caller, reviewVisibility, seenRows } from '../feed/seenRows.ts';
import type { Question } from './readWhatIf.ts';

/** An imagined Role or Quota would show the use of any role, so it counts only for those who see them all. */
const POLICIES = [{ ref: ROLES }, { ref: QUOTAS }];
const READ_CLAIMS = { group: '', resource: PERSISTENT_VOLUME_CLAIMS.plural, verb: 'get' };

/** The part of a question that the caller may ask. */
interface Reviewed extends Pick<ImaginedManifest, 'workloads'>, Pick<Question, 'objects'> {
  /** For each workload of the question, why the caller may not ask about it. */
  readonly refusals: readonly (string | undefined)[];
}

/**
 * Reads the caller's permissions, which determine what the answer may reveal. Returns undefined if
 * an error was sent. With `isRestricted`, the answer reveals what it would to the least privileged.
 */
export async function reviewQuestion(
  context: RouteContext,
  caller: Caller,
  { workloads, objects }: Question,
  isRestricted: boolean,
): Promise<Reviewed | undefined> {
  const all: AccessScope = { ref: SERVICE_JOBS };
  const scopes = workloads.map(({ ref, namespace }) => ({ ref, namespace }));
  const visibility = await reviewVisibility(context, caller, [...scopes, all, ...POLICIES]);
  if (visibility === undefined) return undefined;
  const refusals = scopes.map(({ ref, namespace }) =>
    visibility.sees({ ref, namespace })
      ? undefined
      : `You may not list ${[ref.plural, ref.group || []].flat().join('.')} in namespace ${namespace}`,
  );
  const allowed = workloads.filter((_workload, index) => refusals[index] === undefined);
  if (allowed.length === 0 && objects === undefined) {
    sendError(caller.response, 403, refusals[0] ?? '');
    return undefined;
  }
  const readsClaims = new Map<string, boolean>();
  for (const namespace of new Set(allowed.map((workload) => workload.namespace))) {
    const { access } = context.operatorApi;
    const verdict = await access.may(caller.principal, { ...READ_CLAIMS, namespace });
    readsClaims.set(namespace, verdict.kind === 'allowed' && !isRestricted);
  }
  const hidesOtherNamespaces = isRestricted || !visibility.sees(all);
  const seesPolicies = !isRestricted && POLICIES.every((scope) => visibility.sees(scope));
  const shown = (object: KubeObject): KubeObject[] => {
    const { kind = '', metadata } = object;
    // The answer would say whether a Namespace changes the terms of Pods that run in it.
    if (kind === NAMESPACES.kind && hidesOtherNamespaces && !readsClaims.has(metadata.name))
      return [];
    const isClosed = !seesPolicies && POLICIES.some(({ ref }) => ref.kind === kind);
    const name = `${metadata.name} (the caller may not list Roles and Quotas)`;
    // Without its apiVersion it is of an unknown kind, which the answer reports as left out.
    return [isClosed ? { kind, metadata: { name } } : object];
  };
  return {
    refusals,
    workloads: allowed.map(({ imagined, namespace }) => ({
      ...imagined,
      mayReadClaims: readsClaims.get(namespace) === true,
      hidesOtherNamespaces,
    })),
    ...(objects && { objects: objects.flatMap(shown) }),
  };
}

/** Sends the answer. It has only the number of the victims and moved tasks that the caller may not see. */
export async function answerQuestion(
  context: RouteContext,
  caller: Caller & { readonly response: Response },
  reviewed: Reviewed,
): Promise<void> {
  const { views, log } = context;
  const predicted = await predict(context, reviewed).catch((error: unknown): undefined => {
    log.warn('a what-if question could not be answered', { error });
  });
  if (predicted === undefined)
    return sendError(
      caller.response,
      503,
      'The what-if request could not be evaluated; retry later',
    );
  const rows = predicted.answers.flatMap(({ preempts, moves }) => [
    ...(preempts?.victims ?? []),
    ...(moves?.tasks ?? []),
  ]);
  const frameworks = views.frameworkAccesses();
  const accessOf = ({ pod }: { readonly pod: string }): AccessScope =>
    podAccess(views.podScope(podKeyOf(pod)), frameworks);
  const found = await seenRows(context, caller, { rows, accessOf });
  if (found === undefined) return;
  const seen = new Set(found.seen.map(({ pod }) => pod));
  const shown = predicted.answers.map((answer) =>
    found.seen.length === rows.length ? answer : withSeenVictims(answer, seen),
  );
  if (reviewed.objects === undefined) {
    caller.response.json({ ...shown[0], ...found.note });
    return;
  }
  const answers = reviewed.refusals.map((refused) => (refused ? { refused } : shown.shift()));
  caller.response.json({ answers, notes: predicted.notes, ...found.note });
}

async function predict(
  { whatIf, whatIfManifest }: RouteContext,
  { workloads, objects }: Reviewed,
): Promise<ManifestAnswer | undefined> {
  const [first] = workloads;
  if (first === undefined) return { answers: [], notes: [] };
  if (objects !== undefined) return await whatIfManifest?.({ workloads, objects });
  return whatIf && { answers: [await whatIf(first)], notes: [] };
}

function withSeenVictims({ preempts, moves, ...answer }: WhatIf, seen: ReadonlySet<string>) {
  const victims = preempts?.victims.filter(({ pod }) => seen.has(pod)) ?? [];
  return {
    ...answer,
    preempts: preempts && {
      ...preempts,
      victims,
      hiddenVictims: preempts.victims.length - victims.length,
    },
    moves: moves && withSeenMoves(moves, (pod) => seen.has(pod)),
  };
}
