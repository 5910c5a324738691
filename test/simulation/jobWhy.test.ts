import { setTimeout as wait } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { Answer } from '../../cli/src/command.ts';
import { WHY_COMMAND } from '../../cli/src/job/whyCommand.ts';
import type { KubeObject } from '../../cli/src/objects.ts';
import type { AccessReviewer } from '../../common/access/accessReview.ts';
import { BATCH_JOBS, NAMESPACES, PODS } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, POD_SETS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { ClusterInMemory } from '../compat/clusterInMemory.ts';
import { serveOperator } from '../support/wholeOperator.ts';
import { plainWorld } from './exampleWorld.ts';
import { gatePolicy } from './guests/guestFacts.ts';
import { guestTemplate } from './guests/guestPlan.ts';

const LATE = 'no answer from the operator; this is the stored status, which may be late\n';
const TEMPLATE = { image: 'good:1', resources: { cpus: '4', mem: '64Mi' } };
const NOBODY: AccessReviewer = {
  may: () => Promise.resolve({ kind: 'denied', missing: 'any permission' }),
};

let notes: string;
let stop: () => Promise<unknown>;
beforeEach(() => {
  notes = '';
  jest.spyOn(process.stderr, 'write').mockImplementation((text) => Boolean((notes += text)));
});
afterEach(async () => {
  jest.restoreAllMocks();
  await stop();
});

/** A busy cluster, whose only node has 8 CPUs. A service holds 6 of them. */
async function busyCluster({ access }: { access?: AccessReviewer } = {}) {
  const world = plainWorld([8]);
  const { api, clock } = world;
  const [labels, annotations] = [{ 'mezzo.dev/admit': 'true' }, { 'mezzo.dev/role': 'eng' }];
  api.create(NAMESPACES, { metadata: { name: 'apps', labels, annotations } });
  api.register({ ref: BATCH_JOBS });
  api.admissions.add(gatePolicy(api));
  world.role('eng');
  world.quota('eng', { guarantees: { cpus: '6', mem: '1Gi' } });
  const template = { ...TEMPLATE, resources: { cpus: '1', mem: '64Mi' } };
  world.make(SERVICE_JOBS, 'holder', { role: 'eng', tier: 'production', instances: 6, template });
  const operator = await world.startLeader({ config: { fewChangingJobs: -100 } });
  await clock.advance(60_000);
  const server = await serveOperator(operator, clock, { access, anonymousPrincipal: 'local' });
  const url = `http://127.0.0.1:${server.port}`;

  /** Lets a little simulated time pass while a real socket is in use. */
  async function awaited<T>(work: Promise<T>, stepMs = 1): Promise<T> {
    const done = work.then(
      () => true,
      () => true,
    );
    while (!(await Promise.race([done, wait(5, false)]))) await clock.advance(stepMs);
    return await work;
  }
  stop = () => awaited(server.close(0));
  const why = async (name: string, cluster = new ClusterInMemory({ api, url }, 'apps')) =>
    (await awaited(
      WHY_COMMAND.run({ cluster, args: [name], options: {}, now: new Date(clock.nowMs()) }),
    )) as Answer;
  const get = (query: string, token: string, stepMs?: number) =>
    awaited(
      fetch(`${url}/api/why?${query}`, { headers: { authorization: `Bearer ${token}` } }),
      stepMs,
    );
  const addPod = (): void => {
    const { uid = '' } = world.make(BATCH_JOBS, 'train', {}).metadata;
    const owner = { apiVersion: 'batch/v1', kind: 'Job', name: 'train', uid, controller: true };
    const metadata = { name: 'train-a', namespace: 'apps', ownerReferences: [owner] };
    const pod = { metadata, spec: guestTemplate('train', { cpus: 4 }).spec };
    api.create(PODS, pod);
  };
  return { world, api, clock, url, why, get, addPod };
}

const NO_ROOM = /1 (Pod )?waits?: the only node .*cpus/;

describe('in a busy cluster, mezzo job why', () => {
  test('explains a job whose status has no reason yet, and then sees it start', async () => {
    const { world, clock, why } = await busyCluster();
    const stored = () => world.conditionOf(ADHOC_JOBS, 'run', 'Succeeded');
    world.make(ADHOC_JOBS, 'run', { role: 'eng', template: TEMPLATE });
    await clock.advance(2_000);
    const { text, data } = await why('run');
    expect(text).toMatch(NO_ROOM);
    const causes = expect.arrayContaining([
      { code: 'NodesRefuse', detail: 'Insufficient:cpus', count: 1 },
    ]);
    expect(data).toContainEqual(
      expect.objectContaining({ type: 'Succeeded', status: 'Unknown', causes }),
    );
    expect(stored()).toBeUndefined();

    await clock.runUntil(() => stored() !== undefined, 30_000);
    world.editService('holder', { instances: 0 });
    await clock.runUntil(() => world.podsOf('run')[0]?.status?.phase === 'Running', 9_000);
    expect((await why('run')).text).toMatch(/^0 of 1 .*1 run[^:]*$/);
    expect(stored()?.message).toMatch(NO_ROOM);
    expect(notes).toBe('');
  });

  test.each(['job/train', 'pod/train-a'])('explains %s before it has a PodSet', async (name) => {
    const { api, clock, why, addPod } = await busyCluster();
    addPod();
    await clock.advance(2_000);
    expect([...api.all(POD_SETS)]).toEqual([]);
    const { text, data } = await why(name);
    expect(text).toMatch(NO_ROOM);
    const set = { kind: 'PodSet', spec: { role: 'eng' }, status: { pending: { instances: 1 } } };
    expect(data).toMatchObject({ pods: 1, gated: 1, why: text, podSets: [set] });
    expect(notes).toBe('');
  });

  test.each(['sj/web', 'job/train'])('has newer figures for %s than the status', async (name) => {
    const { world, api, clock, why, addPod } = await busyCluster();
    if (name === 'sj/web') world.make(SERVICE_JOBS, 'web', { role: 'eng', template: TEMPLATE });
    else addPod();
    await clock.advance(90_000);
    const before = (await why(name)).text;
    world.editService('holder', { instances: 5 });
    await clock.advance(3_000);
    const after = (await why(name)).text;
    expect([before, after]).toEqual([
      expect.stringContaining('2 cpus'),
      expect.stringContaining('1 cpus'),
    ]);
    const statuses = JSON.stringify([...api.all(SERVICE_JOBS), ...api.all(POD_SETS)]);
    expect(statuses).toContain(/: (the only node.*)/.exec(before)?.[1]);
  });

  test('gives no old reason for a Pod that starts while the command runs', async () => {
    const { world, api, clock, url, why, addPod } = await busyCluster();
    addPod();
    await clock.advance(60_000);
    const [pods, sets] = [structuredClone(world.pods), structuredClone([...api.all(POD_SETS)])];
    world.editService('holder', { instances: 0 });
    await clock.advance(5_000);
    const cluster = new ClusterInMemory({ api, url }, 'apps');
    cluster.list = async <T extends KubeObject>(kind: string) =>
      (kind === 'pods' ? pods : sets) as T[];
    expect((await why('job/train', cluster)).text).toMatch(/^1 Pod waits: admission is under way/);
  });

  test.each(['may not ask', 'finds no operator'])(
    'shows the stored status if it %s',
    async (what) => {
      const { world, api, clock, url, why, addPod } = await busyCluster({ access: NOBODY });
      world.make(SERVICE_JOBS, 'web', { role: 'eng', template: TEMPLATE });
      addPod();
      await clock.advance(60_000);
      if (what === 'finds no operator') await stop();
      const cluster = new ClusterInMemory({ api, url }, 'apps');
      const { text, data } = await why('web', cluster);
      expect(text).toContain(world.why('web'));
      const { conditions: [main, ...others] = [], pending } = world.serviceStatus('web');
      expect(data).toEqual([{ ...main, causes: pending?.causes }, ...others]);
      expect((await why('job/train', cluster)).text).toMatch(NO_ROOM);
      expect(notes).toBe(LATE + LATE);
    },
  );
});

describe('GET /api/why', () => {
  const OWN = 'system:serviceaccount:apps:default';
  const HOLDER = 'kind=ServiceJob&namespace=apps&name=holder';

  test('shows a tenant only the explanations of its own namespace', async () => {
    const { get } = await busyCluster({ access: NOBODY });
    expect(await (await get(HOLDER, OWN)).json()).toEqual({
      reports: [
        {
          metadata: { name: 'holder', namespace: 'apps', uid: expect.any(String) },
          status: {
            conditions: expect.arrayContaining([expect.objectContaining({ type: 'Ready' })]),
          },
        },
      ],
    });
    for (const query of [HOLDER, `${HOLDER}-not`, 'kind=Pod&namespace=apps&name=a'])
      expect((await get(query, 'system:serviceaccount:other:default')).status).toBe(403);
    expect((await get(HOLDER, 'not-a-token')).status).toBe(401);
    expect(await (await get(`${HOLDER}-not`, OWN)).json()).toEqual({ reports: [] });
  });

  test('refuses an invalid question, and too many of one namespace', async () => {
    const { get } = await busyCluster();
    for (const query of [
      'kind=ServiceJob&namespace=apps',
      'kind=PodSet&namespace=apps&name=a',
      'kind=Pod&name=a',
      'kind=Pod&namespace=apps&namespace=b&name=a',
      `${HOLDER}/a`,
      HOLDER + '&name=a'.repeat(20),
    ])
      expect([query, (await get(query, OWN)).status]).toEqual([query, 400]);
    for (const status of [200, 200, 200, 200, 200, 429])
      expect((await get(HOLDER, OWN, 0)).status).toBe(status);
    expect((await get('kind=Pod&namespace=other&name=a', OWN)).status).toBe(200);
  });

  test('gives up on a job that no reconcile decides', async () => {
    const { world, api, clock, get } = await busyCluster();
    api.createsNamespaces = false;
    world.make(SERVICE_JOBS, 'unknown/web', { role: '*', template: TEMPLATE });
    await clock.advance(100);
    expect((await get('kind=ServiceJob&namespace=unknown&name=web', OWN, 500)).status).toBe(503);
  });
});
