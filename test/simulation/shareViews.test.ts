import { beforeEach, describe, expect, test } from '@jest/globals';
import { isShareWarning } from '../../common/model/sharing.ts';
import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import { QUOTAS, ROLES, type RoleObject, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { createMetrics } from '../../operator/src/views/metrics.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { createTestOperator } from '../support/testOperator.ts';
import { ExampleWorld, plainWorld } from './exampleWorld.ts';
import { previewOf } from './preview/previewOf.ts';

// The roles org/first, org/late and other share 8 CPUs, and every task has one.

let world: ExampleWorld;
let operator: Operator;

beforeEach(async () => {
  world = plainWorld([4, 4]);
  for (const path of ['org', 'org/first', 'org/late', 'other'])
    world.make(ROLES, nameOf(path), { path });
  operator = await world.startLeader();
});

const nameOf = (path: string): string => path.replace('org/', '');
const settle = () => world.clock.advance(11_000);

async function addJob(role: string, spec: object = {}): Promise<void> {
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' }, killGraceSeconds: 1 };
  world.make(SERVICE_JOBS, nameOf(role), {
    role,
    tier: 'preemptible',
    instances: 8,
    template,
    ...spec,
  });
  await settle();
}

const guarantee = (cpus: string) =>
  world.make(QUOTAS, 'late', { role: 'org/late', guarantees: { cpus } });
const setSharing = (sharing: object) => world.role('org', { sharing });
const objectOf = (ref: ResourceRef, name: string) => world.get(ref, name) as RoleObject;
const warningOf = (ref: ResourceRef, name: string) =>
  objectOf(ref, name).status?.conditions?.find(isShareWarning);
const livePods = () =>
  world.pods
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .map(({ metadata }) => metadata.name);

test('only the leader reports entitlements, and a change of the leader rewrites no status', async () => {
  await addJob('org/first');
  await addJob('org/late');
  const before = objectOf(ROLES, 'first');
  expect(before.status).toMatchObject({ entitlement: { cpus: '4' }, borrowed: { cpus: '4' } });
  const kube = directClient(world.api, 'standby');
  const standby = createTestOperator({ kube, clock: world.clock, config: { identity: 'standby' } });
  await standby.start();
  await settle();
  expect(await createMetrics().render(standby.views)).not.toMatch(/role_(borrowed|entitlement)/);
  await Promise.all([operator.stop(), world.clock.advance(30_000)]);
  expect(await createMetrics().render(standby.views)).toContain(
    'mezzo_role_borrowed_cpu_cores{role="org/first"} 4',
  );
  expect(objectOf(ROLES, 'first')).toEqual(before);
});

describe('a Quota whose guarantee is occupied', () => {
  test.each([
    { role: 'org/first', tier: 'production', reason: 'HeldByProduction', text: 'never reclaimed' },
    { role: 'org/first', tier: 'preemptible', reason: 'ReclaimOff', text: 'Role with path org is' },
    { role: 'other', tier: 'preemptible', reason: 'ReclaimOff', text: 'operator.sharing.reclaim' },
  ])('names the $tier tasks of $role once it is wanted', async ({ role, tier, reason, text }) => {
    await addJob(role, { tier });
    guarantee('2');
    await settle();
    expect(warningOf(QUOTAS, 'late')).toBeUndefined();
    await addJob('org/late');
    expect(objectOf(QUOTAS, 'late').status?.conditions).toMatchObject([
      { reason, message: expect.stringMatching(`${tier} tasks of role ${role} .*${text}`) },
      { type: 'OverCommitted' },
      { type: 'Ready', status: 'True' },
    ]);
  });

  test('reports a loan under reclaim, until the guarantee is back', async () => {
    setSharing({ reclaim: 'Guarantee', afterSeconds: 15, minRunSeconds: 0 });
    guarantee('2500m');
    await addJob('org/first');
    await addJob('org/late');
    expect(warningOf(QUOTAS, 'late')?.reason).toBe('Lent');
    await world.clock.advance(20_000);
    expect(warningOf(QUOTAS, 'late')).toBeUndefined();
  });
});

test('production above its share is reported while others wait and the tier has no limit', async () => {
  await addJob('org/first', { tier: 'production' });
  expect(warningOf(ROLES, 'first')).toBeUndefined();
  await addJob('org/late');
  expect(warningOf(ROLES, 'first')?.message).toContain('tasks of role org/late wait');
  expect(warningOf(ROLES, 'org')).toBeUndefined();
  const tierLimits = [{ tier: 'production', limits: { cpus: '8' } }];
  world.make(QUOTAS, 'first', { role: 'org/first', tierLimits });
  await settle();
  expect(warningOf(ROLES, 'first')).toBeUndefined();
});

describe('what-if for reclaim', () => {
  test.each([
    { name: 'a guarantee', reclaim: 'Guarantee', spec: {}, stops: 2 },
    { name: 'a fair share', reclaim: 'FairShare', spec: {}, stops: 4 },
    { name: 'a gang', reclaim: 'FairShare', spec: { gang: { minCount: 3 } }, stops: 4 },
    { name: 'too large a gang', reclaim: 'FairShare', spec: { gang: { minCount: 6 } }, stops: 0 },
  ] as const)('predicts the $stops tasks that stop for $name', async ({ reclaim, spec, stops }) => {
    await addJob('org/first');
    guarantee('2');
    await addJob('org/late', spec);
    const before = livePods();
    expect(
      (await previewOf(world.api, { reclaim: { policy: reclaim, role: 'org' } })).victims,
    ).toMatchObject(
      Array.from({ length: stops }, () => ({
        role: 'org/first',
        why: expect.stringContaining('late'),
      })),
    );
    await settle();
    expect(livePods()).toEqual(before);
    setSharing({ reclaim, afterSeconds: 0, minRunSeconds: 0 });
    await world.clock.advance(40_000);
    expect(before.filter((pod) => !livePods().includes(pod))).toHaveLength(stops);
  });

  test('lists only the tasks of the level that it is asked about', async () => {
    setSharing({ reclaim: 'FairShare' });
    await addJob('org/first');
    await addJob('org/late');
    expect((await previewOf(world.api, { reclaim: { policy: 'FairShare' } })).victims).toEqual([]);
    await addJob('other');
    expect((await previewOf(world.api, { reclaim: { policy: 'FairShare' } })).victims).toHaveLength(
      4,
    );
  });
});
