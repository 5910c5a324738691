import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import { Refused, sendText, taken } from '../http/reply.ts';
import { ask } from '../kube/cluster.ts';
import { decideKubeCall } from '../kube/decideKubeCall.ts';
import type { ApiContext, Handler } from './context.ts';

/** Maximum request size in etcd. */
const MAX_BODY_BYTES = 1_572_864;
const TYPES = [
  'application/json',
  'application/merge-patch+json',
  'application/json-patch+json',
  'application/apply-patch+yaml',
];

/**
 * Forwards an allow-list of calls to the API server with the user's credentials, and returns the
 * responses unchanged.
 */
export function kubeHandler({ cluster, allowsActions, sessions }: ApiContext): Handler {
  return async ({ session, query, request, response }) => {
    const { method } = request;
    const path = (request.originalUrl.split('?', 1)[0] ?? '').replace(/^.*?\/api\/kube\//, '');
    const isReview = path.endsWith('/selfsubjectaccessreviews');
    if (method !== 'GET' && !isReview && !allowsActions)
      throw new Refused(403, 'this console was started with --read-only; use kubectl');
    const body = method === 'GET' ? undefined : await bodyOf(request);
    const call = decideKubeCall({ method, path, query, body: body?.json });
    if (!call.ok) throw new Refused(403, call.refusal);
    const reply = await ask(cluster, session.identity, {
      ...call.value,
      ...(body === undefined || body.text === ''
        ? {}
        : { body: body.text, contentType: body.contentType }),
    });
    if (reply.status === 401) sessions.end(session.id);
    await sendText(request, response, reply.text, reply.status);
  };
}

async function bodyOf(
  request: Parameters<Handler>[0]['request'],
): Promise<{ readonly text: string; readonly json: unknown; readonly contentType: string }> {
  const [contentType = ''] = (request.headers['content-type'] ?? 'application/json').split(';', 1);
  if (!TYPES.includes(contentType))
    throw new Refused(415, `Content-Type must be one of ${TYPES.join(', ')}, not ${contentType}`);
  const body = taken(await readBody(request, MAX_BODY_BYTES));
  const json = body.length === 0 ? undefined : taken(parseJson(body));
  return { text: body.toString('utf8'), json, contentType };
}
