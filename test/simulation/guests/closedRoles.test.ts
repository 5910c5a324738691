import { describe, expect, test } from '@jest/globals';
import { frameworkId } from '../../../common/model/ids.ts';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  CRON_JOBS,
  FRAMEWORKS,
  type FrameworkObject,
  POD_SETS,
  type PodSetObject,
  RESERVATIONS,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { WHOLE_CONFIG } from '../../support/testOperator.ts';
import { NEVER_STOPS } from '../kubelet.ts';
import { BatchJob, Deployment, StatefulSet } from './controllers.ts';
import { isRunning } from './guestFacts.ts';
import { guestTemplate } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import { resize } from './resize.ts';

// The namespace `apps` uses the role `shop`, which then is given to the namespace `shop`.

const REMEDY =
  /role `shop` may not be used from namespace apps, .*; use role `(\*|data)`, or have an administrator list the namespace in spec.namespaces of the Role/;
const IN_SHOP = { role: 'shop' };

const templateOf = (cpus = 1, image = 'app:1') => ({ image, resources: { cpus, mem: '64Mi' } });
const specOf = (instances: number) => ({ role: 'shop', instances, template: templateOf() });

async function start(mode: 'admitted' | 'counted' = 'admitted') {
  const world = await GuestWorld.start({ nodes: [8, 8], roles: {}, closesRoles: true });
  for (const role of ['shop', 'data']) world.role(role);
  world.namespace('apps', mode === 'counted' ? '*' : undefined, mode);
  await world.pass(2);
  const running = (name = ''): readonly Pod[] =>
    world.pods.filter((pod) => isRunning(pod) && pod.metadata.name.startsWith(name));
  return {
    world,
    running,
    close: async () => {
      world.namespace('shop', 'shop', 'admitted');
      await world.pass(3);
    },
    /** Closes the role while no operator runs, and leaves the Role's status as 0.6.0 writes it. */
    upgrade: async () => {
      world.leader.clock.kill();
      world.namespace('shop', 'shop', 'admitted');
      world.setStatus(ROLES, { name: 'shop' }, { guarded: null });
      world.startOperator();
      await world.pass(20);
    },
    newLeader: async () => {
      world.replaceLeader();
      await world.pass(20);
    },
    /** The CPUs that `shop` and `data` pay for, once their statuses are current. */
    charges: async () => {
      await world.pass(20);
      return ['shop', 'data'].map((name) =>
        Number((world.get(ROLES, name) as RoleObject).status?.allocated?.['cpus']),
      );
    },
  };
}

describe.each(['close', 'upgrade'] as const)('work that runs in a role at its %s', (closing) => {
  test('a ServiceJob replaces and updates its Pods, but neither grows nor rises', async () => {
    const cluster = await start();
    const { world, running } = cluster;
    world.make(SERVICE_JOBS, 'web', specOf(2));
    await world.until(() => running().length === 2);
    await world.pass(15);
    const before = running();
    await cluster[closing]();
    expect(running()).toEqual(before);
    world.editService('web', { instances: 5 });
    await cluster.newLeader();
    running().forEach((pod) => world.deletePod(pod));
    await world.pass(60);
    expect(await cluster.charges()).toEqual([2, 0]);
    expect(world.why('web')).toMatch(REMEDY);
    world.editService('web', { template: templateOf(1, 'app:2') });
    const images = () => running().map(({ spec }) => spec.containers[0]?.image);
    await world.until(() => images().join() === 'app:2,app:2', 200);
    world.editService('web', { template: templateOf(2, 'app:3') });
    await world.pass(60);
    expect(images().join()).toBe('app:2,app:2');
    expect(JSON.stringify(world.serviceStatus('web'))).toMatch(REMEDY);
  });

  test('an AdhocJob starts its remaining Pods, and a CronJob one run at a time', async () => {
    const cluster = await start();
    const { world, running } = cluster;
    world.make(ADHOC_JOBS, 'once', { ...specOf(2), parallelism: 1 });
    await world.until(() => running('once').length === 1);
    const jobTemplate = { spec: specOf(1) };
    const cron = { schedule: '* * * * *', collisionPolicy: 'Allow', jobTemplate };
    world.make(CRON_JOBS, 'tick', { ...cron, suspend: true });
    await world.pass(15);
    await cluster[closing]();
    world.edit(ADHOC_JOBS, 'once', { parallelism: 2 });
    world.edit(CRON_JOBS, 'tick', { suspend: false });
    await world.pass(200);
    expect([running('once').length, running('tick').length]).toEqual([2, 1]);
    expect(JSON.stringify([...world.api.all(ADHOC_JOBS)].at(-1))).toMatch(REMEDY);
  });

  test.each([
    ['Deployment', Deployment],
    ['StatefulSet', StatefulSet],
    ['Job', BatchJob],
  ] as const)(
    'a %s replaces all its Pods under a new leader, but does not grow',
    async (_kind, Owner) => {
      const cluster = await start();
      const { world } = cluster;
      const owner = await world.launch<Deployment | StatefulSet | BatchJob>(
        Owner,
        'apps/web',
        2,
        IN_SHOP,
      );
      const before = owner.running;
      await cluster[closing]();
      expect(owner.running).toEqual(before);
      world.leader.clock.kill();
      for (const pod of owner.pods) world.deletePod(pod, { gracePeriodSeconds: 0 });
      owner.scale(4);
      world.startOperator();
      await world.pass(60);
      expect([owner.running.length, ...(await cluster.charges())]).toEqual([2, 2, 0]);
      expect(world.events(owner.gated[0])).toMatch(REMEDY);
      expect(world.events(owner.gated[0])).toMatch(/allowance of 2 \w+ tasks of cpus 1/);
      owner.evictPod(owner.running[1] as Pod);
      await world.pass(60);
      expect(owner.running).toHaveLength(2);
    },
  );

  test('counted Pods and their replacements keep their charge, and further ones do not get it', async () => {
    const cluster = await start('counted');
    const { world } = cluster;
    const web = await world.deploy('apps/web', 2, IN_SHOP);
    await cluster[closing]();
    world.namespace('apps', 'data', 'counted');
    expect(await cluster.charges()).toEqual([2, 0]);
    web.scale(3);
    await world.deploy('apps/copy', 2, IN_SHOP);
    expect(await cluster.charges()).toEqual([2, 3]);
    await cluster.newLeader();
    expect(await cluster.charges()).toEqual([2, 3]);
    web.pods.forEach((pod) => web.evictPod(pod));
    await world.pass(60);
    expect(await cluster.charges()).toEqual([2, 3]);
  });

  test('a framework returns and replaces a task, but neither grows nor reserves', async () => {
    const cluster = await start();
    const { world, running } = cluster;
    const framework = new PretendFramework(world.clock, 'shop');
    const subscribe = async (wanted: number) => {
      framework.wanted = wanted;
      await Promise.all([framework.subscribe(world.leader.operator), world.pass(15)]);
    };
    await subscribe(2);
    await cluster[closing]();
    await subscribe(0);
    await cluster.newLeader();
    running().forEach((pod) => world.deletePod(pod));
    await world.pass(40);
    framework.isSilent = true;
    await subscribe(0);
    const [offer] = framework.events.flatMap(
      (event) => (event.type === 'OFFERS' && event.offers.offers) || [],
    );
    const reservations = [{ type: 'DYNAMIC', role: 'shop', principal: 'alice' }];
    const cpu = {
      ...offer?.resources.find(({ name }) => name === 'cpus'),
      scalar: { value: 1 },
      reservations,
    };
    const operations = [{ type: 'RESERVE', id: { value: 'more' }, reserve: { resources: [cpu] } }];
    framework.call({ type: 'ACCEPT', accept: { offer_ids: [offer?.id], operations } });
    await world.pass(5);
    expect(JSON.stringify(framework.events)).toContain(
      'reservations and volumes there cannot grow',
    );
    expect([...world.api.all(RESERVATIONS)]).toEqual([]);
    framework.isSilent = false;
    await subscribe(2);
    framework.wanted = 5;
    await world.pass(90);
    expect(await cluster.charges()).toEqual([2, 0]);
    const [{ status }] = [...world.api.all(FRAMEWORKS)] as [FrameworkObject];
    const why = world.leader.operator.views.whyNoOffers(frameworkId(status?.id ?? ''));
    expect(JSON.stringify(why)).toContain('have it listed in spec.namespaces');
  });
});

describe('new work that names a closed role', () => {
  test('does not start, and says what to do, also under a new leader', async () => {
    const { world, close, running, newLeader } = await start();
    await close();
    world.namespace('apps', 'data', 'admitted');
    const annotations = { 'mezzo.dev/queues': 'main=shop' };
    world.api.patch(NAMESPACES, { name: 'apps' }, 'merge', { metadata: { annotations } });
    world.make(SERVICE_JOBS, 'web', specOf(1));
    world.make(ADHOC_JOBS, 'once', specOf(1));
    world.make(CRON_JOBS, 'tick', { schedule: '* * * * *', jobTemplate: { spec: specOf(1) } });
    const owners = [
      world.run(Deployment, 'apps/label', 1, IN_SHOP),
      world.run(StatefulSet, 'apps/note', 1, { annotations: { 'mezzo.dev/role': 'shop' } }),
      world.run(BatchJob, 'apps/queue', 1, { labels: { 'kueue.x-k8s.io/queue-name': 'main' } }),
    ];
    await world.pass(20);
    await newLeader();
    await world.pass(130);
    expect(running()).toEqual([]);
    for (const [ref, name] of [
      [SERVICE_JOBS, 'web'],
      [ADHOC_JOBS, 'once'],
      [CRON_JOBS, 'tick'],
    ] as const)
      expect(JSON.stringify(world.get(ref, name))).toMatch(REMEDY);
    for (const { gated } of owners) expect(world.events(gated[0])).toMatch(REMEDY);
    const job = {
      metadata: { name: 'next', namespace: 'apps' },
      spec: specOf(1),
    } as ServiceJobObject;
    const answer = await world.leader.operator.whatIf({
      kind: 'ServiceJob',
      job,
      mayReadClaims: true,
    });
    expect(JSON.stringify(answer)).toMatch(REMEDY);
    world.role('shop', { namespaces: ['shop', 'apps'] });
    await world.until(() => running().length === 6, 70);
  });

  test('starts when the last namespace gives the role up', async () => {
    const { world, close, running } = await start();
    await close();
    world.make(SERVICE_JOBS, 'web', specOf(1));
    world.run(Deployment, 'apps/label', 1, IN_SHOP);
    await world.pass(20);
    world.namespace('shop', 'data', 'admitted');
    await world.until(() => running().length === 2, 4);
  });

  test('is refused as a framework', async () => {
    const { world, close } = await start();
    await close();
    const home = WHOLE_CONFIG.frameworks.defaultNamespace;
    const subscribed = new PretendFramework(world.clock, 'shop').subscribe(world.leader.operator);
    await expect(Promise.all([subscribed, world.pass(1)])).rejects.toThrow(
      `Role 'shop' is not open to namespace '${home}': subscribe to '*' to use the role of the namespace, or ask`,
    );
  });

  test('gains nothing from starting while no operator runs', async () => {
    const { world, close, charges } = await start('counted');
    await close();
    world.namespace('apps', 'data', 'counted');
    world.leader.clock.kill();
    await world.deploy('apps/web', 2, IN_SHOP);
    world.startOperator();
    await world.pass(20);
    expect(await charges()).toEqual([0, 2]);
  });
});

describe('the allowance of a Deployment', () => {
  async function withWeb() {
    const cluster = await start();
    const web = await cluster.world.deploy('apps/web', 2, IN_SHOP);
    await cluster.close();
    cluster.world.namespace('apps', 'data', 'admitted');
    const records = () =>
      ([...cluster.world.api.all(POD_SETS)] as PodSetObject[]).filter(
        ({ spec }) => spec.allowances,
      );
    return { ...cluster, web, records };
  }

  test('covers a rollout that stops no Pod first, but no larger Pod', async () => {
    const { world, web, charges } = await withWeb();
    web.strategy = { maxSurge: '100%', maxUnavailable: 0 };
    web.rollOut();
    await world.until(() => web.renewed.length === 2 && web.pods.length === 2, 120);
    web.rollOut(guestTemplate('web', { ...IN_SHOP, cpus: 2 }));
    await world.pass(60);
    expect(await charges()).toEqual([2, 0]);
    expect(world.events(web.gated[0])).toMatch(REMEDY);
  });

  test('covers the replacements of a drain', async () => {
    const { world, web } = await withWeb();
    const node = web.running[0]?.spec.nodeName ?? '';
    world.cordon(node);
    for (const pod of web.running) if (pod.spec.nodeName === node) web.evictPod(pod);
    const moved = () => web.running.filter(({ spec }) => spec.nodeName !== node);
    await world.until(() => moved().length === 2, 200);
  });

  test('does not grow by Pods that are resized, given another owner, or slow to end', async () => {
    const { world, web, charges, newLeader } = await withWeb();
    const [first, second] = web.running as [Pod, Pod];
    resize(world.api, first, '3');
    world.patchPod(second, { metadata: { labels: { 'pod-template-hash': 'other' } } });
    // The Deployment has replaced the second Pod.
    expect(await charges()).toEqual([1, 4]);
    await newLeader();
    web.scale(4);
    expect(await charges()).toEqual([2, 4]);
    for (const pod of web.running.slice(2)) {
      world.patchPod(pod, { metadata: { annotations: { [NEVER_STOPS]: 'true' } } });
      world.deletePod(pod);
    }
    expect(await charges()).toEqual([2, 4]);
    expect(web.gated).toHaveLength(3);
  });

  test('ends when the Role lists only others, and is forgotten when the role opens', async () => {
    const { world, web, charges, records } = await withWeb();
    world.role('shop', { namespaces: ['shop'] });
    expect([web.running.length, ...(await charges())]).toEqual([2, 0, 2]);
    expect(records()).toHaveLength(1);
    world.role('shop', { namespaces: ['shop', 'apps'] });
    await world.until(() => records().length === 0);
  });
});

test("a job passes its allowance neither to a new job that adopts its Pods, nor to another role's run", async () => {
  const { world, close, running } = await start();
  world.make(SERVICE_JOBS, 'web', specOf(2));
  const cron = { schedule: '* * * * *', suspend: true, jobTemplate: { spec: specOf(1) } };
  world.make(CRON_JOBS, 'tick', cron);
  await world.until(() => running().length === 2);
  await close();
  world.namespace('data', 'data', 'admitted');
  world.edit(CRON_JOBS, 'tick', { suspend: false, jobTemplate: { spec: { role: 'data' } } });
  world.api.delete(
    SERVICE_JOBS,
    { name: 'web', namespace: 'apps' },
    { propagationPolicy: 'Orphan' },
  );
  await world.pass(10);
  world.make(SERVICE_JOBS, 'web', specOf(6));
  await world.pass(130);
  expect([running('web').length, running('tick').length]).toEqual([2, 0]);
});
