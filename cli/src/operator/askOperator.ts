import { spawn } from 'node:child_process';
import { type IncomingMessage, request as requestPlain } from 'node:http';
import { request as requestTls } from 'node:https';
import { text as textOf } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Cluster } from '../cluster.ts';
import type { Call, OptionEntry } from '../command.ts';
import { explain, kubectl } from '../kubectl.ts';
import { findOperator } from './findOperator.ts';

export const OPERATOR_NAMESPACE: OptionEntry = [
  '--operator-namespace <name>',
  'namespace where Mezzo is installed; default mezzo-system',
];

/** Returns the cluster client scoped to the operator's namespace. */
export const homeOf = ({ cluster, options }: Pick<Call, 'cluster' | 'options'>): Cluster =>
  cluster.in(String(options['operatorNamespace'] ?? 'mezzo-system'));

/** Options of every command that asks the operator. */
export const OPERATOR_OPTIONS: readonly OptionEntry[] = [
  OPERATOR_NAMESPACE,
  [
    '--service-account <name>',
    'service account to authenticate as; results cover its namespace and the objects it may list. Defaults, in order: the token in MEZZO_TOKEN, the account of the operator (administrators only), the account named default',
  ],
];

/** Error message for when the operator lacks the endpoint that a command needs. */
export const OLD_OPERATOR = 'this operator version does not support the command; upgrade it';

/** Sends a POST if `body` is given, and otherwise a GET. Resolves with the reply. */
export type Ask = <T>(path: string, body?: object) => Promise<T>;

interface Question<T> {
  readonly work: (ask: Ask) => Promise<T>;
  /** Error message if the operator has no such path. */
  readonly absent: string;
  /** Ends the port forward and the calls. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Lets `work` call the leader through a port forward. The API server's proxy cannot be used,
 * because it strips the caller's credentials. The operator rejects API server tokens, so the calls
 * use a token issued for the operator's own audience.
 */
export async function withOperator<T>(
  { cluster, options }: Pick<Call, 'cluster' | 'options'>,
  { work, absent, signal }: Question<T>,
): Promise<T> {
  const home = homeOf({ cluster, options });
  const place = await findOperator(home);
  signal?.throwIfAborted();
  if (place.kind === 'here') return await work(asking({ url: place.url, absent, signal }));
  return await throughTunnel(home, { ...place, signal }, async (opening) => {
    const [token, port] = await Promise.all([tokenFor({ cluster, options }, place), opening]);
    return await work(
      asking({ url: `${place.scheme}://127.0.0.1:${port}`, absent, token, signal }),
    );
  });
}

/**
 * Returns a token from the first available source: `--service-account`; `MEZZO_TOKEN`; the
 * operator's own account, if the user may use it (administrators); the `default` account of the
 * current namespace.
 */
async function tokenFor(
  { cluster, options }: Pick<Call, 'cluster' | 'options'>,
  { audience, account }: { readonly audience: string; readonly account: string | undefined },
): Promise<string> {
  const create = async (where: Cluster, name: string): Promise<string> => {
    const flags = [`--audience=${audience}`, '--duration=10m'];
    return (await kubectl(where.argsOf('create', 'token', name, ...flags))).trim();
  };
  const { serviceAccount } = options;
  if (serviceAccount !== undefined) return await create(cluster, String(serviceAccount));
  const given = process.env['MEZZO_TOKEN'] ?? '';
  if (given !== '') return given;
  const home = homeOf({ cluster, options });
  if (account !== undefined && (await mayCreateToken(home, account)))
    return await create(home, account);
  return await create(cluster, 'default');
}

/** `kubectl auth can-i` fails when the answer is no. */
function mayCreateToken(cluster: Cluster, account: string): Promise<boolean> {
  const question = ['create', `serviceaccounts/${account}`, '--subresource=token'];
  return kubectl(cluster.argsOf('auth', 'can-i', ...question)).then(
    () => true,
    () => false,
  );
}

interface Target extends Omit<Question<unknown>, 'work'> {
  readonly url: string;
  readonly token?: string;
}

const PARTIAL =
  'objects that this service account may not list are left out; choose another one with --service-account or MEZZO_TOKEN\n';

/** Exposed for tests. */
export function asking(target: Target): Ask {
  const { url, absent, signal } = target;
  let isReported = false;
  return async <T>(path: string, body?: object): Promise<T> => {
    for (let tries = 1; ; tries += 1) {
      const { status, text } = await send(new URL(path, url), target, body).catch(unreachable);
      if (status === 200) {
        const answer = JSON.parse(text) as T & { readonly partial?: boolean };
        if (answer.partial === true && !isReported) process.stderr.write(PARTIAL);
        isReported ||= answer.partial === true;
        return answer;
      }
      if (status !== 429 || tries === MAX_TRIES) throw new Error(refusal(status, text, absent));
      await sleep(BUSY_MS, undefined, { signal });
    }
  };
}

function unreachable(error: unknown): never {
  throw new Error(
    `the operator does not answer (${errorMessage(error)}); try again, or check that it runs: kubectl get pods -A -l app.kubernetes.io/name=mezzo, or mezzo status for a local cluster`,
    { cause: error },
  );
}

/** Maximum number of attempts while an overloaded operator responds with 429. */
const MAX_TRIES = 30;
const BUSY_MS = 1_000;

function refusal(status: number, text: string, absent: string): string {
  if (status === 404) return absent;
  const said = messageOf(text) ?? `the operator answers with status ${status}`;
  // Tokens that the command creates itself are valid. A 401 must therefore be caused by
  // MEZZO_TOKEN.
  return status === 401
    ? `${said}; to create a token for MEZZO_TOKEN: kubectl create token ACCOUNT --audience=AUDIENCE`
    : said;
}

/**
 * Extracts the message from an operator error response, which has the form `{error: {message}}`.
 */
function messageOf(text: string): string | undefined {
  try {
    return (JSON.parse(text) as { readonly error?: { readonly message?: string } }).error?.message;
  } catch {
    return undefined;
  }
}

const MAX_MS = 30_000;

async function send(
  url: URL,
  { token, signal = AbortSignal.timeout(MAX_MS) }: Target,
  body: object | undefined,
): Promise<{ readonly status: number; readonly text: string }> {
  const options = {
    method: body === undefined ? 'GET' : 'POST',
    headers: {
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
    },
    signal,
    // The port forward already guarantees that this is the right Pod. Its certificate cannot be
    // verified here, because it is issued for the Service name and not for 127.0.0.1.
    rejectUnauthorized: false,
  };
  const request = url.protocol === 'https:' ? requestTls : requestPlain;
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, options, resolve)
      .on('error', reject)
      .end(body === undefined ? undefined : JSON.stringify(body));
  });
  return { status: response.statusCode ?? 0, text: await textOf(response) };
}

/** Forwards a free port of this machine to a port of a Pod until `use` has ended. */
async function throughTunnel<T>(
  cluster: Cluster,
  { pod, port, signal }: Pick<Target, 'signal'> & { readonly pod: string; readonly port: number },
  use: (port: Promise<number>) => Promise<T>,
): Promise<T> {
  const args = cluster.argsOf('port-forward', `pod/${pod}`, `:${port}`, '--address=127.0.0.1');
  const child = spawn('kubectl', args, { stdio: ['ignore', 'pipe', 'pipe'], signal });
  let stderr = '';
  child.stderr.on('data', (data: Buffer) => {
    stderr += data.toString();
  });
  const ended = new Promise<never>((_, reject) => {
    child.once('error', (error) => reject(new Error(explain(error), { cause: error })));
    child.once('close', () => reject(new Error(explain({ stderr }))));
  });
  // The output must be read to the end: kubectl exits if its pipe is closed.
  const opened = new Promise<number>((resolve) => {
    let stdout = '';
    child.stdout.on('data', (data: Buffer) => {
      stdout += data.toString();
      const found = /^Forwarding from 127\.0\.0\.1:(\d+)/m.exec(stdout)?.[1];
      if (found !== undefined) resolve(Number(found));
    });
  });
  try {
    return await use(Promise.race([opened, ended]));
  } finally {
    child.kill();
  }
}
