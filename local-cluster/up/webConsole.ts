import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { exec } from '../support/exec.ts';
import { freePorts } from '../support/freePorts.ts';
import { httpReady } from '../support/httpReady.ts';
import { type ManagedProcess, startProcess } from '../support/managedProcess.ts';
import { REPOSITORY } from '../support/paths.ts';
import { IS_INSTALLED, programPath } from '../support/programs.ts';
import { type HostOptions, NODE_FLAGS } from './hostProcesses.ts';

/**
 * Name of the console's process. It is also the base name of the file that stores the next login
 * code.
 */
export const WEB_CONSOLE = 'console';
/** Timeout for building the console's pages, long enough for a slow machine. */
const BUILD_MS = 5 * 60_000;
const codeFile = (dir: string): string => join(dir, 'console.code');

/**
 * Returns the folder with the console's pages. The installed package includes the pages. A source
 * checkout builds them, so that local changes are visible.
 */
async function pagesIn(dir: string): Promise<string> {
  if (IS_INSTALLED) return join(REPOSITORY, 'local-cluster/programs/console-pages');
  const pages = join(dir, 'console-pages');
  const builder = join(REPOSITORY, 'console/web/build.mjs');
  await exec(process.execPath, [builder, pages], { timeoutMs: BUILD_MS });
  return pages;
}

/** Starts the web console. Its login link signs in as the user of this kubeconfig. */
export async function startWebConsole({
  dir,
  kubeconfigPath,
  lifetime,
  schedulerUrl,
  name,
  httpPort,
}: HostOptions & { readonly schedulerUrl: string; readonly name: string }): Promise<{
  readonly url: string;
  readonly process: ManagedProcess;
}> {
  const [[freePort = 0], pages] = await Promise.all([freePorts(1), pagesIn(dir)]);
  const port = httpPort ?? freePort;
  const child = await startProcess({
    name: WEB_CONSOLE,
    command: process.execPath,
    args: [
      ...NODE_FLAGS,
      programPath('console'),
      '--operator-url',
      schedulerUrl,
      '--kubeconfig',
      kubeconfigPath,
      '--cluster-name',
      name,
      '--http-port',
      String(port),
      '--pages',
      pages,
      '--login-code-file',
      codeFile(dir),
    ],
    dir,
    cwd: REPOSITORY,
    lifetime,
  });
  const url = `http://127.0.0.1:${port}`;
  await httpReady('the web console', `${url}/readyz`, child);
  return { url, process: child };
}

/** Returns a single-use login link that needs no token. Each login generates the next link. */
export async function loginLink(dir: string, url: string): Promise<string> {
  const code = await readFile(codeFile(dir), 'utf8').catch(() => '');
  return code === '' ? `${url}/console/` : `${url}/console/#code=${code.trim()}`;
}
