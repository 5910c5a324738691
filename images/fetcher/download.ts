import { httpRequest } from '../../common/http/httpRequest.ts';
import type { Environment } from '../../common/system/proxyFor.ts';
import type { FetchItem, FetchSpec } from './fetchSpec.ts';
import type { Sandbox } from './sandbox.ts';

const MAX_REDIRECTIONS = 5;
/** Timeout of a single download. */
const TIMEOUT_MS = 30 * 60_000;

/** Stores one file in the sandbox. Checks the host before each connection, also of a redirect. */
export async function download(item: FetchItem, spec: FetchSpec, sandbox: Sandbox): Promise<void> {
  const { status, statusText, body } = await httpRequest(item.url, {
    signal: AbortSignal.timeout(TIMEOUT_MS),
    decompress: true,
    env: proxyEnvironment(process.env),
    maxRedirects: MAX_REDIRECTIONS,
    checkUrl: (url) => checkUrl(url, spec.allowedHosts),
  });
  try {
    if (status < 200 || status >= 300) throw new Error(`answered ${status} ${statusText}`);
    await sandbox.writeFile(item.output, body, 0o644);
  } finally {
    body.destroy();
  }
}

/**
 * Proxy variables count only if Node is told to use them. Some clusters add them to every
 * container, and their proxy may not reach a framework that serves its own files.
 */
export const proxyEnvironment = (env: Environment): Environment =>
  env['NODE_USE_ENV_PROXY'] === '1' || env['NODE_OPTIONS']?.includes('--use-env-proxy') ? env : {};

function checkUrl(url: URL, allowed: readonly string[] | undefined): void {
  if (allowed !== undefined && !allowed.includes(url.hostname))
    throw new Error(`fetching from the host '${url.hostname}' is not allowed`);
  if (url.username !== '' || url.password !== '')
    throw new Error('a URL with a user or password is not supported');
}
