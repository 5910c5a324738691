import { describe, expect, test } from '@jest/globals';
import { ANNOTATION, LABEL } from '../../common/model/labels.ts';
import type { Sharing } from '../../common/model/sharing.ts';
import { KubeApiError } from '../../common/ports/kubeApi.ts';
import {
  EVENTS,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  STORAGE_CLASSES,
} from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { SchedulerEvent } from '../../common/schema/mesos/event.ts';
import {
  ADHOC_JOBS,
  FRAMEWORKS,
  type FrameworkObject,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { FailingTransport } from '../support/fakeApi/directTransport.ts';
import { FakeKubeClient } from '../support/fakeApi/fakeKubeClient.ts';
import type { Admission } from '../support/fakeApiServer.ts';
import { launchOf, taskInfo } from '../support/frameworkHarness.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { waitFor } from '../support/waitFor.ts';
import { type ExampleWorld, plainWorld } from './exampleWorld.ts';

/** A framework in role `a` and a job in role `b` share two nodes of four CPUs. */

class SlowFramework extends PretendFramework {
  delayMs = 0;

  constructor(role: string) {
    super(world.clock, role);
    this.capabilities.push('REVOCABLE_RESOURCES');
  }

  override send(event: SchedulerEvent): void {
    if (event.type === 'OFFERS') world.clock.setTimer(this.delayMs, () => super.send(event));
    else super.send(event);
  }

  request(count: number, { cpus = {}, more = [] as object[], entry = {} } = {}): void {
    const scalar = (name: string, value: number) => ({ name, type: 'SCALAR', scalar: { value } });
    const resources = [{ ...scalar('cpus', this.cpus), ...cpus }, scalar('mem', 64), ...more];
    this.call({
      type: 'REQUEST',
      request: { requests: Array.from({ length: count }, () => ({ resources, ...entry })) },
    });
  }
}

let world: ExampleWorld;
let operator: Operator;
let victims: Map<string | undefined, string | undefined>;
const pass = (seconds: number) => world.clock.advance(seconds * 1000);
const running = (role: string) =>
  world.live.filter(({ metadata }) => metadata.labels?.[LABEL.role] === role).length;
const frameworkObject = () => [...world.api.all(FRAMEWORKS)][0] as FrameworkObject;

/** With `endsTasks`, each task runs for 30 to 60 s. */
async function start(reclaim: Sharing['reclaim'], endsTasks = false): Promise<void> {
  let tasks = 0;
  const stepsOf = () =>
    endsTasks ? [{ afterMs: 30_000 + ((tasks++ * 11_000) % 30_000), exitCode: 0 }] : [];
  [world, victims] = [plainWorld([4, 4], { stepsOf }), new Map()];
  for (const role of ['a', 'b']) world.role(role);
  world.api.onCommit(({ change: { object } }) => {
    if (object.metadata.annotations?.[ANNOTATION.preemptedBy])
      victims.set(object.metadata.uid, (object as Pod).spec.nodeName);
  });
  operator = await world.startLeader({
    config: { sharing: { reclaim, afterMs: 5_000, minRunMs: 0 } },
  });
}

async function addJob(instances: number, cpus = '1', kind = SERVICE_JOBS): Promise<void> {
  world.make(kind, 'job', {
    role: 'b',
    instances,
    template: { image: 'shop:1', resources: { cpus, mem: '64Mi' } },
  });
  await pass(2);
}

async function subscribe(fields: Partial<SlowFramework>, spec: object = {}, role = 'a') {
  const framework = Object.assign(new SlowFramework(role), fields);
  await framework.subscribe(operator, { suppressed_roles: [role] });
  world.api.patch(FRAMEWORKS, frameworkObject().metadata, 'merge', { spec });
  await pass(0.5);
  framework.call({ type: 'REVIVE' });
  return framework;
}

test.each([10, 400])('a launch %i ms after an offer leaves room to an update', async (delayMs) => {
  await start('Never');
  world.cordon('node-2');
  await addJob(1, '2');
  await subscribe({ cpus: 2, wanted: 1, delayMs });
  await pass(0.001);
  world.editService('job', { template: { resources: { cpus: '3' } } });
  await pass(20);
  expect([running('a'), running('b')]).toEqual([0, 1]);
});

test('a gang gets offered room although the write of its places is not answered', async () => {
  world = plainWorld([4, 4]);
  for (const role of ['a', 'b']) world.role(role);
  const faultOf = (what: string) =>
    what.startsWith('update servicejobs') ? 'unanswered' : undefined;
  const transport = new FailingTransport(world.clock, () => undefined, faultOf);
  operator = await world.startLeader({
    kube: new FakeKubeClient(world.api, 'operator', transport),
  });
  await subscribe({ wanted: 8, delayMs: 8_000 }, { tier: 'preemptible' });
  await pass(1);
  const template = { image: 'shop:1', resources: { cpus: '3', mem: '64Mi' } };
  world.make(SERVICE_JOBS, 'gang', {
    role: 'b',
    tier: 'production',
    instances: 2,
    gang: { minCount: 2 },
    template,
  });
  await pass(5);
  expect(running('b')).toBe(2);
});

test('a job leaves the room that the guaranteed victims of a framework need', async () => {
  await start('Never');
  world.quota('b', { guarantees: { cpus: '4' } });
  await addJob(4);
  (await subscribe({ cpus: 4, wanted: 1 }, { tier: 'production' })).request(1);
  for (let step = 0; step < 200 && victims.size === 0; step += 1) await pass(0.05);
  const template = { image: 'shop:1', resources: { cpus: '2', mem: '64Mi' } };
  world.make(SERVICE_JOBS, 'late', { role: 'a', instances: 1, template });
  await pass(20);
  expect([victims.size, running('b'), world.podsOf('late').length]).toEqual([2, 4, 0]);
});

test.each([
  { what: 'gets capacity for it', withdraws: false, evicted: 1 },
  { what: 'costs no victim if it has sent an empty REQUEST', withdraws: true, evicted: 0 },
])('a framework whose requested Pod is refused $what', async ({ withdraws, evicted }) => {
  await start('FairShare');
  await addJob(7);
  const framework = await subscribe({ wanted: 1, delayMs: 1_000 }, { tier: 'preemptible' });
  const { call } = framework;
  framework.request(1);
  framework.call = (body) => {
    call(body);
    if (withdraws && 'accept' in body) framework.request(0);
  };
  const refuse: Admission = (object, { ref }) => {
    if (ref.plural === PODS.plural) throw new KubeApiError('forbidden', 'not now');
    return object;
  };
  world.api.admissions.add(refuse);
  await pass(2);
  world.api.admissions.delete(refuse);
  framework.isSilent = true;
  world.make(SERVICE_JOBS, 'late', {
    role: 'b',
    tier: 'production',
    instances: 1,
    template: { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } },
  });
  await pass(30);
  expect([framework.wanted, running('a'), victims.size]).toEqual([0, 0, evicted]);
});

describe('on a full cluster', () => {
  test.each([
    { what: 'one small task costs one victim', cpus: 0.1, count: 1, runs: 1, evicted: 1 },
    { what: 'a backlog gets the share', cpus: 2, count: 9, runs: 2, evicted: 4 },
    {
      what: 'requests without launches cost one victim',
      count: 1_000,
      wanted: 0,
      runs: 0,
      evicted: 1,
    },
    { what: 'an empty REQUEST costs none', count: 0, runs: 0, evicted: 0 },
    { what: 'revocable tasks cost none', count: 4, lent: { revocable: {} }, runs: 0, evicted: 0 },
    {
      what: 'a named tier preempts beyond the share',
      count: 6,
      tier: 'production',
      runs: 6,
      evicted: 6,
    },
  ])('$what', async ({ cpus = 1, count, wanted = count, tier, lent = {}, runs, evicted }) => {
    await start('FairShare');
    await addJob(8);
    (await subscribe({ cpus, wanted }, { tier })).request(count, { cpus: lent });
    await pass(40);
    expect([running('a'), victims.size]).toEqual([runs, evicted]);
  });

  test('a named tier preempts nothing without a REQUEST', async () => {
    await start('Never');
    await addJob(7);
    await subscribe({ wanted: 4 }, { tier: 'production' });
    await pass(20);
    expect([running('a'), victims.size]).toEqual([1, 0]);
  });

  test('held room waits while a framework reconciles after it has subscribed again', async () => {
    await start('FairShare');
    await addJob(8);
    const framework = await subscribe({ wanted: 1 });
    framework.request(1);
    await waitFor(world.clock, () => victims.size === 1, 10_000);
    await framework.subscribe(operator, { suppressed_roles: ['a'] });
    await pass(10);
    framework.call({ type: 'REVIVE' });
    await pass(15);
    expect([running('a'), victims.size]).toEqual([1, 1]);
  });

  test('a framework that keeps withdrawing its request after the eviction backs off', async () => {
    await start('FairShare');
    await addJob(8);
    const framework = await subscribe({ isSilent: true });
    for (let round = 0; round < 5; round++) {
      framework.request(1);
      await pass(9);
      framework.request(0);
      await pass(5);
    }
    expect(victims.size).toBe(3);
  });

  test('a REQUEST does not overtake an ACCEPT that waits for a permission', async () => {
    await start('FairShare');
    await addJob(7);
    const framework = await subscribe({ isSilent: true });
    await pass(1);
    const offer = framework.events
      .flatMap((event) => (event.type === 'OFFERS' ? (event.offers.offers ?? []) : []))
      .find(({ resources }) => resources.some(({ name }) => name === 'cpus'));
    const container = { type: 'DOCKER', docker: { image: 'shop:1', network: 'HOST' } };
    const agent = offer?.agent_id.value;
    const tasks = [taskInfo('refused', { container }, agent), taskInfo('plain', {}, agent)];
    framework.call({ type: 'ACCEPT', accept: launchOf([offer?.id.value ?? ''], tasks) });
    framework.request(1);
    await pass(10);
    expect([running('a'), victims.size]).toEqual([1, 1]);
  });

  test("the Pod of a framework's reclaimed task gets an event", async () => {
    await start('FairShare');
    await subscribe({ wanted: 8 }, { tier: 'preemptible' });
    await pass(1);
    await addJob(1);
    await pass(40);
    expect(JSON.stringify([...world.api.all(EVENTS)])).toMatch(
      /Pod \S+ on node-\d was preempted by ServiceJob/,
    );
  });

  test("a task leaves an offer whose room the framework's first turn would break up", async () => {
    await start('Never');
    await addJob(1, '3');
    const framework = await subscribe({ wanted: 3 });
    await pass(1);
    Object.assign(framework, { wanted: 2, delayMs: 5_000 }).request(2);
    framework.call({ type: 'REVIVE' });
    await pass(0.1);
    const template = { image: 'shop:1', resources: { cpus: '2', mem: '64Mi' } };
    world.make(SERVICE_JOBS, 'late', { role: 'b', instances: 1, template });
    await pass(6);
    expect([running('a'), running('b')]).toEqual([5, 1]);
  });

  test('many preemptions at a time are stored in two lists', async () => {
    await start('Never');
    await addJob(64, '125m');
    (await subscribe({ cpus: 0.125, wanted: 64 }, { tier: 'production' })).request(64);
    await waitFor(
      world.clock,
      () => frameworkObject().status?.reclaim?.morePreemptions !== undefined,
      30_000,
    );
    expect(frameworkObject().status?.reclaim?.preemptions).toHaveLength(10);
    await pass(15);
    expect([running('a'), victims.size]).toEqual([64, 64]);
  });

  test.each(['node-1', 'node-2'])(
    'room is made on %s if an entry or its claim needs it',
    async (node) => {
      await start('FairShare');
      await addJob(8);
      const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
      const podTemplate = { spec: { containers: [{ name: 'task', image: 'shop:1' }], volumes } };
      const framework = await subscribe(
        { wanted: 2 },
        { templates: [{ name: 'worker', podTemplate }] },
      );
      const term = { matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] };
      world.boundClaim(`${frameworkObject().metadata.namespace}/data`, 'ReadWriteMany', term);
      framework.request(1, { entry: { agent_id: { value: node } } });
      await pass(12);
      framework.request(1, {
        more: [{ name: LABEL.template, type: 'SET', set: { item: ['worker'] } }],
      });
      await pass(12);
      expect([...victims.values()]).toEqual([node, node]);
    },
  );

  test('nobody is evicted for a template whose claim waits for its first consumer', async () => {
    await start('FairShare');
    await addJob(8);
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    const podTemplate = { spec: { containers: [{ name: 'task', image: 'shop:1' }], volumes } };
    const framework = await subscribe({}, { templates: [{ name: 'worker', podTemplate }] });
    world.make(STORAGE_CLASSES, 'late', {}, { volumeBindingMode: 'WaitForFirstConsumer' });
    const claim = { accessModes: ['ReadWriteOnce'], storageClassName: 'late' };
    world.make(PERSISTENT_VOLUME_CLAIMS, `${frameworkObject().metadata.namespace}/data`, claim);
    framework.request(1, {
      more: [{ name: LABEL.template, type: 'SET', set: { item: ['worker'] } }],
    });
    await pass(12);
    expect(victims.size).toBe(0);
  });
});

describe('beside tasks that end', () => {
  test('a framework that answers after 10 s keeps its offers, and gets its turns', async () => {
    await start('Never', true);
    await addJob(60, '1', ADHOC_JOBS);
    const framework = await subscribe({ wanted: 100, delayMs: 10_000 });
    await pass(200);
    expect(framework.types()).not.toContain('RESCIND');
    expect(100 - framework.wanted).toBeGreaterThanOrEqual(12);
  });

  test.each(['program', 'leader'])('a restart of the %s costs no victim', async (who) => {
    await start('FairShare', true);
    const framework = await subscribe({ wanted: 4 });
    await pass(2);
    await addJob(60, '1', ADHOC_JOBS);
    framework.request((framework.wanted = 50));
    await pass(25);
    if (who === 'leader') {
      void operator.stop();
      await pass(3);
      const sharing = { reclaim: 'FairShare', afterMs: 5_000, minRunMs: 0 } as const;
      operator = await world.startLeader({ config: { identity: 'second', sharing } });
    }
    await framework.subscribe(operator, { suppressed_roles: ['a'] });
    await pass(10);
    expect(running('a')).toBeLessThan(4);
    framework.call({ type: 'REVIVE' });
    framework.request(50);
    await pass(0.5);
    expect([running('a'), victims.size]).toEqual([4, 0]);
  });

  test('an idle framework that answers after 10 s keeps no room from a busy one', async () => {
    await start('Never', true);
    (await subscribe({ wanted: 100 })).request(100);
    await pass(2);
    const idle = await subscribe({ delayMs: 10_000 }, {}, 'b');
    await pass(90);
    expect([idle.types().includes('RESCIND'), running('a') >= 7]).toEqual([true, true]);
  });

  test("room is gathered for a framework's large task", async () => {
    await start('Never', true);
    await addJob(60, '1', ADHOC_JOBS);
    (await subscribe({ cpus: 3, wanted: 1 })).request(1);
    await waitFor(world.clock, () => running('a') === 1, 120_000);
    expect(victims.size).toBe(0);
  });

  test("room is gathered for a large job among a framework's tasks", async () => {
    await start('Never', true);
    await subscribe({ wanted: 100 }, { tier: 'preemptible' });
    await pass(2);
    await addJob(1, '3');
    await waitFor(
      world.clock,
      () => running('b') === 1,
      120_000,
      () => world.why('job'),
    );
    expect(victims.size).toBe(0);
  });
});

test.each([
  [{ [LABEL.role]: 'a' }, 4],
  [{ 'task.mezzo.dev/app': 'worker' }, 4],
  [{ app: 'other' }, 8],
])('under a budget for %j, a framework beside a guarantee of 4 gets %d', async (labels, runs) => {
  await start('Guarantee');
  world.quota('b', { guarantees: { cpus: '4' } });
  world.budget('tenants/workers', { maxUnavailable: 1 }, labels);
  world.admitPods((pod) => ({
    ...pod,
    metadata: {
      ...pod.metadata,
      labels: { ...pod.metadata.labels, 'task.mezzo.dev/app': 'worker' },
    },
  }));
  await subscribe({ wanted: 8 }, { tier: 'preemptible' });
  await pass(3);
  expect(running('a')).toBe(runs);
});

test('a borrower gathers no room while a framework tells a new leader what it waits for', async () => {
  // One task ends early, so that its successor overtakes the job. Another ends while nobody leads.
  const ends = [20_000, 68_000];
  const stepsOf = ({ metadata }: Pod) => {
    const afterMs = metadata.labels?.[LABEL.role] === 'a' ? ends.shift() : undefined;
    return afterMs === undefined ? [] : [{ afterMs, exitCode: 0 }];
  };
  world = plainWorld([4, 6], { stepsOf });
  for (const role of ['a', 'b']) world.role(role);
  const sharing = { reclaim: 'FairShare', afterMs: 30_000, minRunMs: 0 } as const;
  operator = await world.startLeader({ config: { sharing } });
  await addJob(2, '2');
  const framework = await subscribe({ wanted: 100 }, { tier: 'preemptible' });
  framework.request(100);
  await pass(1);
  world.editService('job', { instances: 3 });
  await pass(65);
  void operator.stop();
  await pass(5);
  operator = await world.startLeader({ config: { identity: 'second', sharing } });
  const seen = new Set<string | undefined>();
  for (let second = 0; second < 40; second++) {
    if (second === 5) await framework.subscribe(operator).then(() => framework.request(50));
    await pass(1);
    seen.add(world.serviceStatus('job').gathering?.phase);
  }
  expect([[...seen], running('b')]).toEqual([[undefined], 2]);
});
