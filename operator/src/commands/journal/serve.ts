import { startServer } from '../../../../common/http/server.ts';
import { ok } from '../../../../common/model/result.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Journal } from '../../../../common/ports/journal.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import {
  type Command,
  type FlagValues,
  parserOf,
  runCommand,
} from '../../../../common/system/commandLine.ts';
import {
  type FlagType,
  NAME,
  PATH,
  PORT,
  SERVER_FLAGS,
} from '../../../../common/system/flagTypes.ts';
import { createAuthenticator } from '../../api/auth/authenticator.ts';
import { createTokenReview } from '../../api/auth/tokenReview.ts';
import { createJournalStoreApp } from '../../api/journalStore.ts';
import type { SqlPlace } from '../../journal/store/journalPlace.ts';
import { mostBytesOn } from './mostBytesOn.ts';

/** Converts the size of a volume to the maximum size of the journal on it. */
const VOLUME_SIZE: FlagType<number> = {
  placeholder: 'SIZE',
  expected: 'an amount such as 10Gi',
  parse: (given) => mostBytesOn(given) || undefined,
};

const FLAGS = {
  file: { type: PATH, required: true, help: 'The SQLite file. It is created if it is missing.' },
  'volume-size': {
    type: VOLUME_SIZE,
    fallback: 'entries are deleted by age only',
    help: "Size of the file's volume, such as 10Gi. The oldest entries are deleted before it fills up.",
  },
  client: {
    type: NAME,
    required: true,
    help: 'Account of the operators, as system:serviceaccount:NAMESPACE:NAME. All other callers are rejected.',
  },
  audience: {
    type: NAME,
    default: 'mezzo-journal',
    help: 'Audience that bearer tokens must have.',
  },
  port: { type: PORT, default: 8080, help: 'Port to listen on.' },
  'tls-dir': SERVER_FLAGS['tls-dir'],
  'https-dir': {
    type: PATH,
    variable: 'MEZZO_HTTPS_DIR',
    help: 'Serve --https-port too, with tls.crt and tls.key from this folder. Changed files are reloaded.',
  },
  'https-port': { type: PORT, default: 8443, help: 'The second port, for --https-dir.' },
} as const;

export const SERVE_COMMAND: Command<typeof FLAGS> = {
  name: 'operator journal serve',
  synopsis: ['--file PATH --client NAME [flags]'],
  description: 'Keeps the journal of all operators of a cluster in one SQLite file.',
  flags: FLAGS,
};

type ServeFlags = FlagValues<typeof FLAGS> & { readonly maxBytes: number | undefined };

export const parseServeFlags = parserOf(SERVE_COMMAND, (flags) =>
  ok<ServeFlags>({ ...flags, maxBytes: flags.volumeSize }),
);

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

/** The subcommand `journal serve`. Exit codes: 0 stopped on request, 1 error, 2 invalid flags. */
export const serveJournal = (args: readonly string[], tools: ServeTools): Promise<number> =>
  runCommand(SERVE_COMMAND, args, { parse: parseServeFlags, run: (flags) => serve(flags, tools) });

async function serve(flags: ServeFlags, tools: ServeTools): Promise<number> {
  const { file, maxBytes, client, audience, port, tlsDir, httpsDir, httpsPort } = flags;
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
  const shared = { app, host: '0.0.0.0', clock, log };
  const servers = [await startServer({ ...shared, port, tlsDir })];
  if (httpsDir !== undefined)
    servers.push(await startServer({ ...shared, port: httpsPort, tlsDir: httpsDir }));
  await stopped;
  await Promise.all(servers.map((server) => server.close(CLOSE_MS)));
  await journal.close();
  return 0;
}
