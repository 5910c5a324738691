import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { createGunzip } from 'node:zlib';
import type { FetchItem, FetchSpec } from './fetchSpec.ts';
import { Sandbox } from './sandbox.ts';
import { untar } from './untar.ts';
import { unzip } from './unzip.ts';

const MAX_REDIRECTIONS = 5;
/** Timeout of a single download. */
const TIMEOUT_MS = 30 * 60_000;

/**
 * Fetches every item into the sandbox. Throws on the first failure, with the URL in the message.
 */
export async function fetchAll(spec: FetchSpec, log: (line: string) => void): Promise<void> {
  const sandbox = new Sandbox(spec.sandbox, spec.maxBytes);
  for (const item of spec.items) {
    // Messages reach statuses and webhooks, and a query may hold a signature.
    const shown = item.url.replace(/\?.*/, '');
    try {
      await download(item, spec, sandbox);
      await verify(item, sandbox);
      if (item.executable) await sandbox.makeExecutable(item.output);
      if (item.extract) await extract(item, sandbox).catch(explainZlibError);
    } catch (error) {
      throw new Error(`${shown}: ${messageOf(error)}`, { cause: error });
    }
    log(`fetched ${shown} as ${item.output}`);
  }
}

/**
 * Appends the causes of an error to its message, because `fetch` itself reports only
 * `fetch failed`.
 */
function messageOf(error: unknown): string {
  if (typeof error !== 'object' || error === null || !('message' in error)) return String(error);
  const cause = 'cause' in error ? error.cause : undefined;
  const message = String(error.message);
  return cause === undefined ? message : `${message}: ${messageOf(cause)}`;
}

async function download(item: FetchItem, spec: FetchSpec, sandbox: Sandbox): Promise<void> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  let url = new URL(item.url);
  for (let redirections = 0; redirections <= MAX_REDIRECTIONS; redirections += 1) {
    checkUrl(url, spec.allowedHosts);
    const response = await fetch(url, { redirect: 'manual', signal });
    const location = response.headers.get('location');
    if (response.status >= 300 && response.status < 400 && location !== null) {
      await response.body?.cancel();
      url = new URL(location, url);
      continue;
    }
    if (!response.ok) throw new Error(`answered ${response.status} ${response.statusText}`);
    await sandbox.writeFile(item.output, response.body ?? emptyBody(), 0o644);
    return;
  }
  throw new Error(`more than ${MAX_REDIRECTIONS} redirections`);
}

async function verify({ output, checksum }: FetchItem, sandbox: Sandbox): Promise<void> {
  if (checksum === undefined) return;
  const [algorithm = ''] = checksum.split(':');
  const hash = createHash(algorithm);
  for await (const chunk of createReadStream(join(sandbox.root, output)))
    hash.update(chunk as Buffer);
  const found = `${algorithm}:${hash.digest('hex')}`;
  if (found !== checksum) throw new Error(`its checksum is ${found}, not ${checksum}`);
}

async function* emptyBody(): AsyncGenerator<Uint8Array> {
  // A response without a body is an empty file.
}

function checkUrl({ protocol, hostname }: URL, allowed: readonly string[] | undefined): void {
  if (protocol !== 'http:' && protocol !== 'https:')
    throw new Error(`redirected to '${protocol}', which is not a supported protocol`);
  if (allowed !== undefined && !allowed.includes(hostname))
    throw new Error(`fetching from the host '${hostname}' is not allowed`);
}

/** Unpacks a file if its extension is an archive extension listed in Mesos `docs/fetcher.md`. */
async function extract({ output }: FetchItem, sandbox: Sandbox): Promise<void> {
  const path = join(sandbox.root, output);
  const name = output.toLowerCase();
  if (name.endsWith('.tar')) await untar(createReadStream(path), sandbox);
  else if (name.endsWith('.tar.gz') || name.endsWith('.tgz')) await untar(gunzip(path), sandbox);
  else if (name.endsWith('.gz'))
    await sandbox.writeFile(output.slice(0, -'.gz'.length), gunzip(path), 0o644);
  else if (name.endsWith('.zip')) await unzip(path, sandbox);
}

/** The messages of zlib, such as "incorrect header check", do not mention the archive. */
function explainZlibError(error: NodeJS.ErrnoException): never {
  if (error.code !== 'Z_DATA_ERROR' && error.code !== 'Z_BUF_ERROR') throw error;
  throw new Error(
    `the archive is damaged, or not in the format that its name says (${error.message}); check the file, or set extract to false`,
  );
}

function gunzip(path: string): AsyncIterable<Uint8Array> {
  const source = createReadStream(path);
  const unpacked = createGunzip();
  source.on('error', (error) => unpacked.destroy(error));
  return source.pipe(unpacked);
}
