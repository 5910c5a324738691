import { expect, test } from '@jest/globals';
import { POOLS, QUOTAS, type QuotaObject, ROLES } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { createQuotaController } from './quotaController.ts';

const gpus = (count: number) => ({ gpus: String(count) });
const guarantee = (name: string, count: number) => ({ name, guarantees: gpus(count) });
const limit = (name: string, count: number) => ({ name, limits: gpus(count) });
const totalsOf = (capacity: number, consumed: number) => ({
  consumption: { roles: [], consumed: new Map([['busy', { gpus: consumed * 1000 }]]) },
  liveCapacity: { gpus: capacity * 1000 },
});
const TOTALS = {
  ...totalsOf(64, 10),
  pools: new Map([
    ['h100', totalsOf(16, 6)],
    ['gpu/T4', totalsOf(48, 4)],
  ]),
};

type Edit = readonly [role: string, spec: object];

/** Creates or changes Quotas one by one, and returns the status after the last edit. */
async function statusAfter(...edits: readonly Edit[]) {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const { world, kube } = all;
  all.make(POOLS, 'h100', { selector: { model: 'H100' } });
  all.make(POOLS, 'gpu', { byLabel: 'model' });
  const controller = createQuotaController({
    ledger: () => [],
    world,
    kube,
    clock,
    shares: () => undefined,
    totals: () => TOTALS,
  });
  let name = '';
  for (const [role, spec] of edits) {
    name = role.replace('/', '-');
    if (world.quotas.get({ name }) === undefined) {
      all.make(ROLES, name, { path: role });
      all.make(QUOTAS, name, { role, ...spec });
    } else all.api.patch(QUOTAS, { name }, 'merge', { spec });
    await controller.reconcile(name);
  }
  const { status } = all.api.get(QUOTAS, { name }) as QuotaObject;
  const said = status?.conditions?.map(
    (each) => `${each.type}=${each.status} ${each.reason}: ${each.message}`,
  );
  return { ...status, said: said?.join('\n') };
}

const inPools = (role: string, ...pools: readonly object[]): Edit => [role, { pools }];
const ACCEPTED = 'Ready=True InEffect';
const BOTH = [guarantee('h100', 8), guarantee('gpu/T4', 8)];

test.each<[string, readonly Edit[], string]>([
  ['a guarantee of a whole pool is accepted', [inPools('a', guarantee('h100', 16))], ACCEPTED],
  [
    'a guarantee above the limit in its pool is refused',
    [inPools('a', { ...guarantee('h100', 8), limits: { 'nvidia.com/gpu': '4' } })],
    'GuaranteeAboveLimit: in pool h100, the guarantee of 8 gpus',
  ],
  [
    'guarantees above the capacity of a pool are refused',
    [inPools('a', guarantee('h100', 9)), inPools('b', guarantee('h100', 8))],
    'GuaranteesAboveCapacity: in pool h100, guarantees.gpus of all roles add up to 17',
  ],
  [
    "a guarantee above the parent's is refused",
    [inPools('a', guarantee('h100', 4)), inPools('a/x', guarantee('h100', 5))],
    'GuaranteesAboveParent: in pool h100,',
  ],
  [
    'a limit below the guarantee of a child is refused',
    [inPools('a/x', guarantee('h100', 5)), inPools('a', limit('h100', 4))],
    'BelowGuaranteesOfChildren: in pool h100,',
  ],
  ['a limit counts only the use of its pool', [inPools('busy', limit('h100', 6))], ACCEPTED],
  [
    'a limit below that use is refused',
    [inPools('busy', limit('h100', 5))],
    'LimitBelowConsumption: in pool h100, limits.gpus 5 is below the 6',
  ],
  [
    'a forced limit reports the excess',
    [['busy', { force: true, pools: [limit('h100', 5)] }]],
    'AboveBounds: in pool h100, gpus: consumed 6 is 1 above the limit 5',
  ],
  [
    "guarantees in pools must fit the role's cluster limit",
    [['a', { limits: gpus(15), pools: BOTH }]],
    'GuaranteeAboveLimit: guarantees.gpus in spec.pools add up to 16',
  ],
  [
    "guarantees in pools must fit an ancestor's cluster limit",
    [
      ['a', { limits: gpus(15), pools: [guarantee('h100', 8)] }],
      inPools('a/x', guarantee('gpu/T4', 8)),
    ],
    'GuaranteesAboveParent: guarantees.gpus in the pools of a and the roles below it add up to 16',
  ],
  [
    "a cluster limit must cover its children's guarantees in pools",
    [inPools('a/x', ...BOTH), ['a', { limits: gpus(15) }]],
    'BelowGuaranteesOfChildren: limits.gpus 15 is below the 16',
  ],
  [
    "a cluster guarantee must leave capacity for others' guarantees in pools",
    [inPools('a', ...BOTH), ['b', { guarantees: gpus(49) }]],
    'for the cluster and in pools, add up to 65',
  ],
  [
    "guarantees in pools must leave capacity for others' cluster guarantees",
    [['b', { guarantees: gpus(49) }], inPools('a', ...BOTH)],
    'for the cluster and in pools, add up to 65',
  ],
  [
    "a role's guarantees in pools are a part of its cluster guarantee",
    [['a', { guarantees: gpus(64), pools: BOTH }]],
    ACCEPTED,
  ],
  [
    'a guarantee in a missing pool takes nothing from the cluster',
    [inPools('a', guarantee('b200', 8)), ['b', { guarantees: gpus(64) }]],
    ACCEPTED,
  ],
  [
    'a misspelt Pool gets the nearest name',
    [inPools('a', guarantee('h10', 8))],
    'Ready=False PoolNotFound: spec.pools: there is no pool h10, so only the rest of the quota is in effect; create the Pool h10, or correct the name (nearest: h100,',
  ],
  ['a Pool with byLabel needs a value', [inPools('a', limit('gpu', 8))], 'a name such as gpu/T4'],
  ['another Pool takes no value', [inPools('a', limit('h100/x', 8))], 'so write h100'],
  [
    'a value that no node has is reported',
    [inPools('a', guarantee('gpu/t4', 8))],
    'Ready=True PoolEmpty: the quota is in effect, but no live node is in pool gpu/t4; if that is misspelt, the nearest with nodes: gpu/T4',
  ],
])('%s', async (_sentence, edits, expected) => {
  expect((await statusAfter(...edits)).said).toContain(expected);
});

test('after a refused edit, the former quotas of pools stay in effect', async () => {
  const pools = [limit('h100', 8), limit('later', 0)];
  expect(
    await statusAfter(inPools('busy', ...pools), inPools('busy', limit('h100', 1))),
  ).toMatchObject({
    inEffect: { generation: 1, pools },
    pools: [{ name: 'h100', consumed: gpus(6), headroom: gpus(2) }],
  });
});
