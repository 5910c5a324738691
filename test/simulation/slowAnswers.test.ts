import { expect, test } from '@jest/globals';
import type { KubeApi, KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { OneJobWorld } from './oneJobWorld.ts';

test('many jobs are reconciled concurrently when the API server is slow', async () => {
  const world = new OneJobWorld();
  const client = directClient(world.all.api);
  const update = client.update.bind(client);
  let asked = 0;
  let most = 0;
  client.update = async <T extends KubeObject>(
    ref: ResourceRef,
    object: T,
    options?: Parameters<KubeApi['update']>[2],
  ): Promise<T> => {
    if (ref.plural !== SERVICE_JOBS.plural) return await update(ref, object, options);
    asked += 1;
    most = Math.max(most, asked);
    await new Promise<void>((resolve) => {
      world.clock.setTimer(1_000, resolve);
    });
    asked -= 1;
    return await update(ref, object, options);
  };
  const template = { image: 'app:1', resources: { cpus: '10m', mem: '16Mi' } };
  for (let job = 0; job < 60; job++)
    world.all.make(SERVICE_JOBS, `job-${job}`, { role: 'eng', instances: 1, template });
  world.operator('one', client);
  await world.clock.advance(20_000);
  // The workers for changes of jobs, and some of those for their instances.
  expect(most).toBeGreaterThanOrEqual(24);
  expect(most).toBeLessThanOrEqual(40);
});
