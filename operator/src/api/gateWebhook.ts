import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { z } from 'zod';
import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import { ADMISSION_GATE, OWN_DEADLINE } from '../../../common/model/guest.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { pathOf, refuseMethod, sendError, sendThrownError } from './errors.ts';

/** The API server accepts objects of up to 3 MiB, and adds the request's details. */
const MAX_REVIEW_BYTES = 4 * 1024 * 1024;

const Gates = z.array(z.object({ name: z.string() })).default([]);
const NewPod = z.object({
  spec: z.object({ nodeName: z.string().default(''), schedulingGates: Gates }),
});
const Job = z.object({ spec: z.object({ activeDeadlineSeconds: z.int() }) });

/** Returns the JSON patch that adds the gate, or removes it from a Pod that has since got a node. */
function gatePatch({ spec }: z.infer<typeof NewPod>): readonly object[] {
  const others = spec.schedulingGates.filter(({ name }) => name !== ADMISSION_GATE);
  const value = spec.nodeName === '' ? [...others, { name: ADMISSION_GATE }] : others;
  return [{ op: 'add', path: '/spec/schedulingGates', value }];
}

/** Returns the JSON patch that keeps a Job's extended deadline, and records the applied value as its own. */
const deadlinePatch = (job: z.infer<typeof Job>, old: z.infer<typeof Job>): readonly object[] => [
  { op: 'add', path: '/spec/activeDeadlineSeconds', value: old.spec.activeDeadlineSeconds },
  {
    op: 'add',
    path: `/metadata/annotations/${OWN_DEADLINE.replace('/', '~1')}`,
    value: String(job.spec.activeDeadlineSeconds),
  },
];

interface Route {
  readonly subject: string;
  readonly review: z.ZodType<{ readonly uid: string; readonly patch: readonly object[] }>;
}

const ROUTES: ReadonlyMap<string, Route> = new Map(
  Object.entries({
    '/gate': {
      subject: 'a new Pod',
      review: z
        .object({ request: z.object({ uid: z.string(), object: NewPod }) })
        .transform(({ request: { uid, object } }) => ({ uid, patch: gatePatch(object) })),
    },
    '/deadline': {
      subject: 'a changed Job',
      review: z
        .object({ request: z.object({ uid: z.string(), object: Job, oldObject: Job }) })
        .transform(({ request: { uid, object, oldObject } }) => ({
          uid,
          patch: deadlinePatch(object, oldObject),
        })),
    },
  }),
);

/**
 * The admission webhook for API servers without MutatingAdmissionPolicy. An answer depends only on
 * its request, so every replica serves it, and callers need no credentials.
 * Does not: check exemptions. The API server does, by the conditions in the chart.
 */
export const createGateWebhook =
  (log: Logger): RequestListener =>
  (request, response) => {
    answer(request, response).catch((error: unknown) =>
      sendThrownError(log, error, request, response),
    );
  };

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const route = ROUTES.get(pathOf(request));
  if (route === undefined) return sendError(response, 404, 'No such path');
  if (request.method !== 'POST') return refuseMethod(request, response, ['POST']);
  const body = await readBody(request, MAX_REVIEW_BYTES);
  const json = body.ok ? parseJson(body.value) : body;
  if (!json.ok) return sendError(response, json.refusal.status, json.refusal.message);
  const review = route.review.safeParse(json.value);
  if (!review.success)
    return sendError(response, 400, `The body is not the AdmissionReview of ${route.subject}`);
  const { uid } = review.data;
  const patch = Buffer.from(JSON.stringify(review.data.patch)).toString('base64');
  response.setHeader('Content-Type', 'application/json');
  response.end(
    JSON.stringify({
      apiVersion: 'admission.k8s.io/v1',
      kind: 'AdmissionReview',
      response: { uid, allowed: true, patchType: 'JSONPatch', patch },
    }),
  );
}
