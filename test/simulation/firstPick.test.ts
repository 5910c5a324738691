import { afterEach, describe, expect, test } from '@jest/globals';
import { RESERVATIONS, type ReservationObject } from '../../common/schema/mezzoKinds.ts';
import { leaseOf } from '../../operator/src/manager/operatorConfig.ts';
import type { ConfigChanges } from '../support/testOperator.ts';
import { job, quota, role, Trial } from '../support/trial.ts';
import { StoryFramework } from './everything/framework.ts';
import { NAMESPACE } from './jobs.ts';
import { type Change, cordon, type JobPlan } from './model/changes.ts';

let trial: Trial;
afterEach(() => void trial.close([]));

const SSD = { disk: 'ssd' };
const LONG_LEASE = { ...leaseOf(600_000), retryPeriodMs: 100_000 };
const store = (name: string): Change => ({ kind: 'node', name, cpus: 8, labels: SSD });
const leaves = (name: string): Change => ({ kind: 'nodeLeaves', name });
const reserve = (spec: object = { selector: SSD }): Change => ({
  kind: 'create',
  of: 'reservation',
  name: 'db',
  spec: { role: 'a', resources: { cpus: '6' }, ...spec },
});
const BACKLOG = job('b', 10, { cpus: 2 });
const statusOf = () => (trial.api.get(RESERVATIONS, { name: 'db' }) as ReservationObject).status;
const ready = () => statusOf()?.conditions?.find(({ type }) => type === 'Ready');
/** Returns the Reservation's nodes, and the number of Pods of role b on each node that is named. */
const seen = (...names: string[]) => [
  statusOf()?.agents,
  ...names.map(
    (name) => trial.facts.live.filter((pod) => pod.node === name && pod.role === 'b').length,
  ),
];

async function start(changes: readonly Change[], config: ConfigChanges = LONG_LEASE) {
  trial = new Trial({ ...config, frameworks: { defaultNamespace: NAMESPACE } }, true);
  await trial.play([role('a'), role('b'), ...changes], 7);
}

describe('a Reservation gets a node that joins before the backlog of another role', () => {
  test.each<[string, Partial<JobPlan>]>([
    ['a job', {}],
    ['a Deployment', { isGuest: true }],
  ])('which is %s', async (_kind, plan) => {
    await start([reserve(), job('b', 10, { cpus: 2, ...plan })]);
    await trial.play([store('store-1')]);
    expect(seen('store-1')).toEqual([['store-1'], 1]);
  });

  test('which is a framework', async () => {
    await start([reserve()]);
    const plan = { name: 'b', role: 'b', instances: 10, cpus: 2, framework: {} };
    const framework = new StoryFramework(trial.api, plan, NAMESPACE);
    for (let step = 0; step < 100; step += 1) {
      framework.poll(trial.operator);
      await trial.play(step === 40 ? [store('store-1')] : [], 0.1);
    }
    expect(seen('store-1')).toEqual([['store-1'], 1]);
  });

  test('although the write of its binding fails, and the leader changes', async () => {
    await start([reserve(), BACKLOG], {});
    trial.faultOf = (what) => (what.includes('reservations') ? 'refused' : undefined);
    await trial.play([store('store-1')]);
    trial.killOperator();
    await trial.play([], 30);
    expect(seen('store-1')).toEqual([[], 1]);
    trial.faultOf = () => undefined;
    await trial.play([], 60);
    expect(seen('store-1')).toEqual([['store-1'], 1]);
  });
});

describe('a Reservation whose node is deleted', () => {
  test('gets that node back after more than ten minutes', async () => {
    await start([store('store-1'), reserve({ agent: 'store-1' })]);
    await trial.play([BACKLOG, leaves('store-1')], 662);
    expect(statusOf()?.agents).toEqual([]);
    await trial.play([store('store-1')]);
    expect(seen('store-1')).toEqual([['store-1'], 1]);
  });

  test('gets a new node at once, and goes back when the old one returns under a new leader', async () => {
    await start([store('store-1'), reserve()], {});
    await trial.play([BACKLOG, leaves('store-1')], 22);
    await trial.play([store('store-2')]);
    expect([...seen('store-2'), ready()?.reason]).toEqual([['store-2'], 1, 'Bound']);
    trial.killOperator();
    await trial.play([store('store-1')], 40);
    expect(seen('store-1', 'store-2')).toEqual([['store-1'], 1, 4]);
  });
});

test('a Reservation says how to get a busy node, and gets it in that way', async () => {
  await start([store('store-1'), BACKLOG]);
  await trial.play([reserve()]);
  expect(ready()?.message).toMatch(/lacks 6 cpus .*drain and uncordon one$/);
  await trial.play([cordon('store-1')]);
  const drain = trial.facts.live.map(
    ({ pod }): Change => ({ kind: 'delete', of: 'pod', name: pod.metadata.name }),
  );
  await trial.play(drain, 42);
  await trial.play([cordon('store-1', false)], 30);
  expect(seen('store-1')).toEqual([['store-1'], 1]);
});

test.each<[string, readonly Change[]]>([
  ['LargerThanAgents', [reserve({ selector: SSD, resources: { cpus: '9' } })]],
  [
    'RefusedByPoolQuota',
    [
      { kind: 'create', of: 'pool', name: 'ssd', spec: { selector: SSD } },
      quota('a', { pools: [{ name: 'ssd', limits: { cpus: 2 } }] }),
      reserve(),
    ],
  ],
])('a Reservation with the reason %s keeps nothing idle', async (reason, changes) => {
  await start([store('store-1'), ...changes]);
  expect(ready()?.reason).toBe(reason);
  await trial.play([BACKLOG, store('store-2')]);
  expect(seen('store-1', 'store-2')).toEqual([[], 4, 4]);
});
