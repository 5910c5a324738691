import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../common/model/labels.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { EVENTS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { FRAMEWORKS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { Deployment } from './guests/controllers.ts';
import { GuestWorld } from './guests/guestWorld.ts';

/**
 * Thirty production workloads arrive at once in a full cluster, and each needs one victim. Their
 * plans share nodes, a limit and the jobs of their victims. `GuestWorld` judges each write: no launch
 * passes a limit or a node's capacity, and each victim is needed.
 */

const PLANS = 30;
const PRODUCTION = { tier: 'production', cpus: 1 } as const;

const statusOf = (object: KubeObject) => (object as ServiceJobObject).status ?? {};
const inPhase = (wanted: string) => (object: KubeObject) =>
  statusOf(object).preemptions?.flatMap(({ id, phase }) => (phase === wanted ? id : [])) ?? [];
const podIf =
  (matches: (metadata: KubeObject['metadata']) => unknown) =>
  ({ kind, metadata }: KubeObject) =>
    kind === 'Pod' && matches(metadata) ? [`${metadata.namespace}/${metadata.name}`] : [];

/** Each returns the plans or Pods that the object shows to have taken the step. */
const STEPS = {
  'is stored': inPhase('Intended'),
  'records its loss': (object) => statusOf(object).preempted?.map(({ pod }) => pod) ?? [],
  'marks its victim': podIf(({ annotations }) => annotations?.[ANNOTATION.preemptedBy]),
  'evicts its victim': podIf(({ deletionTimestamp }) => deletionTimestamp),
  'stores that it evicts': inPhase('Evicting'),
  'starts its task': podIf(({ name }) => name.startsWith('new')),
  'is completed': inPhase('Completed'),
} satisfies Record<string, (object: KubeObject) => readonly string[]>;

/** Returns a function that lists how the stored records and events differ from the evictions. */
function watchRecords({ api }: GuestWorld): () => readonly string[] {
  const [objects, evicted] = [new Map<unknown, KubeObject>(), new Map<string, Pod>()];
  api.onCommit(({ change: { object } }) => {
    objects.set(object.metadata.uid, object);
    for (const pod of STEPS['evicts its victim'](object)) evicted.set(pod, object as Pod);
  });
  return () => {
    const statuses = [...objects.values()].map(statusOf);
    const plans = statuses.flatMap((status) => status.preemptions ?? []);
    const losses = statuses.flatMap((status) => status.preempted ?? []);
    const victims = plans.flatMap((plan) => plan.victims.map(({ pod }) => pod));
    const counted = statuses.reduce((sum, each) => sum + (each.preempted?.at(-1)?.number ?? 0), 0);
    const events = ([...api.all(EVENTS)] as (KubeObject & { reason: string; note: string })[])
      .filter(({ reason }) => reason === 'TaskPreempted')
      .map(({ note }) => note);
    const faultsOf = (key: string): string[] => {
      const own = plans.filter((plan) => plan.victims.some(({ pod }) => pod === key));
      const name = key.split('/')[1];
      const subject = new RegExp(`^(Pod ${name}|instance ${name?.split('-').at(-2)}) `);
      const told = events.filter((note) => subject.test(note) && note.includes(`${own[0]?.id})`));
      return own.length === 1 && told.length === 1
        ? []
        : [`${key} has ${own.length} plans and ${told.length} events`];
    };
    // The status of a framework lists no losses.
    const listed = [...evicted.keys()].filter((key) => /\/old/.test(key)).length;
    return [
      ...[...victims, ...losses.map(({ pod }) => pod)]
        .filter((pod) => !evicted.has(pod))
        .map((pod) => `${pod} was not evicted`),
      ...[...evicted.keys()].flatMap(faultsOf),
      ...(counted === listed ? [] : [`${counted} losses are counted for ${listed}`]),
      ...(events.length === evicted.size ? [] : [`${events.length} events for ${evicted.size}`]),
    ];
  };
}

async function arrive(guests = 10) {
  const world = await GuestWorld.start({
    nodes: Array.from({ length: 18 }, () => 2),
    roles: { web: {}, batch: {}, shop: {} },
    limits: { web: 10 },
  });
  await world.serve('old-web', 'web', 10);
  await world.serve('old-batch', 'batch', 26 - guests);
  if (guests > 0) await world.deploy('batch/old-guests', guests);
  const untrue = watchRecords(world);
  const [intended, lost, evicted] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const unrecorded: string[] = [];
  world.api.onCommit(({ change: { object } }) => {
    for (const { victims } of statusOf(object).preemptions ?? [])
      for (const { pod } of victims) intended.add(pod);
    for (const pod of STEPS['records its loss'](object)) lost.add(pod);
    for (const pod of STEPS['evicts its victim'](object)) {
      evicted.add(pod);
      if (!intended.has(pod) || !lost.has(pod)) unrecorded.push(pod);
    }
  });
  world.network.writes.length = 0;
  world.network.webhook = { calls: /./, delayMs: 10, fails: false };
  for (let at = 0; at < PLANS / 3; at++) {
    world.service(`new-web-${at}`, 'web', 1, PRODUCTION);
    world.service(`new-shop-${at}`, 'shop', 1, PRODUCTION);
    world.run(Deployment, `shop/guest-${at}`, 1, PRODUCTION);
  }
  return { world, evicted, unrecorded, untrue };
}

test('plans that take tasks of the same job record their losses without conflicts', async () => {
  const { world, evicted } = await arrive(0);
  await world.pass(0.5);
  const losses = world.network.writes.filter((what) => what.startsWith('update servicejobs old'));
  expect([evicted.size, losses.length]).toEqual([PLANS, PLANS]);
});

test.each(Object.entries(STEPS))(
  'the operator is killed when the 15th plan %s',
  async (_, takenBy) => {
    const { world, evicted, unrecorded, untrue } = await arrive();
    const taken = new Set<string>();
    await world.killAfter(({ object }) => {
      for (const each of takenBy(object)) taken.add(each);
      return taken.size >= PLANS / 2;
    });
    world.startOperator();
    const running = () =>
      world.pods.filter(
        ({ metadata, status }) => /^(new|guest)/.test(metadata.name) && status?.phase === 'Running',
      );
    for (let seconds = 0; seconds < 60 && running().length < PLANS; seconds++) await world.pass(1);
    await world.pass(2);
    expect([running().length, evicted.size, unrecorded]).toEqual([PLANS, PLANS, []]);
    expect(untrue()).toEqual([]);
  },
);

const VICTIMS = {
  'a job': (world) => world.serve('old', 'batch', 2),
  'a Deployment': (world) => world.deploy('batch/old', 2),
  async 'a framework'(world) {
    const framework = new PretendFramework(world.clock, 'batch');
    framework.isSilent = true;
    await framework.subscribe(world.leader.operator);
    await world.pass(1);
    for (const { metadata } of world.api.all(FRAMEWORKS))
      world.api.patch(FRAMEWORKS, metadata, 'merge', { spec: { tier: 'preemptible' } });
    await world.pass(1);
    Object.assign(framework, { isSilent: false, wanted: 2 });
    await framework.subscribe(world.leader.operator);
    await world.until(() => world.live.length === 2);
    await world.pass(3);
  },
} satisfies Record<string, (world: GuestWorld) => Promise<unknown>>;

test.each(
  Object.entries(VICTIMS).flatMap(([kind, fill]) =>
    (['is stored', 'records its loss', 'marks its victim', 'evicts its victim'] as const)
      .filter((step) => kind !== 'a framework' || step !== 'records its loss')
      .filter((step) => kind !== 'a Deployment' || step !== 'marks its victim')
      .map((step) => [kind, step, fill] as const),
  ),
)('room comes free after the leader dies as a plan against %s %s', async (_, step, fill) => {
  const world = await GuestWorld.start({ nodes: [2] });
  await fill(world);
  const untrue = watchRecords(world);
  world.network.webhook = { calls: /events/, delayMs: 500, fails: false };
  world.service('new', 'web', 1, PRODUCTION);
  await world.killAfter(({ object }) => STEPS[step](object).length > 0);
  world.apply({ kind: 'node', name: 'node-2', cpus: 2 });
  world.startOperator();
  await world.until(() => world.runningTasks('new').length === 1, 60);
  await world.pass(3);
  expect(untrue()).toEqual([]);
});
