import { expect, test } from '@jest/globals';
import { RESERVATIONS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { plainWorld } from './exampleWorld.ts';

test("a Reservation is idle as far as no task occupies it, not even a sub-role's", async () => {
  const world = plainWorld([8]);
  for (const path of ['eng', 'eng/web', 'ops']) world.role(path);
  const operator = await world.startLeader();
  const idleAfterAWhile = async () => {
    await world.clock.advance(10_000);
    return Object.fromEntries(operator.views.clusterHealth().idleReserved);
  };
  const run = (name: string, role: string, instances: number) => {
    const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
    world.make(SERVICE_JOBS, name, { role, instances, template });
  };
  expect(await idleAfterAWhile()).toEqual({});

  world.make(RESERVATIONS, 'kept', { role: 'eng', agent: 'node-1', resources: { cpus: '4' } });
  run('outside', 'ops', 2);
  expect(await idleAfterAWhile()).toEqual({ eng: { cpus: 4000 } });

  run('web', 'eng/web', 3);
  expect(await idleAfterAWhile()).toEqual({ eng: { cpus: 1000 } });

  run('more', 'eng', 2);
  expect(await idleAfterAWhile()).toEqual({ eng: {} });
});
