import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { z } from 'zod';
import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import { ADMISSION_GATE, OWN_DEADLINE } from '../../../common/model/guest.ts';
import { QUEUE_LABEL, RESUMED_FOR } from '../../../common/model/queues.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { hasQueues, isSuspended, queueOf } from '../../../common/schema/queuedKinds.ts';
import { asBorrower, withLentCpuAsLimit } from '../tasks/borrowerShape.ts';
import { pathOf, refuseMethod, sendError, sendThrownError } from './errors.ts';
import { refuseAddedFields, type TemplateJudge, TemplateRequest } from './templateFields.ts';

/** The API server accepts objects of up to 3 MiB, and adds the request's details. */
const MAX_REVIEW_BYTES = 4 * 1024 * 1024;

const Gates = z.array(z.object({ name: z.string() })).default([]);
const NewPod = z.object({
  spec: z.object({ nodeName: z.string().default(''), schedulingGates: Gates }),
});
const Amounts = z.record(z.string(), z.string()).default({});
const Resources = z.looseObject({ requests: Amounts, limits: Amounts }).prefault({});
const Container = z.object({
  name: z.string().default(''),
  image: z.string().default(''),
  restartPolicy: z.string().exactOptional(),
  resources: Resources,
});
const Containers = z.array(Container).default([]);
const Borrower = z.object({
  spec: z.object({ resources: Resources, containers: Containers, initContainers: Containers }),
});
const Job = z.object({ spec: z.object({ activeDeadlineSeconds: z.int() }) });
const Marks = z.record(z.string(), z.string()).default({});
const Suspension = z.object({ suspend: z.boolean().default(false) });
const Queued = z.object({
  uid: z.string(),
  namespace: z.string().regex(/^[a-z0-9-]{1,63}$/),
  options: z.object({ fieldManager: z.string().optional() }).nullish(),
  object: z.object({
    metadata: z.object({ labels: Marks, annotations: Marks }),
    spec: Suspension.extend({ runPolicy: Suspension.exactOptional() }),
  }),
});

/** Returns the JSON patch that adds the gate, or removes it from a Pod that has since got a node. */
function gatePatch({ spec }: z.infer<typeof NewPod>): readonly object[] {
  const others = spec.schedulingGates.filter(({ name }) => name !== ADMISSION_GATE);
  const value = spec.nodeName === '' ? [...others, { name: ADMISSION_GATE }] : others;
  return [{ op: 'add', path: '/spec/schedulingGates', value }];
}

/** Returns the JSON patch that gives a Pod the resources of `spec`. */
const resourcesPatch = (spec: Pod['spec']): readonly object[] =>
  (['containers', 'initContainers'] as const).flatMap((list) =>
    (spec[list] ?? []).map(({ resources: value }, index) => ({
      op: 'add',
      path: `/spec/${list}/${index}/resources`,
      value,
    })),
  );

/** Returns the JSON patch that keeps a Job's extended deadline, and records the applied value as its own. */
const deadlinePatch = (job: z.infer<typeof Job>, old: z.infer<typeof Job>): readonly object[] => [
  { op: 'add', path: '/spec/activeDeadlineSeconds', value: old.spec.activeDeadlineSeconds },
  {
    op: 'add',
    path: `/metadata/annotations/${OWN_DEADLINE.replace('/', '~1')}`,
    value: String(job.spec.activeDeadlineSeconds),
  },
];

const resumePatch = ({ object: { metadata, spec }, options }: z.infer<typeof Queued>) => [
  { op: 'add', path: spec.runPolicy ? '/spec/runPolicy/suspend' : '/spec/suspend', value: false },
  {
    op: 'add',
    path: '/metadata/annotations',
    value: { ...metadata.annotations, [RESUMED_FOR]: options?.fieldManager ?? '' },
  },
];

/** Returns the JSON patch that does what Kueue does for an object in this queue. */
function queuePatch(request: z.infer<typeof Queued>, queue: string): readonly object[] {
  const { labels } = request.object.metadata;
  const named = { op: 'add', path: '/metadata/labels', value: { ...labels, [QUEUE_LABEL]: queue } };
  return [
    ...(QUEUE_LABEL in labels ? [] : [named]),
    ...(isSuspended(request.object) ? resumePatch(request) : []),
  ];
}

type Verdict = { readonly patch: readonly object[] } | { readonly refusal: string | undefined };

interface Route {
  readonly subject: string;
  readonly review: z.ZodType<{ readonly uid: string } & Verdict>;
}

const borrowRoute = (shape: typeof asBorrower): Route => ({
  subject: 'a new Pod',
  review: z
    .object({ request: z.object({ uid: z.string(), object: Borrower }) })
    .transform(({ request: { uid, object } }) => ({
      uid,
      patch: resourcesPatch(shape(object.spec)),
    })),
});

const ROUTES: ReadonlyMap<string, Route> = new Map(
  Object.entries({
    '/gate': {
      subject: 'a new Pod',
      review: z
        .object({ request: z.object({ uid: z.string(), object: NewPod }) })
        .transform(({ request: { uid, object } }) => ({ uid, patch: gatePatch(object) })),
    },
    '/borrow': borrowRoute(asBorrower),
    '/borrow-limited': borrowRoute((spec) => withLentCpuAsLimit(asBorrower(spec))),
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

const resumeRoute = (kube: Pick<KubeApi, 'get'>): Route => ({
  subject: 'a queued object',
  review: z.object({ request: Queued }).transform(async ({ request }) => {
    const { metadata } = await kube.get(NAMESPACES, { name: request.namespace });
    const queue = hasQueues(metadata) ? queueOf(request.object.metadata, metadata) : undefined;
    return { uid: request.uid, patch: queue === undefined ? [] : queuePatch(request, queue) };
  }),
});

const templateRoute = (judge: TemplateJudge): Route => ({
  subject: 'an object with a podTemplate',
  review: z.object({ request: TemplateRequest }).transform(async ({ request }) => ({
    uid: request.uid,
    refusal: await refuseAddedFields(judge, request),
  })),
});

/**
 * The admission webhook. It checks the fields of podTemplates, and changes objects for API servers
 * without MutatingAdmissionPolicy. An answer depends only on its request and on the API server, so
 * every replica serves it, and callers need no credentials.
 * Does not: check exemptions. The API server does, by the conditions in the chart.
 */
export function createGateWebhook(log: Logger, cluster?: TemplateJudge): RequestListener {
  const routes = new Map(ROUTES);
  if (cluster)
    routes.set('/resume', resumeRoute(cluster.kube)).set('/templates', templateRoute(cluster));
  return (request, response) => {
    answer(request, response, routes.get(pathOf(request))).catch((error: unknown) =>
      sendThrownError(log, error, request, response),
    );
  };
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  route: Route | undefined,
): Promise<void> {
  if (route === undefined) return sendError(response, 404, 'No such path');
  if (request.method !== 'POST') return refuseMethod(request, response, ['POST']);
  const body = await readBody(request, MAX_REVIEW_BYTES);
  const json = body.ok ? parseJson(body.value) : body;
  if (!json.ok) return sendError(response, json.refusal.status, json.refusal.message);
  const review = await route.review.safeParseAsync(json.value);
  if (!review.success)
    return sendError(response, 400, `The body is not the AdmissionReview of ${route.subject}`);
  response.setHeader('Content-Type', 'application/json');
  response.end(
    JSON.stringify({
      apiVersion: 'admission.k8s.io/v1',
      kind: 'AdmissionReview',
      response: { uid: review.data.uid, ...responseTo(review.data) },
    }),
  );
}

function responseTo(verdict: Verdict): object {
  if ('patch' in verdict) {
    const patch = Buffer.from(JSON.stringify(verdict.patch)).toString('base64');
    return { allowed: true, patchType: 'JSONPatch', patch };
  }
  const { refusal: message } = verdict;
  return message === undefined ? { allowed: true } : { allowed: false, status: { message } };
}
