import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BusyFeed } from '../../../bench/console/busyFeed.ts';
import { startServer } from '../../../common/http/server.ts';
import { readAssets } from '../../../console/server/pages/pages.ts';
import { buildPages } from '../../../console/web/build.mjs';
import { type ServeConsoleOptions, serveConsole } from '../../support/consoleHarness.ts';
import { silentLog } from '../../support/frameworkHarness.ts';
import { type DemoCluster, startDemoCluster } from './cluster.ts';
import { CALM_STORY, CONTENDED_STORY, POOLS_STORY, STORY, type Story } from './story.ts';

/**
 * The situations that a demo console can show.
 * `normal`: a cluster with an hour of history and some problems.
 * `calm`: a cluster without problems.
 * `contended`: a small, full cluster with reclaim, gangs, lent CPU and a failed GPU.
 * `pools`: two roles on two GPU models.
 * `empty`: a cluster without nodes.
 * `large`: a cluster with 12,000 tasks.
 * `away`: the console has lost its connection to the operator.
 * `broken`: the console has never reached the operator.
 */
export const SCENES = [
  'normal',
  'calm',
  'contended',
  'pools',
  'empty',
  'large',
  'away',
  'broken',
] as const;
export type Scene = (typeof SCENES)[number];

export interface DemoConsole {
  /** URL of the overview. */
  readonly url: string;
  /** Stops the console's server. Returns a function that starts a new server on the same port. */
  readonly interrupt: () => Promise<() => Promise<void>>;
  stop(): Promise<void>;
}

/** The real console and its pages, connected to the real operator on an in-memory cluster. */
export interface Demo {
  /** The cluster of the scene `normal`. */
  readonly cluster: DemoCluster;
  /** Calls `use` with a console that shows the scene. All uses of `normal` share one console. */
  show(scene: Scene, use: (served: DemoConsole) => Promise<void>): Promise<void>;
  stop(): Promise<void>;
}

type Assets = NonNullable<ServeConsoleOptions['assets']>;

export async function startDemo(story = STORY): Promise<Demo> {
  const assets = await buildAssets();
  const normal = await serveStory(story, assets);
  const { cluster } = normal;
  const scenes: { readonly [Name in Scene]: () => Promise<DemoConsole> } = {
    normal: () => Promise.resolve({ ...normal, stop: () => Promise.resolve() }),
    calm: () => serveStory(CALM_STORY, assets),
    contended: () => serveStory(CONTENDED_STORY, assets),
    pools: () => serveStory(POOLS_STORY, assets),
    empty: () => serveStory([], assets),
    large: () => serveLarge(cluster, assets),
    away: () => serveCutOff(cluster, assets, { hasRows: true }),
    broken: () => serveCutOff(cluster, assets, { hasRows: false }),
  };
  return {
    cluster,
    async show(scene, use) {
      const served = await scenes[scene]();
      try {
        await use(served);
      } finally {
        await served.stop();
      }
    },
    stop: () => normal.stop(),
  };
}

/** Builds the pages into a temporary folder, because other processes may build at the same time. */
async function buildAssets(): Promise<Assets> {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-pages-'));
  try {
    await buildPages(folder);
    return readAssets(folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}

/**
 * Starts the console before the story is played, so that the console collects data for its charts.
 */
async function serveStory(
  story: Story,
  assets: Assets,
): Promise<DemoConsole & Pick<Demo, 'cluster'>> {
  const cluster = await startDemoCluster(story);
  const { apiServerUrl, clock, operator } = cluster;
  const options = { assets, apiServerUrl, clock, operatorUrl: operator.url };
  const served = await serve(options, () => cluster.stop());
  await served.untilSynced();
  await cluster.play();
  return { ...served, cluster };
}

async function serveLarge({ apiServerUrl }: DemoCluster, assets: Assets): Promise<DemoConsole> {
  const feed = await BusyFeed.start({ agents: 120, tasks: 12_000, changes: 0 });
  const served = await serve({ assets, apiServerUrl, operatorUrl: feed.url }, () => feed.stop());
  await served.untilSynced();
  return served;
}

/** The console reaches the operator through a second port, which then drops all connections. */
async function serveCutOff(
  { apiServerUrl, clock, operator }: DemoCluster,
  assets: Assets,
  { hasRows }: { readonly hasRows: boolean },
): Promise<DemoConsole> {
  const cut = new AbortController();
  if (!hasRows) cut.abort();
  const link = await startServer({
    app(request, response) {
      cut.signal.addEventListener('abort', () => response.destroy());
      if (cut.signal.aborted) response.destroy();
      else operator.app(request, response);
    },
    host: '127.0.0.1',
    port: 0,
    clock,
    log: silentLog,
  });
  const operatorUrl = `http://127.0.0.1:${link.port}`;
  // Pages show an outage only after it has lasted some seconds.
  const options = {
    assets,
    apiServerUrl,
    operatorUrl,
    clock: clock.forProcess({ offsetMs: -40_000 }),
  };
  const served = await serve(options, () => link.close(0));
  if (hasRows) await served.untilSynced();
  cut.abort();
  return served;
}

async function serve(options: ServeConsoleOptions, stopBackend: () => Promise<void> | void) {
  const start = (port: number) => serveConsole({ ...options, clusterName: 'prod-eu1', port });
  let served = await start(0);
  return {
    url: `${served.url}/console/`,
    untilSynced: () => served.untilSynced(),
    async interrupt() {
      await served.stop();
      return async () => {
        served = await start(served.port);
      };
    },
    async stop() {
      await served.stop();
      await stopBackend();
    },
  };
}
