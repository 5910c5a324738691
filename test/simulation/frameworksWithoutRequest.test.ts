import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { ANNOTATION, LABEL } from '../../common/model/labels.ts';
import { DEFAULT_SHARING } from '../../common/model/sharing.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  FRAMEWORKS,
  type FrameworkObject,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { leaseOf } from '../../operator/src/manager/operatorConfig.ts';
import { type Offer, PretendFramework } from '../support/pretendFramework.ts';
import { type ExampleWorld, plainWorld } from './exampleWorld.ts';

/**
 * A framework in role `a` sends no REQUEST and never suppresses. A service in role `b` fills two nodes
 * of eight CPUs with Pods of one CPU. Reclaim has its default delays.
 */

const MINUTE = 60;
const HOUR = 3_600;

class Program extends PretendFramework {
  override otherResources = { mem: 64 };
  suppressesWhenIdle = false;

  protected override answer(offer: Offer): void {
    super.answer(offer);
    if (this.suppressesWhenIdle && this.wanted === 0) this.call({ type: 'SUPPRESS' });
  }
}

let world: ExampleWorld;
let operator: Operator;
let framework: PretendFramework;
let leaders: number;
let jobs: number;
let victims: Set<string | undefined>;
const slowToStop = new Set<string | undefined>();
const stopMsOf = ({ metadata }: Pod) => (slowToStop.has(metadata.uid) ? 25_000 : 300);

const stepsOf = ({ metadata }: Pod) =>
  metadata.name.startsWith('backlog')
    ? [{ afterMs: 60_000 + (jobs++ % 7) * 5_000, exitCode: 0 }]
    : [];

const pass = (seconds: number) => world.clock.advance(seconds * 1000);
const running = (role: string) =>
  world.live.filter(({ metadata }) => metadata.labels?.[LABEL.role] === role).length;
const object = () => [...world.api.all(FRAMEWORKS)][0] as FrameworkObject;
const edit = (spec: object) => world.api.patch(FRAMEWORKS, object().metadata, 'merge', { spec });
const sizeOf = (cpus: number) => ({ taskSize: { cpus, mem: '64Mi' } });
const why = () =>
  operator.views.whyNoOffers(object().status?.id ?? '')?.[0]?.notes?.join('\n') ?? '';

const advice = () => object().status?.conditions?.find(({ type }) => type === 'DemandKnown');

async function startLeader(): Promise<void> {
  const sharing = { ...DEFAULT_SHARING, reclaim: 'FairShare' } as const;
  // Rare renewals and cycles make a simulated day cheap.
  const rare = { ...leaseOf(600_000), retryPeriodMs: 100_000, safetyNetMs: 600_000 };
  const config = { identity: `leader-${++leaders}`, sharing, ...rare };
  operator = await world.startLeader({ config, recounts: false });
}

async function changeLeader(): Promise<void> {
  void operator.stop();
  await pass(3);
  await startLeader();
  await framework.subscribe(operator);
}

function addService(name: string, instances: number, more: object = {}): void {
  const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
  world.make(SERVICE_JOBS, name, { role: 'b', instances, template, ...more });
}

function addBacklog(): void {
  const template = { image: 'batch:1', resources: { cpus: '1', mem: '64Mi' } };
  world.make(ADHOC_JOBS, 'backlog', { role: 'b', instances: 160, template });
}

/** Leaves one CPU free, on which the framework can show the size of its tasks. */
const fillAllButOne = () => addService('shop', 15);

async function start(
  fields: Partial<Program>,
  spec: object = {},
  fill = () => addService('shop', 16),
): Promise<void> {
  [world, victims, leaders, jobs] = [plainWorld([8, 8], { stopMsOf, stepsOf }), new Set(), 0, 0];
  slowToStop.clear();
  for (const role of ['a', 'b']) world.role(role);
  world.api.onCommit(({ change: { object: pod } }) => {
    if (pod.metadata.annotations?.[ANNOTATION.preemptedBy]) victims.add(pod.metadata.uid);
  });
  await startLeader();
  fill();
  await pass(5.5 * MINUTE);
  framework = Object.assign(new Program(world.clock, 'a'), fields);
  await framework.subscribe(operator);
  edit(spec);
}

describe('a framework with spec.taskSize', () => {
  test('gets its share within a minute, for no needless victim', async () => {
    await start({ cpus: 4, wanted: 9 }, sizeOf(4));
    await pass(MINUTE);
    expect([running('a'), victims.size]).toEqual([2, 8]);
  });

  test('preempts by tier if it names one, as with a REQUEST', async () => {
    await start({ cpus: 4, wanted: 3 }, { ...sizeOf(4), tier: 'production' });
    await pass(2 * MINUTE);
    expect(running('a')).toBe(3);
  });

  test('gets a second room if it was not ready for the first', async () => {
    await start({ cpus: 2 }, sizeOf(2));
    await pass(MINUTE);
    framework.wanted = 1;
    await pass(5 * MINUTE);
    expect(running('a')).toBe(1);
  });

  test('gets room again when a size that was too small is raised', async () => {
    await start({ cpus: 4, wanted: 1 }, sizeOf(2));
    await pass(7 * MINUTE);
    expect([running('a'), victims.size]).toEqual([0, 2 + 2]);
    expect(why()).toContain('left capacity of its spec.taskSize unused twice');
    expect(why()).toContain('if its tasks are larger than spec.taskSize, raise');
    edit(sizeOf(4));
    await pass(15);
    expect(running('a')).toBe(1);
  });

  test('is not backed off for room that was made for a smaller size before the edit', async () => {
    await start({ cpus: 4, wanted: 1, answerMs: 10_000 }, sizeOf(2));
    await world.clock.runUntil(() => victims.size > 0, MINUTE * 1000);
    edit(sizeOf(4));
    await pass(MINUTE);
    expect(running('a')).toBe(1);
  });

  test('costs few victims if it is idle, and calls SUPPRESS and REVIVE every minute', async () => {
    await start({}, sizeOf(1));
    for (let at = 0; at < 20; at++) {
      await pass(55);
      framework.call({ type: 'SUPPRESS' });
      await pass(5);
      framework.call({ type: 'REVIVE' });
    }
    // A sixteenth of the back-offs is 19 s, 94 s, 8 minutes and 39 minutes.
    expect(victims.size).toBeLessThanOrEqual(5);
  });

  test('costs two rooms if it is idle, none under a new leader, and gets room after a REVIVE', async () => {
    await start({}, sizeOf(2));
    await pass(7 * MINUTE);
    await changeLeader();
    framework.wanted = 1;
    await pass(12 * MINUTE);
    expect([running('a'), victims.size]).toEqual([0, 2 + 2]);
    framework.call({ type: 'REVIVE' });
    await pass(10);
    expect(running('a')).toBe(1);
  });

  test('gets room at once in its next run, although the last run left room unused', async () => {
    await start({ cpus: 2 }, sizeOf(2));
    await pass(7 * MINUTE);
    framework.call({ type: 'TEARDOWN' });
    await pass(5);
    const { name, namespace = '' } = object().metadata;
    const reclaim = object().status?.reclaim;
    world.api.delete(FRAMEWORKS, { name, namespace });
    await pass(5);
    world.make(FRAMEWORKS, `${namespace}/a`, sizeOf(2));
    world.setStatus(FRAMEWORKS, { name: 'a', namespace }, { reclaim });
    framework = Object.assign(new PretendFramework(world.clock, 'a'), { cpus: 2, wanted: 1 });
    await framework.subscribe(operator);
    await pass(45);
    expect([reclaim?.backOffs[0]?.search?.unused.length, running('a')]).toEqual([1, 1]);
  });
});

test.each([
  // Spark declines for two minutes, and asks for offers even when it has all its executors.
  { name: 'spark', habits: { filters: { refuse_seconds: 120 }, otherResources: { mem: 896 } } },
  // Flink keeps the offers that it cannot use, and suppresses when it has all its task managers.
  {
    name: 'flink',
    habits: { keepsUnused: true, suppressesWhenIdle: true, otherResources: { mem: 1024 } },
  },
])('$name, set up as in the guide, gets its share of a full cluster', async ({ name, habits }) => {
  const file = readFileSync(`examples/on-offers/${name}.yaml`, 'utf8');
  const { spec } = (loadAll(file) as FrameworkObject[]).find(
    ({ kind }) => kind === FRAMEWORKS.kind,
  ) as FrameworkObject;
  await start({ ...habits, wanted: 12 }, { tier: spec.tier, taskSize: spec.taskSize });
  await pass(MINUTE);
  await changeLeader();
  await pass(2 * MINUTE);
  expect([running('a'), running('b'), victims.size, advice()]).toEqual([8, 8, 8, undefined]);
});

describe('a silent framework', () => {
  test.each([
    {
      what: 'without a task',
      fill: undefined,
      runs: 0,
      says: 'evicts nothing for it: set spec.taskSize',
    },
    { what: 'with a task', fill: fillAllButOne, runs: 1, says: 'such as to {cpus: 1, mem: 64Mi}' },
  ])('$what waits beside services, and is told why', async ({ fill, runs, says }) => {
    await start({ wanted: 3 }, { tier: 'production' }, fill);
    await pass(2 * MINUTE);
    expect([running('a'), victims.size]).toEqual([runs, 0]);
    expect(why()).toContain(says);
    expect(why()).not.toContain('may be reclaimed');
    expect(advice()).toMatchObject({ status: 'False', message: expect.stringContaining(says) });
    edit(sizeOf(1));
    await pass(30);
    expect([running('a'), advice()]).toEqual([3, undefined]);
  });

  test('without a guarantee causes no eviction in an idle day', async () => {
    await start({ wanted: 1, filters: { refuse_seconds: HOUR } }, {}, fillAllButOne);
    for (let hour = 0; hour < 24; hour += 6) {
      await pass(6 * HOUR);
      await changeLeader();
      framework.call({ type: 'REVIVE' });
    }
    expect([running('a'), running('b'), victims.size]).toEqual([1, 15, 0]);
  }, 600_000);

  test.each([
    { what: 'tasks like its last one', fill: fillAllButOne, runs: 3, evicted: 2 },
    { what: 'nothing before its first task', fill: undefined, runs: 0, evicted: 0 },
  ])('reclaims $what for its guarantee, and no fair share', async ({ fill, runs, evicted }) => {
    await start({ wanted: 8 }, {}, fill);
    world.quota('a', { guarantees: { cpus: '3' } });
    await pass(2 * MINUTE);
    expect([running('a'), victims.size]).toEqual([runs, evicted]);
  });

  test('gets its guarantee from a new leader, although its last task has gone', async () => {
    await start({ wanted: 1, suppressesWhenIdle: true }, {}, fillAllButOne);
    await pass(5);
    for (const pod of world.live)
      if (pod.metadata.labels?.[LABEL.role] === 'a') world.deletePod(pod);
    world.editService('shop', { instances: 16 });
    await pass(5);
    world.quota('a', { guarantees: { cpus: '1' } });
    framework.wanted = 1;
    await changeLeader();
    await pass(MINUTE);
    expect([running('a'), victims.size]).toEqual([1, 1]);
  });

  test('gets its share beside an endless backlog of short jobs', async () => {
    await start({ wanted: 100, answerMs: 3_000 }, {}, addBacklog);
    await pass(2 * MINUTE);
    expect([running('a') >= 8, victims.size]).toEqual([true, 0]);
  });

  test('gets room for a large task like its last one beside such a backlog', async () => {
    await start({ cpus: 4, wanted: 1 }, {}, () => undefined);
    await pass(2);
    addBacklog();
    await pass(20);
    framework.wanted = 1;
    framework.call({ type: 'REVIVE' });
    await pass(4 * MINUTE);
    expect([running('a'), victims.size]).toEqual([2, 0]);
  });

  test('gets a large first task beside such a backlog, because its guarantee is not lent anew', async () => {
    await start({ cpus: 4, wanted: 1 }, {}, addBacklog);
    world.quota('a', { guarantees: { cpus: '8' } });
    await pass(2 * MINUTE);
    expect([running('a'), victims.size]).toEqual([1, 0]);
  });

  test.each([
    { what: 'it suppresses', act: () => framework.call({ type: 'SUPPRESS' }) },
    { what: 'it gets a spec.taskSize', act: () => edit(sizeOf(1)) },
    {
      what: 'it sends a REQUEST',
      act: () => framework.call({ type: 'REQUEST', request: { requests: [] } }),
    },
  ])(
    "keeps its role's guarantee from a service, which is told why, until $what",
    async ({ act }) => {
      await start({}, {}, () => world.quota('a', { guarantees: { cpus: '4' } }));
      await pass(2);
      addService('shop', 16);
      await pass(MINUTE);
      expect(running('b')).toBe(12);
      expect(world.why('shop')).toMatch(
        /guaranteed to role a.* set spec.taskSize of its Framework/,
      );
      act();
      await pass(5);
      expect(running('b')).toBe(16);
    },
  );

  test.each(['production', 'preemptible'])(
    'costs a %s task no further victim for its guarantee that is already lent',
    async (tier) => {
      await start({});
      world.quota('a', { guarantees: { cpus: '4' } });
      world.role('c');
      await pass(2);
      addService('late', 1, { role: 'c', tier });
      await pass(MINUTE);
      expect([running('c'), victims.size]).toEqual([1, 1]);
    },
  );
});

test('a small launch does not end the back-off of a large task that is requested in vain', async () => {
  await start({ wanted: 0, cpus: 0.5 });
  const scalar = (name: string, value: number) => ({ name, type: 'SCALAR', scalar: { value } });
  const requests = [{ resources: [scalar('cpus', 4), scalar('mem', 1024)] }];
  framework.call({ type: 'REQUEST', request: { requests } });
  await pass(MINUTE);
  framework.wanted = 1;
  world.addNode('node-3', { cpu: '500m' });
  await pass(5);
  framework.call({ type: 'REQUEST', request: { requests } });
  await pass(2 * MINUTE);
  expect([running('a'), victims.size]).toEqual([1, 4]);
});

test('room that counts on a slowly ending task is not offered in part, and rescinds nothing', async () => {
  await start({ cpus: 4, wanted: 1 }, sizeOf(4));
  const keeper = Object.assign(new PretendFramework(world.clock, 'b'), { keepsUnused: true });
  await keeper.subscribe(operator);
  const slow = world.live.find(({ metadata }) => metadata.labels?.[LABEL.instance] === '15') as Pod;
  world.cordon(slow.spec.nodeName === 'node-1' ? 'node-2' : 'node-1');
  slowToStop.add(slow.metadata.uid);
  await pass(29);
  world.editService('shop', { instances: 15 });
  await pass(20);
  expect(keeper.types().filter((type) => type === 'RESCIND').length).toBeLessThan(5);
  await pass(8);
  expect([running('a'), victims.size]).toEqual([1, 3]);
});

test('a framework with spec.taskSize is told that it has its share', async () => {
  await start({ cpus: 4, wanted: 9 }, sizeOf(4));
  await pass(MINUTE);
  expect(why()).toContain('already has its share');
});
