import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { z } from 'zod';
import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import { ADMISSION_GATE, RELEASE_RECORD } from '../../../common/model/releaseRecord.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { pathOf, refuseMethod, sendError, sendThrownError } from './errors.ts';

/** The API server accepts objects of up to 3 MiB, and adds the request's details. */
const MAX_REVIEW_BYTES = 4 * 1024 * 1024;

const Strings = z.record(z.string(), z.string()).default({});
const NewPod = z.object({
  metadata: z.object({ labels: Strings, annotations: Strings }),
  spec: z.object({ schedulingGates: z.array(z.object({ name: z.string() })).default([]) }),
});
const Review = z.object({ request: z.object({ uid: z.string(), object: NewPod }) });

/** Returns the operations of a JSON patch. */
type Mutation = (pod: z.infer<typeof NewPod>) => readonly object[];

const addGate: Mutation = ({ spec }) => {
  const others = spec.schedulingGates.filter(({ name }) => name !== ADMISSION_GATE);
  return [
    { op: 'add', path: '/spec/schedulingGates', value: [...others, { name: ADMISSION_GATE }] },
  ];
};

const removeRecord: Mutation = ({ metadata }) =>
  (['labels', 'annotations'] as const).flatMap((field) =>
    RELEASE_RECORD[field]
      .filter((key) => key in metadata[field])
      .map((key) => ({ op: 'remove', path: `/metadata/${field}/${key.replace('/', '~1')}` })),
  );

/** The chart's `mezzo.guests.mutations` has the same changes in CEL, under these names. */
const MUTATIONS = new Map([
  ['/gate', addGate],
  ['/copies', removeRecord],
]);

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
  const mutate = MUTATIONS.get(pathOf(request));
  if (mutate === undefined) return sendError(response, 404, 'No such path');
  if (request.method !== 'POST') return refuseMethod(request, response, ['POST']);
  const body = await readBody(request, MAX_REVIEW_BYTES);
  const json = body.ok ? parseJson(body.value) : body;
  if (!json.ok) return sendError(response, json.refusal.status, json.refusal.message);
  const review = Review.safeParse(json.value);
  if (!review.success)
    return sendError(response, 400, 'The body is not the AdmissionReview of a new Pod');
  const { uid, object } = review.data.request;
  const patch = Buffer.from(JSON.stringify(mutate(object))).toString('base64');
  response.setHeader('Content-Type', 'application/json');
  response.end(
    JSON.stringify({
      apiVersion: 'admission.k8s.io/v1',
      kind: 'AdmissionReview',
      response: { uid, allowed: true, patchType: 'JSONPatch', patch },
    }),
  );
}
