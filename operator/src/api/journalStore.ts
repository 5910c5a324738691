import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Journal, JournalEntry, RefusedEntry } from '../../../common/ports/journal.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { JOURNAL_CALL_PATH, SentCall, SentEntry } from '../../../common/schema/http/journalCall.ts';
import { faultOf } from '../../../common/schema/mesos/lenient.ts';
import type { Authenticator } from './auth/types.ts';
import { DEFAULT_LIMITS } from './context.ts';
import { pathOf, refuseMethod, sendError, sendThrownError } from './errors.ts';
import { createGuard } from './routes/guard.ts';

export interface JournalStoreOptions {
  readonly journal: Journal;
  readonly authenticator: Authenticator;
  /** Name of the only principal that may use the journal. */
  readonly client: string;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Maximum request size. A client splits a batch that is larger. */
const MAX_BYTES = 32 * 1024 * 1024;

/**
 * Serves one journal to all operators of a cluster. Calls correspond to the methods of `Journal`.
 */
export function createJournalStoreApp(options: JournalStoreOptions): RequestListener {
  const { client, log } = options;
  const guard = createGuard({ ...options, limits: DEFAULT_LIMITS });

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = pathOf(request);
    if (path === '/livez') return sendValue(response, 'ok');
    if (path !== JOURNAL_CALL_PATH) return sendError(response, 404, 'No such path');
    if (request.method !== 'POST') return refuseMethod(request, response, ['POST']);
    const principal = await guard(request, response);
    if (principal === undefined) return undefined;
    if (principal.name !== client)
      return sendError(response, 403, `This journal is for ${client} only`);
    const body = await readBody(request, MAX_BYTES);
    const json = body.ok ? parseJson(body.value) : body;
    if (!json.ok) return sendError(response, json.refusal.status, json.refusal.message);
    const call = SentCall.safeParse(json.value);
    if (!call.success) return sendError(response, 400, faultOf(call.error));
    return await perform(options, call.data, response);
  }

  return (request, response) => {
    answer(request, response).catch((error: unknown) =>
      sendThrownError(log, error, request, response),
    );
  };
}

/**
 * Executes a call. On failure, responds with the database's error message, so that the caller can
 * log it.
 */
async function perform(
  { journal, log }: JournalStoreOptions,
  call: SentCall,
  response: ServerResponse,
): Promise<void> {
  try {
    sendValue(response, await resultOf(journal, call));
  } catch (error) {
    log.warn('the journal cannot be used', { method: call.method, error });
    sendError(response, 503, errorMessage(error));
  }
}

function resultOf(journal: Journal, call: SentCall): Promise<unknown> {
  switch (call.method) {
    case 'append':
      return append(journal, call.entries);
    case 'read':
      return journal.read(call.query);
    case 'prune':
      return journal.prune(call.beforeMs, call.limit);
    case 'sumUsage':
      return journal.sumUsage(call.query);
    case 'sumOldDay':
      return journal.sumOldDay(call.beforeMs);
  }
}

async function append(
  journal: Journal,
  sent: readonly unknown[],
): Promise<readonly RefusedEntry[]> {
  const entries: JournalEntry[] = [];
  const refused: RefusedEntry[] = [];
  for (const raw of sent) {
    const entry = SentEntry.safeParse(raw);
    if (entry.success) entries.push(entry.data);
    else refused.push({ id: idOf(raw), reason: faultOf(entry.error) });
  }
  return [...refused, ...(await journal.append(entries))];
}

const idOf = (sent: unknown): string => String((sent as { readonly id?: unknown } | null)?.id);

function sendValue(response: ServerResponse, value: unknown): void {
  const body = Buffer.from(JSON.stringify({ value }), 'utf8');
  response.writeHead(200, { 'Content-Type': 'application/json', 'Content-Length': body.length });
  response.end(body);
}
