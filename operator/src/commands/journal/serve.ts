import { parseArgs } from 'node:util';
import { startServer } from '../../../../common/http/server.ts';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { ok, type Result, refuse } from '../../../../common/model/result.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Journal } from '../../../../common/ports/journal.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { createAuthenticator } from '../../api/auth/authenticator.ts';
import { createTokenReview } from '../../api/auth/tokenReview.ts';
import { createJournalStoreApp } from '../../api/journalStore.ts';
import type { SqlPlace } from '../../journal/store/journalPlace.ts';
import { mostBytesOn } from './mostBytesOn.ts';

const USAGE = `usage: operator journal serve --file PATH --client NAME [flags]

Keeps the journal of all operators of a cluster in one SQLite file.

  --file PATH          the SQLite file; created if it does not exist
  --volume-size SIZE   size of the file's volume, such as 10Gi; the oldest entries are deleted before it fills up
                       (default: entries are deleted by age only)
  --client NAME        the allowed client: system:serviceaccount:NS:NAME of the operators
  --audience NAME      audience of their bearer tokens (default mezzo-journal)
  --port N             port to listen on (default 8080)
  --tls-dir PATH       serve TLS; tls.crt and tls.key there are reloaded when they change
`;

const CLOSE_MS = 5_000;

export interface ServeTools {
  /** API client that reviews bearer tokens. */
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly open: (place: SqlPlace) => Journal;
  /** Resolves when the process is asked to end. */
  readonly stopped: Promise<unknown>;
}

interface ServeFlags {
  readonly file: string;
  readonly maxBytes: number | undefined;
  readonly client: string;
  readonly audience: string;
  readonly port: number;
  readonly tlsDir: string | undefined;
}

/** The subcommand `journal serve`. Exit codes: 0 stopped on request, 1 error, 2 invalid flags. */
export async function serveJournal(args: readonly string[], tools: ServeTools): Promise<number> {
  const flags = parseServeFlags(args);
  if (!flags.ok) {
    process.stderr.write(`${flags.refusal}\n\n${USAGE}`);
    return 2;
  }
  const { file, maxBytes, client, audience, port, tlsDir } = flags.value;
  const { api, clock, log, open, stopped } = tools;
  const journal = open({ kind: 'file', path: file, maxBytes });
  const bearer = createTokenReview({ kube: api, clock, log, audience });
  const app = createJournalStoreApp({
    journal,
    authenticator: createAuthenticator({ bearer }),
    client,
    clock,
    log,
  });
  const server = await startServer({ app, host: '0.0.0.0', port, tlsDir, clock, log });
  await stopped;
  await server.close(CLOSE_MS);
  await journal.close();
  return 0;
}

/** Parses the flags of `journal serve`; an error names the invalid flag. */
export function parseServeFlags(args: readonly string[]): Result<ServeFlags, string> {
  let values: ReturnType<typeof read>;
  try {
    values = read(args);
  } catch (error) {
    return refuse(errorMessage(error));
  }
  const { file, client, audience = 'mezzo-journal', port = '8080', 'tls-dir': tlsDir } = values;
  if (!file || !client) return refuse('--file and --client are needed');
  if (!/^[1-9][0-9]{0,4}$/.test(port) || Number(port) > 65_535)
    return refuse(`--port must be a whole number from 1 to 65535, not ${JSON.stringify(port)}`);
  const size = values['volume-size'];
  const maxBytes = size === undefined ? undefined : mostBytesOn(size);
  if (size !== undefined && !maxBytes)
    return refuse(`--volume-size must be an amount such as 10Gi, not ${JSON.stringify(size)}`);
  return ok({ file, maxBytes, client, audience, port: Number(port), tlsDir });
}

const read = (args: readonly string[]) =>
  parseArgs({
    args: [...args],
    options: {
      file: { type: 'string' },
      'volume-size': { type: 'string' },
      client: { type: 'string' },
      audience: { type: 'string' },
      port: { type: 'string' },
      'tls-dir': { type: 'string' },
    },
  }).values;
