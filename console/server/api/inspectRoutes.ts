import { once } from 'node:events';
import type { Response } from 'express';
import { z } from 'zod';
import { type FilePart, openPath } from '../../../common/model/inspect/openPath.ts';
import { downloadName } from '../../../common/model/inspect/pathText.ts';
import { measureProcesses } from '../../../common/model/inspect/processUsage.ts';
import { TAIL, wholeFile } from '../../../common/model/inspect/readFile.ts';
import { type Exec, InspectionError } from '../../../common/model/inspect/script.ts';
import { faultOf } from '../../../common/schema/mesos/lenient.ts';
import type { FileTail } from '../../wire.ts';
import { ExecTarget, requireExec } from '../exec/requireExec.ts';
import { collectOutput } from '../exec/runCommand.ts';
import { Refused, sendJson } from '../http/reply.ts';
import type { ApiContext, Handler, UserRequest } from './context.ts';

/** Each read holds up to one part of a file in memory. */
const MAX_READS = 12;
const MAX_READS_PER_USER = 4;
/** The time to read one part and to send it to a slow browser. */
const PART_MS = 5 * 60_000;

const Query = ExecTarget.extend({ path: z.string().default('.') });

interface Inspection extends UserRequest {
  readonly exec: Exec;
  readonly path: string;
  readonly signal: AbortSignal;
}

/** The routes that look into a running container, over exec with the user's own permissions. */
export function inspectHandlers(context: ApiContext): { readonly [path: string]: Handler } {
  const reads = new Set<UserRequest>();
  const guarded =
    (inspect: (inspection: Inspection) => Promise<void>): Handler =>
    async (asked) => {
      const { session, query, request } = asked;
      // A login proxy adds the user's token also to requests that other sites cause.
      if (request.headers['sec-fetch-site']?.endsWith('-site'))
        throw new Refused(403, "another site linked to this address; open the task's page instead");
      const parsed = Query.safeParse(Object.fromEntries(query));
      if (!parsed.success) throw new Refused(400, faultOf(parsed.error));
      await requireExec(context, session.identity, parsed.data.pod);
      const own = [...reads].filter((read) => read.session.person.user === session.person.user);
      if (own.length >= MAX_READS_PER_USER || reads.size >= MAX_READS)
        throw new Refused(
          429,
          'too many files are being read; wait for a download to end, or use mezzo task download',
        );
      reads.add(asked);
      await withExec(context, asked, parsed.data, inspect).finally(() => reads.delete(asked));
    };
  return {
    '/files': guarded(async ({ exec, path, request, response }) => {
      const opened = await openPath(exec, path, TAIL);
      await sendJson(request, response, opened.kind === 'file' ? tailOf(opened) : opened);
    }),
    '/download': guarded(download),
    '/process-usage': guarded(async ({ exec, request, response }) =>
      sendJson(request, response, await measureProcesses(exec)),
    ),
  };
}

/** Runs an inspection until it ends, the user leaves, or one step takes too long. */
async function withExec(
  { cluster, clock }: ApiContext,
  asked: UserRequest,
  { path, ...target }: z.infer<typeof Query>,
  inspect: (inspection: Inspection) => Promise<void>,
): Promise<void> {
  const { session, response } = asked;
  if (response.destroyed) return;
  const stop = new AbortController();
  response.once('close', () => stop.abort());
  const signal = AbortSignal.any([session.signal, stop.signal]);
  let cancelTimer: (() => void) | undefined;
  const exec: Exec = (command) => {
    cancelTimer?.();
    cancelTimer = clock.setTimer(PART_MS, () => stop.abort());
    return collectOutput({ ...target, command }, { cluster, identity: session.identity, signal });
  };
  try {
    await inspect({ ...asked, exec, path, signal });
  } catch (error) {
    if (signal.aborted) throw new Refused(504, 'the container did not answer in time; try again');
    throw error instanceof InspectionError ? new Refused(409, error.message) : error;
  } finally {
    cancelTimer?.();
  }
}

function tailOf({ bytes, offset, id: _id, ...file }: FilePart): FileTail {
  // The first line of a partial text is dropped, because it lacks its beginning.
  const start = offset === 0 ? 0 : bytes.subarray(0, -1).indexOf(10) + 1;
  const text = bytes.includes(0) ? null : new TextDecoder().decode(bytes.subarray(start));
  return { ...file, text, isPartial: offset > 0 };
}

/** An error after the first part breaks the connection, and the browser reports a failed download. */
async function download({ exec, path, response, signal }: Inspection): Promise<void> {
  for await (const { bytes, sizeBytes } of wholeFile(exec, path)) {
    if (!response.headersSent) beginAttachment(response, downloadName(path), sizeBytes);
    if (!response.write(bytes)) await once(response, 'drain', { signal });
  }
  response.end();
}

/** A task's file must never be rendered or run under the console's origin. */
function beginAttachment(response: Response, name: string, sizeBytes: number): void {
  const encoded = encodeURIComponent(name).replace(
    /['()*]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16)}`,
  );
  response.writeHead(200, {
    'Content-Type': 'application/octet-stream',
    'Content-Disposition': `attachment; filename*=UTF-8''${encoded}`,
    'Content-Length': sizeBytes,
    'Content-Security-Policy': "default-src 'none'; sandbox",
    'Cache-Control': 'no-store, no-transform',
  });
}
