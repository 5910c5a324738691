import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../common/model/labels.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import type { ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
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

async function arrive() {
  const world = await GuestWorld.start({
    nodes: Array.from({ length: 18 }, () => 2),
    roles: { web: {}, batch: {}, shop: {} },
    limits: { web: 10 },
  });
  await world.serve('old-web', 'web', 10);
  await world.serve('old-batch', 'batch', 26);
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
  return { world, evicted, unrecorded };
}

test('plans that take tasks of the same job record their losses without conflicts', async () => {
  const { world, evicted } = await arrive();
  await world.pass(0.5);
  const losses = world.network.writes.filter((what) => what.startsWith('update servicejobs old'));
  expect([evicted.size, losses.length]).toEqual([PLANS, PLANS]);
});

test.each(Object.entries(STEPS))(
  'the operator is killed when the 15th plan %s',
  async (_, takenBy) => {
    const { world, evicted, unrecorded } = await arrive();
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
  },
);
