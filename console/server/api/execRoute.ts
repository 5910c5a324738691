import { z } from 'zod';
import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { parseKey } from '../../../common/model/keys.ts';
import { faultOf } from '../../../common/schema/mesos/lenient.ts';
import { runCommand } from '../exec/runCommand.ts';
import { EventStream } from '../http/eventStream.ts';
import { Refused, taken } from '../http/reply.ts';
import { OBJECT_NAME as NAME } from '../kube/cluster.ts';
import { may } from '../kube/reviews.ts';
import type { Session } from '../session/sessions.ts';
import type { ApiContext, Handler } from './context.ts';

const MAX_BODY_BYTES = 64 * 1024;
const MAX_MS = 10 * 60_000;

const Run = z.strictObject({
  pod: z.string().regex(new RegExp(`^${NAME}/${NAME}$`), 'must be NAMESPACE/NAME'),
  container: z
    .string()
    .regex(new RegExp(`^${NAME}$`))
    .optional(),
  command: z.string().min(1).max(16_384),
});

/** Runs a command in a Pod and streams its output. Each user can run one command at a time. */
export function execHandler({ cluster, clock, allowsActions }: ApiContext): Handler {
  const busy = new WeakSet<Session>();
  return async ({ session, request, response }) => {
    if (!allowsActions)
      throw new Refused(403, 'this console was started with --read-only; use kubectl');
    const run = Run.safeParse(taken(parseJson(taken(await readBody(request, MAX_BODY_BYTES)))));
    if (!run.success) throw new Refused(400, faultOf(run.error));
    const { pod, container, command } = run.data;
    const { namespace, name } = parseKey(pod);
    const attributes = { group: '', resource: 'pods', subresource: 'exec', namespace, name };
    // Check `create` here: older API servers check only `get` for a WebSocket, and read-only users
    // often have `get`.
    if (!(await may(cluster, session.identity, { ...attributes, verb: 'create' })))
      throw new Refused(403, `you may not: create pods/exec "${name}" in namespace "${namespace}"`);
    if (busy.has(session))
      throw new Refused(
        409,
        'your previous command is still running; stop it, or wait until it has ended',
      );
    busy.add(session);
    const closing = new AbortController();
    const late = clock.setTimer(MAX_MS, () => closing.abort(new Error('it ran for too long')));
    const signal = AbortSignal.any([session.signal, closing.signal]);
    const onClose = (): void => closing.abort(new Error('the page was closed'));
    const stream = new EventStream(response, { clock, signal: session.signal, onClose });
    try {
      const end = await runCommand(
        { pod, container, command: ['sh', '-c', command] },
        {
          cluster,
          identity: session.identity,
          signal,
          onOutput: (output) => stream.send('output', JSON.stringify(output)),
        },
      );
      stream.send('end', JSON.stringify(end));
    } catch (error) {
      const text = errorMessage(error);
      stream.send('end', JSON.stringify({ code: null, text }));
    } finally {
      late();
      busy.delete(session);
      stream.end();
    }
  };
}
