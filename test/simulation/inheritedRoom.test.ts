import { expect, test } from '@jest/globals';
import { ADHOC_JOBS, type AdhocJobObject } from '../../common/schema/mezzoKinds.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { GuestWorld } from './guests/guestWorld.ts';

test.each([false, true])(
  'gathered room does not idle behind the service of a framework (new leader: %s)',
  async (changes) => {
    const world = await GuestWorld.start({ nodes: [4] });
    const framework = new PretendFramework(world.clock, 'batch');
    framework.wanted = 1;
    await framework.subscribe(world.leader.operator);
    await world.pass(3);
    world.service('long', 'batch', 1, { isAdhoc: true, runSeconds: 9000 });
    await world.pass(2);
    world.service('first', 'batch', 2, { isAdhoc: true, runSeconds: 15 });
    world.service('big', 'batch', 1, { cpus: 3, isAdhoc: true, runSeconds: 50 });
    await world.pass(2);
    world.service('small', 'batch', 20, { isAdhoc: true, runSeconds: 20 });
    const accumulates = () =>
      (world.get(ADHOC_JOBS, 'big') as AdhocJobObject).status?.gathering !== undefined;
    await world.until(accumulates, 90);
    await world.pass(25);
    if (changes) {
      world.replaceLeader();
      await world.pass(15);
      await framework.subscribe(world.leader.operator);
    }
    world.service('prod', 'web', 1, { tier: 'production' });
    await world.pass(60);
    expect(accumulates()).toBe(false);
  },
);
