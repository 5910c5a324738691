import { expect } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import type { ManagedProcess } from '../../../local-cluster/support/managedProcess.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { loginLink, startWebConsole } from '../../../local-cluster/up/webConsole.ts';
import { faultsOf, launchBrowser } from '../../console/browser.ts';
import { listOf } from '../chart/manifests.ts';
import { until } from '../until.ts';

interface Beside {
  readonly cluster: TestCluster;
  /** Of the operator. */
  readonly schedulerUrl: string;
}

interface Started {
  readonly browser: Browser;
  readonly process: ManagedProcess;
  /** Of the overview. */
  readonly url: string;
  /** Of somebody who may do everything. */
  readonly token: string;
  /** Logs in once, as the one that `npm run up` prints. */
  readonly link: () => Promise<string>;
}

const OWNER = { name: 'console-owner', namespace: 'default' };
const PATIENCE_MS = 60_000;
/** Of a page where something went wrong, in the error. */
const SHOWN_CHARS = 3_000;

/** The web console of a cluster, with people before it in Chromium. */
export class WebConsole {
  readonly #beside: () => Beside;
  #started: Promise<Started> | undefined;

  constructor(beside: () => Beside) {
    this.#beside = beside;
  }

  /** When it is first needed. */
  start(): Promise<Started> {
    this.#started ??= this.#start();
    return this.#started;
  }

  async #start(): Promise<Started> {
    const [browser, web, token] = await Promise.all([
      launchBrowser(),
      this.#serve(),
      this.#makeOwner(),
    ]);
    const url = `${web.url}/console/`;
    await until('the first rows of the web console', async () => {
      const headers = { authorization: `Bearer ${token}` };
      const response = await fetch(`${url}api/overview`, { headers });
      await response.text();
      return response.ok;
    });
    const link = (): Promise<string> => loginLink(this.#beside().cluster.dir, web.url);
    return { browser, process: web.process, url, token, link };
  }

  #serve(httpPort?: number): ReturnType<typeof startWebConsole> {
    const { cluster, schedulerUrl } = this.#beside();
    const { dir, kubeconfigPath } = cluster;
    return startWebConsole({
      name: 'test',
      dir,
      kubeconfigPath,
      schedulerUrl,
      lifetime: 'parent',
      ...(httpPort === undefined ? {} : { httpPort }),
    });
  }

  /** `kill -9`; once `whileAway` has resolved there is another one at the same address, where nobody is logged in. */
  async replace(whileAway: () => Promise<unknown>): Promise<void> {
    const started = await this.start();
    await started.process.kill('SIGKILL');
    try {
      await whileAway();
    } finally {
      const { process } = await this.#serve(Number(new URL(started.url).port));
      this.#started = Promise.resolve({ ...started, process });
    }
  }

  async #makeOwner(): Promise<string> {
    const rights = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole' };
    await this.apply(
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata: OWNER },
      {
        apiVersion: 'rbac.authorization.k8s.io/v1',
        kind: 'ClusterRoleBinding',
        metadata: { name: OWNER.name },
        roleRef: { ...rights, name: 'cluster-admin' },
        subjects: [{ kind: 'ServiceAccount', ...OWNER }],
      },
    );
    return await this.tokenOf(OWNER);
  }

  apply(...objects: readonly object[]): Promise<string> {
    return this.#beside().cluster.apply(listOf(...objects));
  }

  /** Of a service account. */
  async tokenOf({ name, namespace }: typeof OWNER): Promise<string> {
    const words = ['create', 'token', name, '-n', namespace];
    return (await this.#beside().cluster.kubectl(words)).trim();
  }

  /** Somebody new, who has not logged in. Paths are below the console's own. */
  async open(go: (page: Page) => Promise<unknown>): Promise<void> {
    const { browser, url } = await this.start();
    const viewport = { width: 1_440, height: 900 };
    const context = await browser.newContext({ baseURL: url, viewport });
    const page = await context.newPage();
    page.setDefaultTimeout(PATIENCE_MS);
    const faults = faultsOf(page);
    try {
      await go(page);
    } catch (cause) {
      const shown = await page.innerText('body').catch(() => 'nothing');
      const text = `${String(cause)}\n${page.url()} showed:\n${shown.slice(0, SHOWN_CHARS)}`;
      throw new Error(text, { cause });
    } finally {
      await context.close();
    }
    expect(faults).toEqual([]);
  }

  /** Somebody who may do everything opens a page. */
  async visit(path: string, go: (page: Page) => Promise<unknown>): Promise<void> {
    const { token } = await this.start();
    await this.open(async (page) => {
      await page.goto(path);
      await logIn(page, token);
      await go(page);
    });
  }

  async stop(): Promise<void> {
    const started = await this.#started?.catch(() => undefined);
    await started?.browser.close();
    await started?.process.stop();
  }
}

export async function logIn(page: Page, token: string): Promise<void> {
  await page.fill('input[type=password]', token);
  await page.click('button[type=submit]');
}
