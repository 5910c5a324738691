import { beforeEach, expect, test } from '@jest/globals';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import type { TableMaps } from '../feed/feedRows.ts';
import type { Cluster } from '../kube/cluster.ts';
import type { Session } from '../session/sessions.ts';
import { VisibilityCache } from './visibilityCache.ts';

/** The user's list permissions, such as `pods in shop`. */
let rights: string[];
/** Access reviews sent to the API server. */
let asked: string[];
let visibilities: VisibilityCache;
let clock: FakeClock;
/** The API server does not answer. */
let isAway: boolean;

const cluster: Cluster = {
  name: 'try',
  address: 'https://api',
  send: async (_identity, { body = '' }, reader) => {
    const { spec } = JSON.parse(body) as {
      readonly spec: { readonly resourceAttributes: { resource: string; namespace?: string } };
    };
    if (isAway) throw new Error('connection refused');
    const { resource, namespace = 'all' } = spec.resourceAttributes;
    const right = `${resource} in ${namespace}`;
    asked.push(right);
    await Promise.resolve();
    reader.onHead(201, {});
    reader.onData(Buffer.from(JSON.stringify({ status: { allowed: rights.includes(right) } })));
  },
};
const ana: Session = {
  id: 'ana',
  identity: { kind: 'token', token: 'ana' },
  person: { user: 'ana', groups: [] },
  signal: new AbortController().signal,
};

beforeEach(() => {
  rights = [];
  asked = [];
  clock = new FakeClock();
  isAway = false;
  const none = new Map<string, never>();
  const tables: TableMaps = {
    roles: none,
    jobs: none,
    agents: none,
    frameworks: none,
    offers: none,
    tasks: none,
  };
  const feed = {
    tables,
    isEmpty: false,
    state: { operator: 'live', since: 0 } as const,
    listen: () => () => undefined,
  };
  const sessions = { end: () => undefined };
  visibilities = new VisibilityCache({ cluster, clock, feed, sessions });
});

const sees = (kind: string, namespace: string, job = ''): Promise<boolean> =>
  visibilities.seesEntry(ana, { kind, namespace, job });

test('shows journal entries to users who may list their objects, even after the objects are deleted', async () => {
  rights = ['pods in shop', 'adhocjobs in shop'];
  expect(await sees('task', 'shop', 'AdhocJob/shop/report')).toBe(true);
  expect(await sees('job', 'shop', 'AdhocJob/shop/report')).toBe(true);
  expect(await sees('preemption', 'shop', 'ServiceJob/shop/web')).toBe(false);
  expect(await sees('task', 'ml', 'AdhocJob/ml/train')).toBe(false);
  expect(await sees('cluster', '')).toBe(false);
  expect(await sees('gap', '')).toBe(true);
});

test('checks permissions only once for many journal entries in the same namespace', async () => {
  rights = ['pods in shop'];
  const all = await Promise.all(Array.from({ length: 100 }, () => sees('task', 'shop')));
  expect(all).toEqual(Array.from({ length: 100 }, () => true));
  expect(asked).toEqual(['pods in all', 'pods in shop']);
});

test('while the API server is down, known users keep their visibility and new users get an error', async () => {
  rights = ['pods in all'];
  const { key } = await visibilities.of(ana);
  isAway = true;
  await clock.advance(600_000);
  expect((await visibilities.of(ana)).key).toBe(key);
  await expect(visibilities.of({ ...ana, id: 'ben' })).rejects.toThrow(/does not answer/);
  isAway = false;
  rights = [];
  await clock.advance(60_000);
  expect((await visibilities.of(ana)).key).not.toBe(key);
});
