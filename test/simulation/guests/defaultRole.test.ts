import { describe, expect, test } from '@jest/globals';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  API_VERSION,
  CRON_JOBS,
  FRAMEWORKS,
  ROLES,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { WHOLE_CONFIG } from '../../support/testOperator.ts';
import { isRunning } from './guestFacts.ts';
import { GuestWorld } from './guestWorld.ts';

const CLOSED = /role `\*` may not be used from namespace \w+, which has its own roles: team/;
const GOES_ON = /goes on with at most 2 preemptible tasks of cpus 1, mem 64Mi/;
const namespace = 'apps';

const templateOf = (cpus = 1, image = 'app:1') => ({ image, resources: { cpus, mem: '64Mi' } });
const specOf = (instances: number, more: object = {}) => ({
  role: '*',
  instances,
  template: templateOf(),
  ...more,
});

/** A cluster of 16 CPUs in which the role `team` exists, but was given to no namespace yet. */
async function start() {
  const world = await GuestWorld.start({ nodes: [16], roles: { team: {}, other: {} } });
  const tasks = (job = ''): readonly Pod[] =>
    world.pods.filter((pod) => isRunning(pod) && pod.metadata.name.startsWith(job));
  return {
    world,
    tasks,
    close: async (closed = namespace) => {
      world.role('team', { namespaces: [closed] });
      await world.pass(3);
    },
    make: (ref: ResourceRef, name: string, spec: object, metadata: object = {}) =>
      world.make(ref, name, spec, { metadata: { name, namespace, ...metadata } }),
    text: (ref: ResourceRef, name: string) => JSON.stringify(world.get(ref, name)),
    remove: (pod: Pod) => world.deletePod(pod),
  };
}

describe('a new job in `*`', () => {
  test.each<[string, (world: GuestWorld) => void]>([
    ['a Role lists the namespace', (world) => world.role('team', { namespaces: [namespace] })],
    ['the namespace names a role', (world) => world.namespace(namespace, 'team', 'counted')],
    [
      'it names a role that does not exist',
      (world) => world.namespace(namespace, 'teams', 'counted'),
    ],
  ])('starts nothing if %s', async (_name, give) => {
    const { world, make, text, tasks } = await start();
    give(world);
    make(SERVICE_JOBS, 'web', specOf(2));
    make(ADHOC_JOBS, 'once', specOf(2));
    make(CRON_JOBS, 'tick', { schedule: '* * * * *', jobTemplate: { spec: specOf(1) } });
    await world.pass(130);
    expect(tasks()).toEqual([]);
    expect(text(SERVICE_JOBS, 'web')).toMatch(CLOSED);
    expect(text(ADHOC_JOBS, 'once')).toMatch(CLOSED);
    expect(text(CRON_JOBS, 'tick')).toMatch(CLOSED);
  });

  test.each<[string, (world: GuestWorld) => void]>([
    ['the Role lists another namespace', (world) => world.role('team', { namespaces: ['else'] })],
    ['the namespace names `*`', (world) => world.namespace(namespace, '*', 'counted')],
    [
      'a Role for `*` lists the namespace',
      (world) => world.make(ROLES, 'everyone', { path: '*', namespaces: [namespace] }),
    ],
  ])('starts as soon as %s', async (_name, open) => {
    const { world, close, make, text, tasks } = await start();
    await close();
    make(SERVICE_JOBS, 'web', specOf(2));
    await world.pass(5);
    open(world);
    await world.until(() => tasks().length === 2);
    await world.pass(15);
    expect(text(SERVICE_JOBS, 'web')).not.toMatch(/allowance|own roles/);
  });

  test('gains nothing from the suspension of a CronJob', async () => {
    const { world, close, make, tasks } = await start();
    await close();
    const jobTemplate = { spec: specOf(1) };
    make(CRON_JOBS, 'tick', { schedule: '* * * * *', suspend: true, jobTemplate });
    await world.pass(70);
    world.edit(CRON_JOBS, 'tick', { suspend: false });
    await world.pass(130);
    expect(tasks()).toEqual([]);
  });
});

describe('a ServiceJob that ran before `*` closed', () => {
  async function running() {
    const cluster = await start();
    cluster.make(SERVICE_JOBS, 'web', specOf(2));
    await cluster.world.until(() => cluster.tasks().length === 2);
    await cluster.close();
    return cluster;
  }

  test('goes on with a warning, and replaces its tasks under a new leader', async () => {
    const { world, text, tasks, remove } = await running();
    await world.pass(15);
    expect(text(SERVICE_JOBS, 'web')).toMatch(GOES_ON);
    const events = world.events(world.api.get(SERVICE_JOBS, { name: 'web', namespace }));
    expect(events.match(/Warning DefaultRoleClosed/g)).toHaveLength(1);
    world.leader.clock.kill();
    const before = tasks();
    before.forEach(remove);
    world.startOperator();
    const isNew = (pod: Pod) => !before.some(({ metadata }) => metadata.uid === pod.metadata.uid);
    await world.until(() => tasks().filter(isNew).length === 2, 90);
  });

  test('does not grow, but still replaces its tasks while it asks for more', async () => {
    const { world, tasks, remove } = await running();
    await world.pass(15);
    world.edit(SERVICE_JOBS, 'web', { instances: 6 });
    await world.pass(30);
    expect(tasks()).toHaveLength(2);
    expect(world.why('web')).toMatch(GOES_ON);
    tasks().forEach(remove);
    await world.pass(60);
    expect(tasks()).toHaveLength(2);
  });

  test('takes a new image, but neither larger tasks nor a higher tier', async () => {
    const { world, tasks, text } = await running();
    world.edit(SERVICE_JOBS, 'web', { template: templateOf(1, 'app:2') });
    const updated = () => tasks().filter(({ spec }) => spec.containers[0]?.image === 'app:2');
    await world.until(() => updated().length === 2, 300);
    await world.pass(120);
    const names = updated().map(({ metadata }) => metadata.name);
    for (const spec of [
      { template: templateOf(4, 'app:2') },
      { template: templateOf(1, 'app:2'), tier: 'production' },
    ]) {
      world.edit(SERVICE_JOBS, 'web', spec);
      await world.pass(120);
      expect(tasks().map(({ metadata }) => metadata.name)).toEqual(names);
      expect(text(SERVICE_JOBS, 'web')).toMatch(/so ask for no more/);
    }
  });

  test('passes nothing on to a new job that adopts its Pods', async () => {
    const { world, make, tasks } = await running();
    world.api.delete(SERVICE_JOBS, { name: 'web', namespace }, { propagationPolicy: 'Orphan' });
    await world.pass(10);
    make(SERVICE_JOBS, 'web', specOf(6));
    await world.pass(60);
    expect(tasks()).toHaveLength(2);
  });
});

describe('batch work that ran before `*` closed', () => {
  test('an AdhocJob starts its remaining instances', async () => {
    const { world, close, make, tasks, remove } = await start();
    make(ADHOC_JOBS, 'once', specOf(2, { parallelism: 1 }));
    await world.until(() => tasks().length === 1);
    await close();
    const [first] = tasks();
    remove(first as Pod);
    await world.until(() => tasks().some((pod) => pod.metadata.uid !== first?.metadata.uid), 60);
  });

  test('a CronJob keeps its schedule, with one run at a time however its runs are made', async () => {
    const { world, close, make, text, tasks, remove } = await start();
    const jobTemplate = { spec: specOf(2) };
    const cron = make(CRON_JOBS, 'tick', { schedule: '*/10 * * * *', jobTemplate });
    await world.pass(2);
    await close();
    await world.until(() => tasks().length === 2, 610);
    expect(text(CRON_JOBS, 'tick')).toMatch(GOES_ON);
    const owner = {
      apiVersion: API_VERSION,
      kind: 'CronJob',
      name: 'tick',
      uid: cron.metadata.uid,
    };
    make(ADHOC_JOBS, 'copy-0', specOf(3), { ownerReferences: [owner] });
    for (const name of ['copy-1', 'copy-2'])
      make(ADHOC_JOBS, name, specOf(2), { ownerReferences: [owner] });
    const name = tasks()[0]?.metadata.labels?.['mezzo.dev/job'] ?? '';
    world.api.delete(ADHOC_JOBS, { name, namespace }, { propagationPolicy: 'Orphan' });
    await world.pass(30);
    expect(tasks()).toHaveLength(2);
    expect(text(ADHOC_JOBS, 'copy-1')).toMatch(/a run waits for the earlier runs to end/);
    tasks().forEach(remove);
    await world.pass(60);
    expect([tasks('copy-1').length, tasks().length]).toEqual([2, 2]);
  });
});

describe('a framework in `*`', () => {
  const home = WHOLE_CONFIG.frameworks.defaultNamespace;

  test('may not subscribe once its namespace has roles', async () => {
    const { world, close } = await start();
    await close(home);
    const subscribe = (role: string) =>
      new PretendFramework(world.clock, role).subscribe(world.leader.operator);
    await expect(subscribe('*')).rejects.toThrow('not accepted');
    const accepted = subscribe('team');
    await world.pass(1);
    await accepted;
  });

  test('that ran before subscribes again and replaces its tasks, but does not grow', async () => {
    const { world, close, tasks, remove } = await start();
    const framework = new PretendFramework(world.clock, '*');
    const subscribe = async () => {
      const accepted = framework.subscribe(world.leader.operator);
      await world.pass(1);
      await accepted;
    };
    framework.wanted = 2;
    await subscribe();
    await world.until(() => tasks().length === 2);
    await close(home);
    world.replaceLeader();
    await world.pass(20);
    remove(tasks()[0] as Pod);
    await world.pass(40);
    Object.assign(framework, { wanted: 1, cpus: 4 });
    await subscribe();
    await world.pass(20);
    expect(framework.updates().at(-1)?.message).toMatch(/at most 2 production tasks of cpus 1/);
    expect(tasks()).toHaveLength(1);
    Object.assign(framework, { wanted: 8, cpus: 1 });
    await world.pass(30);
    expect(tasks()).toHaveLength(2);
    expect(JSON.stringify([...world.api.all(FRAMEWORKS)])).toContain('status.allowance in role');
  });
});

describe('the role that pays for a Pod', () => {
  test('is a role that lists the namespace, if Pod and namespace name none', async () => {
    const { world, close } = await start();
    world.namespace(namespace, undefined, 'admitted');
    await close();
    await world.deploy('apps/shop', 2);
    await world.untilAllocated('team', 2);
  });

  test('is never a role that excludes the namespace, whatever is written on a task', async () => {
    const { world, close, make, tasks } = await start();
    world.role('other', { namespaces: ['other'] });
    world.quota('team', { limits: { cpus: 2 } });
    await close();
    make(SERVICE_JOBS, 'web', specOf(4, { role: 'team' }));
    await world.until(() => tasks().length === 2);
    const annotations = { 'mezzo.dev/role-path': 'other' };
    for (const pod of tasks()) world.patchPod(pod, { metadata: { annotations } });
    await world.pass(30);
    expect(tasks()).toHaveLength(2);
    await world.untilAllocated('other', 0);
    await world.untilAllocated('team', 2);
  });

  test('changes when the role of running Pods stops listing their namespace', async () => {
    const { world, close, make, tasks } = await start();
    make(SERVICE_JOBS, 'web', specOf(1, { role: 'other' }));
    world.namespace(namespace, undefined, 'admitted');
    await world.deploy('apps/shop', 2, { role: 'other' });
    await world.untilAllocated('other', 3);
    await close();
    world.role('other', { namespaces: ['other'] });
    await world.untilAllocated('other', 0);
    await world.untilAllocated('team', 3);
    expect(tasks()).toHaveLength(3);
  });
});
