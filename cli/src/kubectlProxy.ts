import { spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { Agent, get, type IncomingMessage, type RequestOptions, STATUS_CODES } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { explain } from './kubectl.ts';

/**
 * One `kubectl proxy` for many reads. Otherwise each read starts kubectl and the user's login plugin,
 * and opens a connection, which costs far more than a short list does. Mezzo's own client cannot
 * replace it, because that client does not support every kubeconfig that kubectl accepts.
 */
export interface KubectlProxy {
  /** Returns the body of a GET. Errors: those of `kubectl get --raw`; the proxy has not started. */
  read(path: string): Promise<string>;
  stop(): void;
}

/**
 * Runs kubectl until the shell's input closes, and then removes the folder `$0`. The input closes
 * however this process ends, so no proxy outlives it.
 */
const TETHER = `trap : INT TERM HUP; kubectl "$@" & exec >&- 2>&-; read _; kill -9 $!; wait; rm -rf "$0"`;

/**
 * Starts the proxy with kubectl's `flags`. Whoever reaches it reads as the user, so it listens on a
 * socket in a private folder, and never on a port.
 */
export function startProxy(flags: readonly string[]): KubectlProxy {
  const folder = mkdtempSync(join(tmpdir(), 'mezzo-'));
  const socketPath = join(folder, 'api');
  const agent = new Agent({ keepAlive: true });
  const own = [
    `--unix-socket=${socketPath}`,
    '--reject-methods=POST,PUT,PATCH,DELETE',
    '--append-server-path',
  ];
  const child = spawn('/bin/sh', ['-c', TETHER, folder, 'proxy', ...own, ...flags]);
  // kubectl prints a line when it listens. It closes its error output only when it ends.
  const failure = new Promise<string | undefined>((resolve) => {
    child.stdout.on('data', () => resolve(undefined));
    child.on('error', ({ message }) => resolve(message));
    void textOf(child.stderr).then(resolve);
  });
  return {
    async read(path) {
      const stderr = await failure;
      if (stderr !== undefined) throw new Error(`kubectl proxy failed: ${explain({ stderr })}`);
      return await send({ agent, socketPath, path });
    },
    stop: () => child.stdin.end(),
  };
}

/** How often kubectl repeats a read whose answer has `Retry-After`. The proxy leaves that to us. */
const MAX_RETRIES = 10;

async function send(request: RequestOptions): Promise<string> {
  for (let retries = 0; ; retries += 1) {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(request, resolve).on('error', reject);
    });
    const text = Buffer.concat((await response.toArray()) as Buffer[]).toString();
    const { statusCode = 0, headers } = response;
    if (statusCode === 200) return text;
    const waitSeconds = Number(headers['retry-after']);
    if (Number.isNaN(waitSeconds) || retries === MAX_RETRIES) throw refusal(statusCode, text);
    await sleep(waitSeconds * 1_000);
  }
}

/** Returns the error that kubectl would print. */
function refusal(status: number, text: string): Error {
  const reason = STATUS_CODES[status]?.replaceAll(' ', '') ?? status;
  const cause = { stderr: `Error from server (${reason}): ${messageOf(text) ?? text}` };
  return new Error(explain(cause), { cause });
}

function messageOf(text: string): string | undefined {
  try {
    return (JSON.parse(text) as { readonly message?: string }).message;
  } catch {
    return undefined;
  }
}
