import { spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { explain } from './kubectl.ts';

/**
 * One `kubectl proxy` for many reads. Otherwise each read starts kubectl and the user's login plugin,
 * and opens a connection, which costs far more than a short list does.
 */
export interface KubectlProxy {
  /**
   * Returns the body of a GET. Errors: those of `kubectl get --raw` for a refused or missing path.
   * After any other failure it returns undefined: kubectl itself then retries, or names the cause.
   */
  read(path: string): Promise<string | undefined>;
  stop(): void;
}

/**
 * Runs kubectl until the shell's input closes, and then removes the folder `$0`. The input closes
 * however this process ends, so no proxy outlives it.
 */
const TETHER = `trap : INT TERM HUP; kubectl "$@" & exec >&-; read _; kill -9 $!; wait; rm -rf "$0"`;

/**
 * Starts the proxy with kubectl's `flags`. Whoever reaches it reads as the user, so it listens on a
 * socket in a private folder, and never on a port. Returns undefined if there can be no such socket.
 */
export function startProxy(flags: readonly string[]): KubectlProxy | undefined {
  const folder = process.platform === 'win32' ? undefined : privateFolder();
  if (folder === undefined) return undefined;
  const socketPath = join(folder, 'api');
  const own = [
    `--unix-socket=${socketPath}`,
    '--reject-methods=POST,PUT,PATCH,DELETE',
    '--append-server-path',
  ];
  const child = spawn('/bin/sh', ['-c', TETHER, folder, 'proxy', ...own, ...flags], {
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  // kubectl prints a line when it listens. If it has ended instead, each read fails at once.
  const started = new Promise((resolve) => {
    child.stdout.on('data', resolve).on('end', resolve);
    child.on('error', resolve);
  });
  return {
    async read(path) {
      const reply = await started.then(() => send(socketPath, path)).catch(() => undefined);
      return reply && bodyOf(reply);
    },
    stop: () => child.stdin.end(),
  };
}

function privateFolder(): string | undefined {
  try {
    return mkdtempSync(join(tmpdir(), 'mezzo-'));
  } catch {
    return undefined;
  }
}

interface Reply {
  readonly status: number | undefined;
  readonly text: string;
}

async function send(socketPath: string, path: string): Promise<Reply> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get({ socketPath, path, agent: false }, resolve).on('error', reject);
  });
  const chunks = (await response.toArray()) as Buffer[];
  return { status: response.statusCode, text: Buffer.concat(chunks).toString() };
}

function bodyOf({ status, text }: Reply): string | undefined {
  if (status === 200) return text;
  const message = messageOf(text);
  if (status === 404) throw refusal('NotFound', message ?? text);
  // Without a message, the refusal is not that of an API server.
  if (status === 403 && message !== undefined) throw refusal('Forbidden', message);
  return undefined;
}

function messageOf(text: string): string | undefined {
  try {
    return (JSON.parse(text) as { readonly message?: string }).message;
  } catch {
    return undefined;
  }
}

function refusal(reason: string, message: string): Error {
  const cause = { stderr: `Error from server (${reason}): ${message}` };
  return new Error(explain(cause), { cause });
}
