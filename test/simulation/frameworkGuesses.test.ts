import { describe, expect, test } from '@jest/globals';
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
import { PretendFramework } from '../support/pretendFramework.ts';
import { type ExampleWorld, plainWorld } from './exampleWorld.ts';

/**
 * A framework in role `a` sends no REQUEST and never suppresses. A service in role `b` fills two nodes
 * of eight CPUs with Pods of one CPU. Reclaim has its default delays.
 */

const MINUTE = 60;
const HOUR = 3_600;
/** `MEZZO_IDLE_HOURS=24` watches an idle framework for a whole day. */
const IDLE_HOURS = Number(process.env['MEZZO_IDLE_HOURS'] ?? 1);

let world: ExampleWorld;
let operator: Operator;
let framework: PretendFramework;
let leaders: number;
let victims: Set<string | undefined>;
const slowToStop = new Set<string | undefined>();
const stopMsOf = ({ metadata }: Pod) => (slowToStop.has(metadata.uid) ? 25_000 : 300);

const pass = (seconds: number) => world.clock.advance(seconds * 1000);
const running = (role: string) =>
  world.live.filter(({ metadata }) => metadata.labels?.[LABEL.role] === role).length;
const object = () => [...world.api.all(FRAMEWORKS)][0] as FrameworkObject;
const edit = (spec: object) => world.api.patch(FRAMEWORKS, object().metadata, 'merge', { spec });
const sizeOf = (cpus: number) => ({ taskSize: { cpus, mem: '64Mi' } });
const why = () =>
  operator.views.whyNoOffers(object().status?.id ?? '')?.[0]?.notes?.join('\n') ?? '';

async function startLeader(): Promise<void> {
  const sharing = { ...DEFAULT_SHARING, reclaim: 'FairShare' } as const;
  const config = { identity: `leader-${++leaders}`, sharing, ...leaseOf(600_000) };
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

async function start(
  fields: Partial<PretendFramework>,
  spec: object = {},
  fill = () => addService('shop', 16),
): Promise<void> {
  [world, victims, leaders] = [plainWorld([8, 8], { stopMsOf }), new Set(), 0];
  slowToStop.clear();
  for (const role of ['a', 'b']) world.role(role);
  world.api.onCommit(({ change: { object: pod } }) => {
    if (pod.metadata.annotations?.[ANNOTATION.preemptedBy]) victims.add(pod.metadata.uid);
  });
  await startLeader();
  fill();
  await pass(5.5 * MINUTE);
  framework = Object.assign(new PretendFramework(world.clock, 'a'), fields);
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
    expect(why()).toContain('left room of its spec.taskSize unused twice');
    expect(why()).toContain('if its tasks are larger than spec.taskSize, raise');
    edit(sizeOf(4));
    await pass(15);
    expect(running('a')).toBe(1);
  });

  test.each([
    { what: 'a guess', before: {} },
    { what: 'a smaller size', before: sizeOf(2) },
  ])('is not backed off for room that was made for $what before the edit', async ({ before }) => {
    await start({ cpus: 4, wanted: 1, answerMs: 10_000 }, before);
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

describe('a framework that states nothing', () => {
  test('gets a whole node after one back-off, and the room grows in place', async () => {
    await start({ cpus: 8, wanted: 1 });
    await pass(5);
    expect(why()).toContain('set spec.taskSize of the Framework');
    await pass(6.5 * MINUTE);
    expect([running('a'), victims.size]).toEqual([1, 1 + 8]);
  });

  test('gets a task that is no power of two, although twice the room exceeds its share', async () => {
    await start({ cpus: 5, wanted: 1 });
    world.role('b', { weight: 2 });
    await pass(7 * MINUTE);
    expect([running('a'), victims.size]).toEqual([1, 1 + 5]);
  });

  test('gets its room if it keeps all offers that are too small', async () => {
    await start({ cpus: 8, wanted: 1, keepsUnused: true });
    await pass(20 * MINUTE);
    expect(running('a')).toBe(1);
  });

  test('gets its next room at once after a launch in free room has ended the back-off', async () => {
    await start({});
    await pass(MINUTE);
    framework.wanted = 2;
    world.addNode('node-3', { cpu: '1' });
    await pass(15);
    expect(running('a')).toBe(2);
  });

  test.each([
    ['the only instances of services', false],
    ['tasks within their fair share', true],
  ])('takes none of %s, and is told what would', async (_what, isWithinShare) => {
    await start({ wanted: 1 }, {}, () => {
      if (!isWithinShare) for (let at = 0; at < 16; at++) addService(`single-${at}`, 1);
      else {
        // The borrowed tasks are on the node that the framework declines.
        world.role('c', { weight: 2 });
        addService('entitled', 8, { role: 'c', constraints: [on('node-1')] });
        addService('shop', 8, { constraints: [on('node-2')] });
      }
    });
    world.quota('a', { guarantees: { cpus: '1' } });
    world.cordon('node-2', isWithinShare);
    await pass(2 * MINUTE);
    expect([running('a'), victims.size]).toEqual([0, 0]);
    expect(why()).toContain('a guess evicts only spare tasks');
    edit(sizeOf(1));
    await pass(15);
    expect(running('a')).toBe(1);
  });
});

test.each([
  { what: 'no member of a gang that needs all', minCount: 16, lost: 0 },
  { what: 'only the members that a gang can spare', minCount: 14, lost: 2 },
])('a guess takes $what', async ({ minCount, lost }) => {
  await start({ cpus: 4, wanted: 1 }, {}, () => {
    const template = { image: 'train:1', resources: { cpus: '1', mem: '64Mi' } };
    world.make(ADHOC_JOBS, 'training', { role: 'b', instances: 16, template, gang: { minCount } });
  });
  await pass(7 * MINUTE);
  expect([running('a'), 16 - running('b') <= lost, victims.size > 0]).toEqual([0, true, lost > 0]);
  expect(victims.size).toBeLessThan(minCount);
});

const on = (node: string) => ({ attribute: 'hostname', operator: 'In', values: [node] });

describe('an idle framework', () => {
  test.each([
    { what: 'that declines', fields: {}, spec: {}, cost: 1 + 8 },
    { what: 'that keeps its offers', fields: { keepsUnused: true }, spec: {}, cost: 1 + 8 },
    { what: 'with spec.taskSize', fields: {}, spec: sizeOf(2), cost: 2 + 2 },
  ])(
    '$what costs $cost victims, and none after that under new leaders',
    async ({ fields, spec, cost }) => {
      await start(fields, spec);
      await pass(20 * MINUTE);
      expect(victims.size).toBe(cost);
      for (let at = 0; at < 3 * IDLE_HOURS; at++) {
        await changeLeader();
        await pass(HOUR / 3);
      }
      expect([victims.size, running('b')]).toEqual([cost, 16]);
      expect(why()).toMatch(/no more is made until it launches a task/);
    },
    600_000,
  );

  test('starts no search over when the leader changes in the middle of it', async () => {
    await start({ answerMs: 10_000 });
    await pass(3 * MINUTE);
    for (let at = 0; at < 12; at++) {
      await changeLeader();
      await pass(MINUTE);
    }
    const cost = victims.size;
    await pass(12 * MINUTE);
    expect([cost <= 2 * 8, victims.size]).toEqual([true, cost]);
  });

  test('gets room for new work after a REVIVE', async () => {
    await start({});
    await pass(20 * MINUTE);
    framework.wanted = 1;
    await pass(MINUTE);
    expect(running('a')).toBe(0);
    framework.call({ type: 'REVIVE' });
    await pass(10);
    expect(running('a')).toBe(1);
  });

  test('that launches a task every ten minutes empties a node only once', async () => {
    await start({});
    await pass(8 * MINUTE);
    for (let at = 0; at < 3; at++) {
      framework.wanted = 1;
      framework.call({ type: 'REVIVE' });
      await pass(10 * MINUTE);
    }
    // Each launch has its own victim, and one more for the task that might follow.
    expect([running('a'), victims.size]).toEqual([3, 1 + 8 + 3 * 2]);
  });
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
