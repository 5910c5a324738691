import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { FRAMEWORKS } from '../../common/schema/mezzoKinds.ts';
import { PreemptionPasses } from '../../operator/src/scheduler/passes/preemptionPasses.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { Deployment } from './guests/controllers.ts';
import { GuestWorld } from './guests/guestWorld.ts';
import { keyOf } from './jobs.ts';
import { heldRoom } from './training/moveFixtures.ts';

/** Preemption waits for no timer, and a plan waits for no plan that it does not count on. */

const PRODUCTION = { tier: 'production' } as const;
/** Far less than the pause between passes. Calls take no time here. */
const PROMPT_SECONDS = 0.1;

afterEach(() => void jest.restoreAllMocks());

const terminating = (world: GuestWorld) =>
  world.pods.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);

/** Each returns a function that makes one production task of one CPU arrive. */
const ARRIVALS = {
  'a job': (world: GuestWorld) => (name: string) => world.service(name, 'web', 1, PRODUCTION),
  'a managed Pod': (world: GuestWorld) => (name: string) =>
    void world.run(Deployment, `web/${name}`, 1, { ...PRODUCTION, cpus: 1 }),
  async 'a framework'(world: GuestWorld) {
    const framework = new PretendFramework(world.clock, 'web');
    await framework.subscribe(world.leader.operator);
    const { namespace, name } = [...world.api.all(FRAMEWORKS)][0]?.metadata ?? {};
    world.edit(FRAMEWORKS, `${namespace}/${name}`, PRODUCTION);
    const scalar = (of: string, value: number) => ({ name: of, type: 'SCALAR', scalar: { value } });
    const request = (requests: object[]) =>
      framework.call({ type: 'REQUEST', request: { requests } });
    request([]);
    return () => {
      framework.wanted += 1;
      request([{ resources: [scalar('cpus', 1), scalar('mem', 64)] }]);
    };
  },
};

const phasesOf = (world: GuestWorld, job: string) =>
  world.serviceStatus(job).preemptions?.map(({ phase }) => phase) ?? [];

describe('while the write of one plan hangs', () => {
  /** The job `slow` in the role `web` has decided, and each write of its status takes 5 s. */
  async function hang(world: GuestWorld, fails: boolean, plan: object = {}): Promise<void> {
    world.network.webhook = { calls: /servicejobs.* slow/, delayMs: 5_000, fails };
    world.service('slow', 'web', 1, { ...PRODUCTION, ...plan });
    await world.pass(0.2);
    expect(heldRoom(world)).not.toEqual([]);
  }

  test.each([
    ['a task', {}],
    ['a gang', { spec: { gang: { minCount: 1 } } }],
  ])('for %s, a plan on another node goes ahead', async (_, plan) => {
    const world = await GuestWorld.start({ nodes: [1, 1] });
    await world.serve('old', 'batch', 2);
    await hang(world, false, plan);
    world.service('fast', 'web', 1, PRODUCTION);
    await world.until(() => terminating(world).length === 1, PROMPT_SECONDS);
    expect([phasesOf(world, 'slow'), phasesOf(world, 'fast')]).toEqual([[], ['Evicting']]);
  });

  test('a plan under another limit goes ahead', async () => {
    const world = await GuestWorld.start({ nodes: [1, 1], limits: { web: 1, batch: 1 } });
    for (const role of ['web', 'batch']) await world.serve(`old-${role}`, role, 1);
    await hang(world, false);
    world.service('fast', 'batch', 1, PRODUCTION);
    await world.until(() => terminating(world).length === 1, PROMPT_SECONDS);
  });

  // Each job has a victim of 2 CPUs. `slow` needs 1 CPU, and `big` needs 3.
  test.each([
    ['room', { nodes: [4] }],
    ['quota', { nodes: [2, 2, 3], limits: { web: 4 } }],
  ])('a plan that counts on its %s waits, and is decided again if it fails', async (_, cluster) => {
    const world = await GuestWorld.start(cluster);
    await world.serve('old', 'web', 2, { cpus: 2 });
    await hang(world, true);
    world.service('big', 'web', 1, { ...PRODUCTION, cpus: 3 });
    await world.pass(4.7);
    expect([phasesOf(world, 'big'), terminating(world)]).toEqual([[], []]);
    await world.until(() => terminating(world).length === 2, 0.1 + PROMPT_SECONDS);
    expect(world.serviceStatus('big').preemptions?.map(({ victims }) => victims.length)).toEqual([
      2,
    ]);
  });
});

describe('in a quiet, full cluster', () => {
  test.each(Object.entries(ARRIVALS))('%s has its victim evicted at once', async (_, prepare) => {
    const world = await GuestWorld.start({ nodes: [4] });
    await world.serve('old', 'batch', 4);
    const arrive = await prepare(world);
    // The arrivals fall on different times between two passes for all roles.
    for (const name of ['first', 'second']) {
      await world.pass(45.4);
      expect(terminating(world)).toEqual([]);
      arrive(name);
      await world.until(() => terminating(world).length === 1, PROMPT_SECONDS);
    }
  });

  test('the API server gets one dry run for each victim, and one eviction', async () => {
    const world = await GuestWorld.start({ nodes: [3] });
    await world.serve('old', 'batch', 2);
    await world.deploy('batch/guest', 1, { cpus: 1 });
    world.service('big', 'web', 1, { ...PRODUCTION, cpus: 3 });
    await world.until(() => terminating(world).length === 3, PROMPT_SECONDS);
    const calls = Map.groupBy(
      world.network.writes.filter((what) => /evict/.test(what)),
      String,
    );
    expect([...calls.values()].map(({ length }) => length)).toEqual([2, 2, 2]);
  });

  test.each([
    ['a task that needs the quota of its victim', { limits: { web: 2 } }, {}],
    ['a gang', {}, { spec: { gang: { minCount: 2 } } }],
  ])('%s starts as soon as the victims have ended', async (_, limits, plan) => {
    const world = await GuestWorld.start({ nodes: [2], ...limits });
    await world.serve('old', 'web', 2);
    await world.pass(5.4);
    world.service('big', 'web', 2, { ...PRODUCTION, ...plan });
    await world.until(() => terminating(world).length === 2, PROMPT_SECONDS);
    await world.pass(0.15);
    for (const pod of terminating(world)) world.setStatus(PODS, keyOf(pod), { phase: 'Failed' });
    await world.until(() => world.podsOf('big').length === 2, PROMPT_SECONDS);
  });

  test.each([
    ['has no victims', () => undefined],
    [
      'cannot store its plan',
      (what: string) => (/servicejobs.* big/.test(what) ? 'forbidden' : undefined),
    ],
  ] as const)('a task that %s causes no more passes than the timer', async (why, faultOf) => {
    const world = await GuestWorld.start({ nodes: [2] });
    await world.serve('old', 'batch', 2, why === 'has no victims' ? PRODUCTION : {});
    world.network.faultOf = faultOf;
    world.service('big', 'web', 1, PRODUCTION);
    await world.pass(5);
    const passes = jest.spyOn(PreemptionPasses.prototype, 'run');
    await world.pass(10);
    expect([passes.mock.calls.length, terminating(world)]).toEqual([10, []]);
  });
});
