import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type BuiltFile, buildPages } from '../../console/web/build.mjs';
import { bundle, PROGRAMS } from '../../images/bundle.ts';
import { freePorts } from '../../local-cluster/support/freePorts.ts';
import { httpReady } from '../../local-cluster/support/httpReady.ts';
import { type ManagedProcess, startProcess } from '../../local-cluster/support/managedProcess.ts';
import { waitForStart } from '../../local-cluster/support/waitForStart.ts';
import { type HttpFront, startHttpFront } from '../../test/support/fakeApi/httpFront.ts';
import { NODE_FLAGS } from '../harness.ts';
import { BusyFeed, type BusySize } from './busyFeed.ts';

/**
 * The heap limit that Node picks in the chart's 768 MiB container. On a large machine, Node would
 * pick a higher limit.
 */
const CONTAINER_HEAP = '--max-old-space-size=384';
/** The Node flags from the chart's command. */
const CHART_FLAGS = ['--max-semi-space-size=4', '--heap-growing-percent=30'];

/** Returns the request headers of a user with full access who has logged in through a proxy. */
export const loginOf = (person: string): { readonly authorization: string } => ({
  authorization: `Bearer ${person}`,
});

/**
 * Runs the console in a separate process, as the image does. The busy cluster runs in the current
 * process.
 */
export class BusyConsole {
  /** URL of the overview page. */
  readonly url: string;
  readonly files: readonly BuiltFile[];
  readonly process: ManagedProcess;
  readonly #feed: BusyFeed;
  readonly #front: HttpFront;

  private constructor(
    started: Pick<BusyConsole, 'url' | 'files' | 'process'> & {
      readonly feed: BusyFeed;
      readonly front: HttpFront;
    },
  ) {
    this.url = started.url;
    this.files = started.files;
    this.process = started.process;
    this.#feed = started.feed;
    this.#front = started.front;
  }

  /** Builds and starts the console, with all its files in `folder`. */
  static async start(size: BusySize, folder: string): Promise<BusyConsole> {
    const pages = join(folder, 'pages');
    const { files } = await buildPages(pages);
    const [program] = await bundle(folder, { console: PROGRAMS.console });
    const feed = await BusyFeed.start(size);
    const front = await startHttpFront({ api: feed.cluster.api, may: () => true });
    const [port = 0] = await freePorts(1);
    const child = await startProcess({
      name: 'console',
      command: process.execPath,
      args: [
        CONTAINER_HEAP,
        ...CHART_FLAGS,
        ...NODE_FLAGS,
        program?.path ?? '',
        '--operator-url',
        feed.url,
        '--kubeconfig',
        await writeKubeconfig(folder, front.url),
        '--http-port',
        String(port),
        '--pages',
        pages,
      ],
      dir: folder,
      lifetime: 'parent',
      env: { ...process.env, NODE_ENV: 'production' },
    });
    const origin = `http://127.0.0.1:${port}`;
    const busy = new BusyConsole({ url: `${origin}/console/`, files, process: child, feed, front });
    try {
      await httpReady('the web console', `${origin}/readyz`, child);
      await waitForStart('the first rows of the feed', () => busy.#hasRows(), {
        processes: [child],
      });
      return busy;
    } catch (error) {
      await busy.stop();
      throw error;
    }
  }

  async #hasRows(): Promise<true> {
    const response = await fetch(`${this.url}api/overview`, { headers: loginOf('first') });
    const text = await response.text();
    if (response.ok) return true;
    throw new Error(`${response.status} ${text}`);
  }

  async stop(): Promise<void> {
    await this.process.stop();
    this.#feed.stop();
    await this.#front.stop();
  }
}

async function writeKubeconfig(folder: string, server: string): Promise<string> {
  const path = join(folder, 'kubeconfig');
  const config = {
    // Without `insecure-skip-tls-verify`, no credentials are sent over plain HTTP.
    clusters: [{ name: 'bench', cluster: { server, 'insecure-skip-tls-verify': true } }],
    contexts: [{ name: 'bench', context: { cluster: 'bench', user: 'nobody' } }],
    'current-context': 'bench',
  };
  await writeFile(path, JSON.stringify(config));
  return path;
}
