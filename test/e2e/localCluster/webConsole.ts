import { expect } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import type { ManagedProcess } from '../../../local-cluster/support/managedProcess.ts';
import { scaledTimeout } from '../../../local-cluster/support/scaledTimeout.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { loginLink, startWebConsole } from '../../../local-cluster/up/webConsole.ts';
import { faultsOf, launchBrowser } from '../../console/browser.ts';
import { listOf } from '../chart/manifests.ts';
import { until } from '../until.ts';

interface Beside {
  readonly cluster: TestCluster;
  /** The operator's URL. */
  readonly schedulerUrl: string;
}

interface Started {
  readonly browser: Browser;
  readonly process: ManagedProcess;
  /** URL of the overview page. */
  readonly url: string;
  /** Token of a user with all permissions. */
  readonly token: string;
  /** Returns a one-time login link, like the link that `npm run up` prints. */
  readonly link: () => Promise<string>;
}

const OWNER = { name: 'console-owner', namespace: 'default' };
const PATIENCE_MS = scaledTimeout(60_000);
/** Number of characters of a failing page to include in the error. */
const SHOWN_CHARS = 3_000;

/** A cluster's web console, with simulated users in Chromium. */
export class WebConsole {
  readonly #beside: () => Beside;
  #started: Promise<Started> | undefined;

  constructor(beside: () => Beside) {
    this.#beside = beside;
  }

  /** Starts the console on first use. */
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

  /**
   * Kills the console with `kill -9`. After `whileAway` resolves, starts a new console at the same
   * address, with no sessions.
   */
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

  /** Creates a token for a service account. */
  async tokenOf({ name, namespace }: typeof OWNER): Promise<string> {
    const words = ['create', 'token', name, '-n', namespace];
    return (await this.#beside().cluster.kubectl(words)).trim();
  }

  /**
   * Opens the console as a new user who has not logged in. Paths are relative to the console's base
   * path.
   */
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

  /** Opens a page as a user with all permissions. */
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
