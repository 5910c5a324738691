import { expect, test } from '@jest/globals';
import { QUOTAS, SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { KEY, Shop } from './shop.ts';

test.each([
  ['spares the victim if room has come free', '5', 4, ['Abandoned']],
  ['still makes room if none has', '4', 3, ['Abandoned', 'Completed']],
])('a leader that inherits an intended preemption %s', async (_, cpus, survivors, expected) => {
  const shop = new Shop();
  const { api } = shop.all;
  shop.all.make(QUOTAS, 'eng', { role: 'eng', limits: { cpus: '4' } });
  await shop.untilRolledOut('good:1');
  const uids = new Set(shop.live.map(({ metadata }) => metadata.uid));
  const template = { image: 'good:2', resources: { cpus: '1', mem: '64Mi' } };
  shop.callMs = 10;
  shop.all.make(SERVICE_JOBS, 'vip', { role: 'eng', tier: 'production', instances: 1, template });
  const vip = () => api.get(SERVICE_JOBS, { ...KEY, name: 'vip' }) as ServiceJobObject;
  const phases = () => vip().status?.preemptions?.map(({ phase }) => phase) ?? [];
  shop.refusal = (_what, identity) =>
    identity === 'one' && phases().length > 0 ? 'killed' : undefined;
  await shop.until('intended', () => phases().length > 0);
  shop.replaceOperator('two');
  shop.callMs = 0;
  api.patch(QUOTAS, { name: 'eng' }, 'merge', { spec: { limits: { cpus } } });
  await shop.clock.advance(60_000);
  expect(shop.live.filter(({ metadata }) => uids.has(metadata.uid))).toHaveLength(survivors);
  expect(shop.images).toContain('good:2');
  expect(phases()).toEqual(expected);
});
