import { expect, test } from '@jest/globals';
import { CONFIG_MAPS } from '../../../common/schema/kubeKinds.ts';
import { ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import {
  parseLevels,
  USAGE_HISTORY_MAP,
} from '../../../operator/src/platform/usageHistory/levelRecords.ts';
import { plainWorld } from '../exampleWorld.ts';

test('a leader that stops saves past use up to that moment', async () => {
  const world = plainWorld([4]);
  world.make(ROLES, 'org', { path: 'org', sharing: { halfLifeSeconds: 86_400 } });
  world.make(ROLES, 'org-a', { path: 'org/a' });
  const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
  world.make(SERVICE_JOBS, 'shop/web', { role: 'org/a', template });
  const operator = await world.startLeader();
  await world.clock.advance(200_000);
  const stoppedMs = world.clock.nowMs();
  await Promise.all([operator.stop(), world.clock.advance(1_000)]);
  const map = world.get(CONFIG_MAPS, `mezzo-system/${USAGE_HISTORY_MAP}`);
  const { data } = map as { readonly data?: { readonly levels: string } };
  expect(parseLevels(data?.levels ?? '')).toMatchObject({
    savedMs: stoppedMs,
    levels: [{ children: [{ path: 'org/a' }] }],
  });
});
