import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type ServerResponse,
} from 'node:http';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import express from 'express';
import { FEED_COLUMNS, type FeedTable } from '../../common/schema/http/feed.ts';
import { valuesOf } from '../../console/server/feed/feedRows.ts';
import { pagesHandler, readAssets, SECURITY_HEADERS } from '../../console/server/pages/pages.ts';
import type { Session, Snapshot } from '../../console/wire.ts';
import {
  activityOf,
  historyOf,
  offerReasons,
  overviewOf,
  taskDetails,
  tasksPage,
  usageOf,
  wasteOf,
} from './answers.ts';
import { KubeObjects } from './kubeObjects.ts';
import { type DevOptions, MOODS, type Mood } from './options.ts';
import { buildOwnPages, OWN_PAGES } from './ownPages.ts';
import { followLogs, followRows, runCommand } from './streams.ts';
import { aboutOf } from './world/health.ts';
import { makeWorld } from './world/makeWorld.ts';
import { SIZES, type Size, type World } from './world/types.ts';

const MISSING = {
  jobs: 'list servicejobs.mezzo.dev',
  agents: 'list agents.mezzo.dev',
  roles: 'list roles.mezzo.dev',
  frameworks: 'list frameworks.mezzo.dev',
} as const;

const SESSION: Session = {
  user: 'ana@example.com',
  groups: ['team-shop', 'system:authenticated'],
  cluster: 'prod-eu1',
  address: 'https://kubernetes.example.com:6443',
  actions: true,
  prometheus: true,
};

function json(response: ServerResponse, status: number, body: unknown): void {
  const text = gzipSync(JSON.stringify(body));
  response.writeHead(status, { 'content-type': 'application/json', 'content-encoding': 'gzip' });
  response.end(text);
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  return chunks.length === 0 ? undefined : JSON.parse(Buffer.concat(chunks).toString('utf8'));
}

/** Everything of one namespace, for somebody who may see no more. */
function onlyShop(world: World): World {
  const keep = <T>(all: ReadonlyMap<string, T>, test: (row: T) => boolean): Map<string, T> =>
    new Map([...all].filter(([, row]) => test(row)));
  return {
    ...world,
    jobs: keep(world.jobs, ({ job }) => job.split('/')[1] === 'shop'),
    tasks: keep(world.tasks, ({ task }) => task.startsWith('shop/')),
    agents: new Map(),
    frameworks: new Map(),
    offers: new Map(),
    roles: keep(world.roles, ({ role }) => role === 'eng' || role === 'eng/web'),
    events: world.events.filter(({ namespace }) => namespace === 'shop'),
  };
}

function snapshot(world: World, of: string, missing: Snapshot['missing']): object {
  const tables = of.split(',').map((name) => {
    const table = name as FeedTable;
    const rows = [...world[table].values()].map((row) => valuesOf(table, row));
    return [table, { columns: FEED_COLUMNS[table], rows }] as const;
  });
  return { position: '1-1', tables: Object.fromEntries(tables), missing };
}

interface Place {
  readonly world: World;
  readonly objects: KubeObjects;
  readonly mood: Mood;
  readonly changes: number;
  readonly logLines: number;
  isLoggedIn: boolean;
}

async function session(
  place: Place,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (request.method === 'POST') {
    const { token = '' } = (await bodyOf(request)) as { readonly token?: string };
    if (token === 'wrong') {
      json(response, 401, {
        error: 'The API server does not accept this token; it may have ended. Make a new one.',
      });
      return;
    }
    place.isLoggedIn = true;
  }
  if (request.method === 'DELETE') place.isLoggedIn = false;
  if (place.isLoggedIn) json(response, 200, SESSION);
  else json(response, request.method === 'DELETE' ? 204 : 401, { error: 'Log in first.' });
}

async function answer(
  place: Place,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const url = new URL(request.url ?? '/', 'http://localhost');
  const path = url.pathname.replace('/console/api/', '');
  const query = url.searchParams;
  const { world, mood } = place;
  if (path === 'session') return session(place, request, response);
  if (!place.isLoggedIn) return json(response, 401, { error: 'Log in first.' });
  if (mood === 'broken')
    return json(response, 503, {
      error: 'The operator does not answer: no replica leads. Check its Pods in mezzo-system.',
    });
  if (path.startsWith('kube/')) {
    const { status, body } = place.objects.answer(
      { method: request.method ?? 'GET', path: path.slice('kube/'.length), query },
      await bodyOf(request),
    );
    return json(response, status, body);
  }
  if (path === 'live') return followRows(place, query, request, response);
  if (path === 'logs') {
    const pods = query.getAll('pod');
    return followLogs({ pods, perSecond: place.logLines }, request, response);
  }
  if (path === 'overview') return json(response, 200, overviewOf(world, mood !== 'forbidden'));
  if (path === 'snapshot')
    return json(
      response,
      200,
      snapshot(world, query.get('of') ?? '', mood === 'forbidden' ? MISSING : {}),
    );
  if (path === 'tasks') {
    const missing = mood === 'forbidden' ? 'list pods' : null;
    return json(response, 200, { ...tasksPage(world, query), missing });
  }
  if (path === 'exec') return runCommand(await bodyOf(request), response);
  if (path === 'about') return json(response, 200, aboutOf(world));
  if (path === 'task-usage') return json(response, 200, usageOf(world, query.getAll('task')));
  if (path === 'usage') return json(response, 200, { used: { cpus: '410m', mem: '614Mi' } });
  if (path === 'waste') return json(response, 200, wasteOf(world, query));
  if (path === 'activity') return json(response, 200, activityOf(world, query));
  if (path === 'history') return json(response, 200, historyOf(world, query.get('of') ?? ''));
  const details = path.startsWith('task/')
    ? taskDetails(world, path.slice('task/'.length))
    : path === 'why-no-offers'
      ? offerReasons(world, query.get('framework') ?? '')
      : undefined;
  return details === undefined
    ? json(response, 404, { error: 'There is no such object.' })
    : json(response, 200, details);
}

/** Serves the pages with the security headers of the real console. */
function createPages(): RequestListener {
  const pages = express();
  pages.use((_request, response, next) => {
    response.set(SECURITY_HEADERS);
    next();
  });
  pages.use('/console', pagesHandler(readAssets(OWN_PAGES)));
  return pages;
}

export interface DevServer {
  /** Of the overview. */
  readonly url: string;
  readonly port: number;
  readonly stop: () => Promise<void>;
}

/** Serves the built pages and generated data behind them, on this machine only. */
export async function startDevServer({
  size = 'normal',
  mood = 'well',
  changes = 20,
  logLines = 1,
  port = 0,
}: DevOptions = {}): Promise<DevServer> {
  const all = makeWorld(size, Date.now());
  const world = mood === 'forbidden' ? onlyShop(all) : all;
  const objects = new KubeObjects(all, mood === 'forbidden');
  const isLoggedIn = mood !== 'nobody';
  const place: Place = { world, objects, mood, changes, logLines, isLoggedIn };
  const pages = createPages();
  const server = createServer((request, response) => {
    if (request.url?.startsWith('/console/api/') !== true) {
      pages(request, response);
      return;
    }
    answer(place, request, response).catch((error: unknown) =>
      json(response, 500, { error: String(error) }),
    );
  });
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  const address = server.address();
  const used = typeof address === 'object' && address !== null ? address.port : port;
  const stop = (): Promise<void> =>
    new Promise((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  return { url: `http://127.0.0.1:${used}/console/`, port: used, stop };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [size = 'normal', mood = 'well', port = '8090'] = process.argv.slice(2);
  if (!(size in SIZES)) throw new Error(`${size} is none of ${Object.keys(SIZES).join(', ')}`);
  await buildOwnPages();
  const { url } = await startDevServer({
    size: size as Size,
    mood: MOODS.find((one) => one === mood) ?? 'well',
    port: Number(port),
  });
  console.log(url);
}
