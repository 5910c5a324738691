import { z } from 'zod';
import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { faultOf } from '../../../common/schema/mesos/lenient.ts';
import { ExecTarget, requireExec } from '../exec/requireExec.ts';
import { runCommand } from '../exec/runCommand.ts';
import { EventStream } from '../http/eventStream.ts';
import { Refused, taken } from '../http/reply.ts';
import type { Session } from '../session/sessions.ts';
import type { ApiContext, Handler } from './context.ts';

const MAX_BODY_BYTES = 64 * 1024;
const MAX_MS = 10 * 60_000;

const Run = ExecTarget.extend({ command: z.string().min(1).max(16_384) });

/** Runs a command in a Pod and streams its output. Each user can run one command at a time. */
export function execHandler({ cluster, clock, allowsActions }: ApiContext): Handler {
  const busy = new WeakSet<Session>();
  return async ({ session, request, response }) => {
    const run = Run.safeParse(taken(parseJson(taken(await readBody(request, MAX_BODY_BYTES)))));
    if (!run.success) throw new Refused(400, faultOf(run.error));
    const { pod, container, command } = run.data;
    await requireExec({ cluster, allowsActions }, session.identity, pod);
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
