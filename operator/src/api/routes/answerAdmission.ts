import type { Response } from 'express';
import { guardOfJobs } from '../../../../common/access/entryKind.ts';
import { markPartial } from '../../../../common/http/markPartial.ts';
import type { AccessScope } from '../../../../common/ports/access.ts';
import { ImaginedAdmission, type ReclaimPreview } from '../../../../common/schema/http/whatIf.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import { faultOf } from '../../../../common/schema/mesos/lenient.ts';
import { FRAMEWORKS, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import type { RouteContext } from '../context.ts';
import { sendError } from '../errors.ts';
import { podAccess, podKeyOf } from '../feed/rowAccess.ts';
import { type Caller, reviewVisibility } from '../feed/seenRows.ts';

type RouteCaller = Caller & { readonly response: Response };

/** Answers what the admission of a namespace would do, to a caller that may list its Pods. */
export async function answerAdmission(
  context: RouteContext,
  caller: RouteCaller,
  body: unknown,
): Promise<void> {
  const question = ImaginedAdmission.safeParse(body);
  if (!question.success) {
    sendError(caller.response, 400, faultOf(question.error, 'question'));
    return;
  }
  const namespaces = [...new Set([question.data.namespace, ...question.data.others])];
  const lists = namespaces.map((namespace) => ({ ref: PODS, namespace }));
  const visibility = await reviewVisibility(context, caller, lists);
  if (visibility === undefined) return;
  const hidden = lists.find((pods) => !visibility.sees(pods));
  if (hidden === undefined)
    await sendVisible(context, caller, await context.whatIfAdmit?.(...namespaces));
  else sendError(caller.response, 403, `You may not list pods in namespace ${hidden.namespace}`);
}

/** Names only the tasks and jobs that the caller may list, and counts the other tasks. */
async function sendVisible(context: RouteContext, caller: RouteCaller, preview?: ReclaimPreview) {
  if (preview === undefined) {
    sendError(caller.response, 503, 'The leader has not read all jobs yet; retry later');
    return;
  }
  const { views } = context;
  const frameworks = views.frameworkAccesses();
  const rows = preview.victims.map((victim) => ({
    victim,
    pod: podAccess(views.podScope(podKeyOf(victim.pod)), frameworks),
    job: jobKeyAccess(victim.forJob),
  }));
  const visibility = await reviewVisibility(
    context,
    caller,
    rows.flatMap(({ pod, job }) => [pod, job]),
  );
  if (visibility === undefined) return;
  const victims = rows
    .filter(({ pod }) => visibility.sees(pod))
    .map(({ victim, job }) => (visibility.sees(job) ? victim : { ...victim, forJob: undefined }));
  const hiddenVictims = rows.length - victims.length;
  const partial = hiddenVictims > 0 || victims.some(({ forJob }) => forJob === undefined);
  if (partial) markPartial(caller.response);
  caller.response.json({ ...preview, victims, ...(partial && { hiddenVictims, partial }) });
}

function jobKeyAccess(key = ''): AccessScope {
  const [kind = '', namespace] = key.split('/');
  const ref = kind === FRAMEWORKS.kind ? FRAMEWORKS : guardOfJobs(kind);
  return ref === undefined ? { ref: SERVICE_JOBS } : { ref, namespace };
}
