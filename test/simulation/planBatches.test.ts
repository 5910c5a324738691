import { describe, expect, test } from '@jest/globals';
import { GuestWorld } from './guests/guestWorld.ts';

/** The plans of one pass are stored together, and carried out together. */

const PRODUCTION = { tier: 'production' } as const;

const phasesOf = (world: GuestWorld, job: string) =>
  world.serviceStatus(job).preemptions?.map(({ phase }) => phase) ?? [];
const lossesOf = (world: GuestWorld, job: string) =>
  world.serviceStatus(job).preempted?.length ?? 0;

test('on a slow API server, twelve jobs evict their victims as soon as one job does', async () => {
  const msUntilEvicted = async (count: number): Promise<number> => {
    const world = await GuestWorld.start({ nodes: [count] });
    const numbers = Array.from({ length: count }, (_, at) => at);
    for (const at of numbers) world.service(`old-${at}`, 'batch', 1);
    await world.pass(5);
    world.network.webhook = { calls: /pods|servicejobs/, delayMs: 300, fails: false };
    for (const at of numbers) world.service(`new-${at}`, 'web', 1, PRODUCTION);
    const fromMs = world.clock.nowMs();
    await world.until(
      () => numbers.every((at) => world.runningTasks(`old-${at}`).length === 0),
      60,
    );
    return world.clock.nowMs() - fromMs;
  };
  expect(await msUntilEvicted(12)).toBeLessThan((await msUntilEvicted(1)) + 1_000);
});

describe('if the write of a plan hangs and fails, a later plan', () => {
  /** `first` chooses `wide` as its victim, so `second` chooses `narrow`. */
  async function afterFailedWrite(cpus: { readonly wide: number; readonly narrow: number }) {
    const world = await GuestWorld.start({ nodes: [6] });
    await world.serve('wide', 'batch', 1, { cpus: cpus.wide });
    await world.serve('narrow', 'batch', 1, { cpus: cpus.narrow, priority: 1 });
    let isPlanned = false;
    const hangs = (call: string): boolean =>
      (isPlanned ||= /evict/.test(call)) && /servicejobs.* first/.test(call);
    world.network.webhook = { calls: { test: hangs } as RegExp, delayMs: 1_500, fails: true };
    for (const job of ['first', 'second']) world.service(job, 'web', 1, { ...PRODUCTION, cpus: 3 });
    await world.until(() => world.runningTasks('second').length === 1, 90);
    await world.pass(2);
    return world;
  }

  test('evicts nothing if it has counted on the victims of the first, and is made again', async () => {
    const world = await afterFailedWrite({ wide: 4, narrow: 2 });
    expect([lossesOf(world, 'wide'), lossesOf(world, 'narrow')]).toEqual([1, 0]);
    expect(phasesOf(world, 'second')).toEqual(['Abandoned', 'Completed']);
  });

  test('goes on if its own victims suffice', async () => {
    const world = await afterFailedWrite({ wide: 3, narrow: 3 });
    expect(lossesOf(world, 'narrow')).toBe(1);
    expect(phasesOf(world, 'second')).toEqual(['Completed']);
  });
});
