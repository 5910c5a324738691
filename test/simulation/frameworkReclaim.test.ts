import { beforeEach, describe, expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import type { Sharing } from '../../common/model/sharing.ts';
import { type KubeApi, KubeApiError } from '../../common/ports/kubeApi.ts';
import {
  ADHOC_JOBS,
  FRAMEWORKS,
  type FrameworkObject,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { waitFor } from '../support/waitFor.ts';
import { ExampleWorld, plainWorld } from './exampleWorld.ts';
import { offersOnly } from './jobs.ts';

/** A framework in role `spark` and jobs in role `batch` share three nodes of two CPUs. */

let world: ExampleWorld;
let framework: PretendFramework;
let operator: Operator;
/** The operator's requests get no further once this is true. */
let killsAfter: (call?: keyof KubeApi) => boolean;
let restart: (subscribes?: boolean) => Promise<void>;

beforeEach(() => {
  // Victims end one by one, so that their room comes in pieces.
  let stops = 0;
  world = plainWorld([2, 2, 2], { startMs: 200, stopMsOf: () => 500 + (stops++ % 2) * 2_000 });
  framework = new PretendFramework(world.clock, 'spark');
  for (const path of ['batch', 'spark', 'idle']) world.role(path);
});

async function start(reclaim: Sharing['reclaim'], identity = 'first'): Promise<void> {
  let isDead = false;
  killsAfter = () => false;
  const kube = new Proxy(directClient(world.api, identity), {
    get: (target, name: keyof KubeApi) => {
      isDead ||= killsAfter(name);
      return isDead ? () => new Promise(() => undefined) : target[name].bind(target);
    },
  });
  const sharing = { reclaim, afterMs: 5_000, minRunMs: 0 };
  operator = await world.startLeader({ kube, config: { identity, sharing } });
  restart = async (subscribes = true) => {
    isDead = true;
    void operator.stop();
    await start(reclaim, 'second');
    await world.clock.advance(2_000);
    if (subscribes) await framework.subscribe(operator);
  };
}

const guarantee = (role: string, cpus: string) => world.quota(role, { guarantees: { cpus } });

async function addJob(
  instances: number,
  { name = 'batch', cpus = '1', kind = SERVICE_JOBS, priority = 0 } = {},
) {
  const template = { image: 'shop:1', resources: { cpus, mem: '64Mi' } };
  world.make(kind, name, { role: 'batch', instances, priority, template });
  await world.clock.advance(2_000);
}

const podsOf = (role: string) =>
  world.pods.filter(
    ({ metadata }) => metadata.labels?.[LABEL.role] === role && !metadata.deletionTimestamp,
  );
const counts = () => ({ spark: podsOf('spark').length, batch: podsOf('batch').length });
const object = () => [...world.api.all(FRAMEWORKS)][0] as FrameworkObject;
const records = () => object().status?.reclaim?.preemptions ?? [];
const outcomes = () => records().map((it) => `${it.phase} ${it.rule} ${it.victims.length}`);
const stateSize = () => {
  const taskSize = { cpus: `${framework.cpus}`, mem: '64Mi' };
  world.api.patch(FRAMEWORKS, object().metadata, 'merge', { spec: { taskSize } });
};
const setTier = (tier: string) =>
  world.api.patch(FRAMEWORKS, object().metadata, 'merge', { spec: { tier } });

test.each([
  ['5 s after a framework has subscribed again', true, 5_000],
  ['a minute later if a framework stays away', false, 38_000],
])('a new leader reclaims fair shares only %s', async (_, returns, waitMs) => {
  await start('FairShare');
  await addJob(6);
  await framework.subscribe(operator, { suppressed_roles: ['spark'] });
  const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
  world.make(SERVICE_JOBS, 'late', { role: 'idle', instances: 1, template });
  await world.clock.advance(1_000);
  await restart(false);
  await world.clock.advance(20_000);
  expect(world.serviceStatus('late').pending?.summary).toContain('have told the new leader');
  if (returns) await framework.subscribe(operator, { suppressed_roles: ['spark'] });
  await world.clock.advance(waitMs - 2_000);
  expect(counts().batch).toBe(6);
  await world.clock.advance(5_000);
  expect(counts().batch).toBe(5);
});

describe('a framework on a full cluster', () => {
  async function arrive(reclaim: Sharing['reclaim'], wanted: number, more = {}, tasks = 6) {
    await start(reclaim);
    await addJob(tasks);
    framework.wanted = wanted;
    await framework.subscribe(operator, more);
    stateSize();
  }

  test('gets its guarantee after the wait, one task at a time, though it declines scraps', async () => {
    guarantee('spark', '3');
    await arrive('Guarantee', 9);
    await world.clock.advance(4_000);
    expect(counts()).toEqual({ spark: 0, batch: 6 });
    await world.clock.advance(40_000);
    expect(outcomes()).toEqual(Array(3).fill('Completed ReclaimGuarantee 1'));
    expect(counts()).toEqual({ spark: 3, batch: 3 });
  });

  test('is not offered held room if its quota went while the evictions were tried out', async () => {
    guarantee('spark', '1');
    await arrive('Guarantee', 1);
    const spec = { guarantees: { cpus: '0' }, limits: { cpus: '0' } };
    killsAfter = (call) => {
      if (call === 'evict') world.quota('spark', spec);
      return false;
    };
    await world.clock.advance(15_000);
    expect([records().length, counts().spark]).toEqual([1, 0]);
  });

  test('gets no room for a rest of its share that is smaller than its tasks', async () => {
    world.role('batch', { weight: 3 });
    await arrive('FairShare', 9, {}, 5);
    await world.clock.advance(50_000);
    expect(counts()).toEqual({ spark: 1, batch: 5 });
  });

  test('gets no room for a share below one task, also after its last task has gone', async () => {
    world.role('batch', { weight: 3 });
    await arrive('FairShare', 9, {}, 5);
    await world.clock.advance(20_000);
    framework.wanted = 0;
    world.role('batch', { weight: 11 });
    await addJob(1, { name: 'more' });
    for (const pod of podsOf('spark')) world.deletePod(pod);
    await world.clock.advance(10_000);
    expect(counts()).toEqual({ spark: 0, batch: 6 });
    framework.wanted = 9;
    framework.call({ type: 'REVIVE' });
    await world.clock.advance(50_000);
    expect(outcomes()).toEqual([]);
  });

  test.each([
    { what: 'its fair share and no more', reclaim: 'FairShare', spark: 3 },
    { what: 'nothing without a guarantee', reclaim: 'Guarantee', spark: 0 },
    { what: 'no lent guarantee for production', reclaim: 'FairShare', lent: '4', spark: 2 },
  ] as const)('gets $what', async (row) => {
    if ('lent' in row) guarantee('idle', row.lent);
    await arrive(row.reclaim, 9);
    await world.clock.advance(50_000);
    expect(counts()).toEqual({ spark: row.spark, batch: 6 - row.spark });
    expect(records().flatMap(({ victims }) => victims)).toHaveLength(row.spark);
  });

  test('gets room only on an agent that its constraints allow', async () => {
    guarantee('spark', '4');
    await arrive('Guarantee', 9, offersOnly('spark', 'HOSTNAME', 'node-2'));
    await world.clock.advance(30_000);
    expect(records().map(({ agent, phase }) => `${phase} ${agent}`)).toEqual(
      Array(2).fill('Completed node-2'),
    );
  });

  test.each(['Intended', 'Evicting'])(
    'gets its room if the operator is killed in phase %s',
    async (phase) => {
      guarantee('spark', '2');
      await arrive('Guarantee', 9);
      killsAfter = () => records()[0]?.phase === phase;
      await waitFor(world.clock, killsAfter, 20_000);
      await restart();
      await world.clock.advance(15_000);
      expect(outcomes()).toEqual(Array(2).fill('Completed ReclaimGuarantee 1'));
      expect(counts()).toEqual({ spark: 2, batch: 4 });
    },
  );

  test.each(['declines', 'ignores'])(
    'that %s the room loses it, and a new leader keeps the back-off',
    async (how) => {
      guarantee('spark', '4');
      framework.isSilent = how === 'ignores';
      await arrive('Guarantee', 0);
      await waitFor(world.clock, () => records()[0]?.phase === 'Abandoned', 90_000);
      framework.isSilent = false;
      await restart();
      await world.clock.advance(20_000);
      expect([outcomes(), counts().batch]).toEqual([['Abandoned ReclaimGuarantee 1'], 6]);
      framework.wanted = 2;
      framework.call({ type: 'REVIVE' });
      await world.clock.advance(14_000);
      expect([counts().spark, object().status?.reclaim?.backOffs]).toEqual([2, []]);
    },
  );

  test.each([
    { what: 'has declined ample capacity', more: {} },
    { what: 'is suppressed', more: { suppressed_roles: ['spark'] } },
  ])('that $what costs no task', async ({ more }) => {
    guarantee('spark', '4');
    await start('FairShare');
    await framework.subscribe(operator, more);
    stateSize();
    await world.clock.advance(2_000);
    await addJob(6);
    await world.clock.advance(30_000);
    expect([outcomes(), counts().batch]).toEqual([[], 6]);
  });

  test('backs off if the API server refuses its Pods', async () => {
    guarantee('spark', '4');
    world.admitPods((pod) => {
      if (pod.metadata.namespace === 'apps') return pod;
      throw new KubeApiError('quotaExceeded', 'exceeded quota');
    });
    await arrive('Guarantee', 2);
    await world.clock.advance(30_000);
    expect([outcomes(), counts().batch]).toEqual([['Abandoned ReclaimGuarantee 1'], 6]);
  });

  test('gets gathered room for its guarantee even without reclaim', async () => {
    await start('Never');
    await addJob(3, { name: 'long', cpus: '1200m', kind: ADHOC_JOBS, priority: 1 });
    await addJob(1, { name: 'large', cpus: '2' });
    await addJob(2, { name: 'small', cpus: '800m', kind: ADHOC_JOBS });
    await waitFor(world.clock, () => world.serviceStatus('large').gathering !== undefined, 60_000);
    guarantee('spark', '800m');
    Object.assign(framework, { wanted: 1, cpus: 0.8 });
    await framework.subscribe(operator);
    stateSize();
    await world.clock.advance(40_000);
    expect([outcomes(), counts()]).toEqual([[], { spark: 1, batch: 5 }]);
  });
});

describe('a framework beside an unused guarantee', () => {
  async function borrow(tier: string): Promise<void> {
    guarantee('batch', '1');
    await start('Guarantee');
    await framework.subscribe(operator, { suppressed_roles: ['spark'] });
    setTier(tier);
    await world.clock.advance(500);
    framework.wanted = 6;
    framework.call({ type: 'REVIVE' });
    await world.clock.advance(2_000);
  }
  const isAsked = () => framework.types().includes('INVERSE_OFFERS');

  test.each([false, true])(
    'borrows it, and gets 30 s of notice (operator killed: %s)',
    async (isKilled) => {
      await borrow('preemptible');
      await addJob(1);
      await waitFor(world.clock, isAsked, 10_000);
      const { startedAt = '', graceDeadline = '' } =
        world.serviceStatus('batch').preemptions?.[0] ?? {};
      const grace = podsOf('spark')[0]?.spec.terminationGracePeriodSeconds ?? 30;
      expect(Date.parse(graceDeadline) - Date.parse(startedAt)).toBe((30 + grace) * 1000);
      if (isKilled) await restart();
      await world.clock.advance(26_000);
      expect([isAsked(), counts()]).toEqual([true, { spark: 6, batch: 0 }]);
      await world.clock.advance(10_000);
      expect(counts()).toEqual({ spark: 5, batch: 1 });
      expect(framework.updates().at(-1)).toMatchObject({ reason: 'REASON_CONTAINER_PREEMPTED' });
      expect(framework.types()).toContain('RESCIND_INVERSE_OFFER');
    },
  );

  test.each([0, 1])('loses no other task if it stops task %d of the agent itself', async (at) => {
    await borrow('preemptible');
    await addJob(1);
    await waitFor(world.clock, isAsked, 10_000);
    const agent = world.serviceStatus('batch').preemptions?.[0]?.agent;
    const here = framework
      .updates()
      .filter((it) => it.agent_id?.value === agent && it.state === 'TASK_RUNNING');
    framework.call({ type: 'KILL', kill: { task_id: here[at]?.task_id } });
    await world.clock.advance(6_000);
    expect(counts()).toEqual({ spark: 5, batch: 1 });
    expect(world.serviceStatus('batch').preemptions).toMatchObject([{ phase: 'Completed' }]);
  });

  test('gets no offers in a role that does not allow its tier', async () => {
    world.role('spark', { tiers: ['production'] });
    await borrow('preemptible');
    expect(framework.types()).not.toContain('OFFERS');
  });

  test('is only asked to give up production tasks that occupy it', async () => {
    await start('Guarantee');
    framework.wanted = 6;
    await framework.subscribe(operator);
    await world.clock.advance(1_000);
    guarantee('batch', '1');
    await addJob(1);
    await world.clock.advance(45_000);
    const asked = framework.events.flatMap((event) =>
      event.type === 'INVERSE_OFFERS' ? event.inverse_offers.inverse_offers : [],
    );
    expect(asked).toMatchObject([
      { resources: [{ name: 'cpus', scalar: { value: 1 } }, { name: 'mem' }] },
    ]);
    expect(counts()).toEqual({ spark: 6, batch: 0 });
  });

  test('loses its offers of lent room when it becomes production', async () => {
    framework.isSilent = true;
    await borrow('preemptible');
    framework.isSilent = false;
    setTier('production');
    await world.clock.advance(2_000);
    expect(framework.types().filter((type) => type === 'RESCIND')).toHaveLength(3);
    expect(podsOf('spark').map(({ metadata }) => metadata.labels?.[LABEL.tier])).toEqual(
      Array(5).fill('production'),
    );
  });
});
