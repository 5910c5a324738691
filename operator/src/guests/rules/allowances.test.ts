import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import { type GuestShape, guestPod, type Phase } from '../../../../test/support/guestPod.ts';
import { closedRoleKeysOf, decideAllowances, recordNameOf, surgeOf } from './allowances.ts';

const inClosedRole = (isCovered: boolean, shape: GuestShape = {}, phase: Phase = 'ready') =>
  guestPod('a', phase, {
    ...shape,
    guest: { closed: { role: rolePath('search'), isCovered }, ...shape.guest },
  });

test('each owner is allowed its covered Pods, in their largest size and highest tier', () => {
  const pods = [
    inClosedRole(true, { cpus: 2 }),
    inClosedRole(true, { guest: { tier: 'production' } }),
    inClosedRole(false, { cpus: 9 }),
    inClosedRole(true, { owner: 'Job/web' }),
    guestPod('open', 'ready'),
  ];
  expect(decideAllowances(pods)).toEqual([
    {
      owner: { kind: 'Deployment', name: 'web' },
      tasks: 2,
      resources: { cpus: '2' },
      tier: 'production',
    },
    {
      owner: { kind: 'Job', name: 'web' },
      tasks: 1,
      resources: { cpus: '1' },
      tier: 'preemptible',
    },
  ]);
});

test('a terminating Pod uses its allowance, but a lost or ended one does not', () => {
  const record = `apps/${recordNameOf('search')}`;
  expect(record).toMatch(/^apps\/allowances-\w{10}$/);
  const pods = [
    inClosedRole(true, {}, 'leaving'),
    inClosedRole(true, { guest: { isLost: true } }),
    inClosedRole(true, {}, 'failed'),
    guestPod('open', 'ready'),
  ];
  expect(pods.map(closedRoleKeysOf)).toEqual([
    [record, `${record}/Deployment/web/true`],
    [],
    [],
    [],
  ]);
});

test('only owners that roll out with an extra Pod may exceed their allowance', () => {
  expect(
    ['Deployment', 'Rollout', 'StatefulSet'].map((kind) => surgeOf({ kind, name: 'a' })),
  ).toEqual([1, 1, 0]);
});
