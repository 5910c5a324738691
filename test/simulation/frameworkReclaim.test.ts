import { beforeEach, describe, expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import type { Sharing } from '../../common/model/sharing.ts';
import {
  type KubeApi,
  KubeApiError,
  type KubeObject,
  type ResourceRef,
} from '../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  API_VERSION,
  FRAMEWORKS,
  type FrameworkObject,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { BUILT_IN_KINDS } from '../support/fakeApi/kinds.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { startOperatorIn } from '../support/testOperator.ts';
import { waitFor } from '../support/waitFor.ts';

/** A framework in role `spark` and jobs in role `batch` share three nodes of two CPUs. */

let clock: FakeClock;
let api: FakeApiServer;
let framework: PretendFramework;
let operator: Operator;
/** The operator's requests get no further once this is true. */
let killsAfter: (call?: keyof KubeApi) => boolean;
let restart: () => Promise<void>;

function make(ref: ResourceRef, name: string, spec: object): void {
  const metadata = { name, ...(ref.namespaced && { namespace: 'apps' }) };
  api.create(ref, { apiVersion: API_VERSION, kind: ref.kind, metadata, spec } as KubeObject);
}

beforeEach(() => {
  clock = new FakeClock();
  api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  framework = new PretendFramework(clock, 'spark');
  // Victims end one by one, so that their room comes in pieces.
  let stops = 0;
  pretendKubelet({ api, startMs: 200, stopMsOf: () => 500 + (stops++ % 2) * 2_000 });
  for (const path of ['batch', 'spark', 'idle']) make(ROLES, path, { path });
  for (const name of ['node-1', 'node-2', 'node-3'])
    api.create(NODES, nodeOf(name, { cpu: '2', memory: '8Gi', pods: '110' }));
});

async function start(reclaim: Sharing['reclaim'], identity = 'first'): Promise<void> {
  let isDead = false;
  killsAfter = () => false;
  const kube = new Proxy(directClient(api, identity), {
    get: (target, name: keyof KubeApi) => {
      isDead ||= killsAfter(name);
      return isDead ? () => new Promise(() => undefined) : target[name].bind(target);
    },
  });
  const sharing = { reclaim, afterMs: 5_000, minRunMs: 0 };
  operator = await startOperatorIn(api, clock, { kube, config: { identity, sharing } });
  restart = async () => {
    isDead = true;
    void operator.stop();
    await start(reclaim, 'second');
    await clock.advance(2_000);
    await framework.subscribe(operator);
  };
}

const guarantee = (role: string, cpus: string) =>
  make(QUOTAS, role, { role, guarantees: { cpus } });

async function addJob(instances: number, { name = 'batch', cpus = '1', kind = SERVICE_JOBS } = {}) {
  const template = { image: 'shop:1', resources: { cpus, mem: '64Mi' } };
  make(kind, name, { role: 'batch', instances, template });
  await clock.advance(2_000);
}

const podsOf = (role: string) =>
  ([...api.all(PODS)] as Pod[]).filter(
    ({ metadata }) => metadata.labels?.[LABEL.role] === role && !metadata.deletionTimestamp,
  );
const counts = () => ({ spark: podsOf('spark').length, batch: podsOf('batch').length });
const object = () => [...api.all(FRAMEWORKS)][0] as FrameworkObject;
const records = () => object().status?.reclaim?.preemptions ?? [];
const outcomes = () => records().map((it) => `${it.phase} ${it.rule} ${it.victims.length}`);
const jobStatus = (name = 'batch') =>
  (api.get(SERVICE_JOBS, { name, namespace: 'apps' }) as ServiceJobObject).status;
const setTier = (tier: string) =>
  api.patch(FRAMEWORKS, object().metadata, 'merge', { spec: { tier } });

describe('a framework on a full cluster', () => {
  async function arrive(reclaim: Sharing['reclaim'], wanted: number, more = {}): Promise<void> {
    await start(reclaim);
    await addJob(6);
    framework.wanted = wanted;
    await framework.subscribe(operator, more);
  }

  test('gets its guarantee after the wait, one agent at a time, though it declines scraps', async () => {
    guarantee('spark', '3');
    await arrive('Guarantee', 9);
    await clock.advance(4_000);
    expect(counts()).toEqual({ spark: 0, batch: 6 });
    await clock.advance(40_000);
    expect(outcomes()).toEqual(['Completed ReclaimGuarantee 2', 'Completed ReclaimGuarantee 1']);
    expect(counts()).toEqual({ spark: 3, batch: 3 });
  });

  test('is not offered held room if its quota went while the evictions were tried out', async () => {
    guarantee('spark', '1');
    await arrive('Guarantee', 1);
    const spec = { guarantees: { cpus: '0' }, limits: { cpus: '0' } };
    killsAfter = (call) => {
      if (call === 'evict') api.patch(QUOTAS, { name: 'spark' }, 'merge', { spec });
      return false;
    };
    await clock.advance(15_000);
    expect([records().length, counts().spark]).toEqual([1, 0]);
  });

  test('gets no room for a rest of its share that is smaller than its tasks', async () => {
    api.patch(ROLES, { name: 'batch' }, 'merge', { spec: { weight: 3 } });
    await start('FairShare');
    await addJob(5);
    framework.wanted = 9;
    await framework.subscribe(operator, {});
    await clock.advance(50_000);
    expect(counts()).toEqual({ spark: 1, batch: 5 });
  });

  test('gets no room for a share below one task, also after its last task has gone', async () => {
    api.patch(ROLES, { name: 'batch' }, 'merge', { spec: { weight: 3 } });
    await start('FairShare');
    await addJob(5);
    framework.wanted = 9;
    await framework.subscribe(operator, {});
    await clock.advance(20_000);
    framework.wanted = 0;
    api.patch(ROLES, { name: 'batch' }, 'merge', { spec: { weight: 11 } });
    await addJob(1, { name: 'more' });
    for (const { metadata } of podsOf('spark')) api.delete(PODS, metadata);
    await clock.advance(10_000);
    expect(counts()).toEqual({ spark: 0, batch: 6 });
    framework.wanted = 9;
    framework.call({ type: 'REVIVE' });
    await clock.advance(50_000);
    expect(outcomes()).toEqual([]);
  });

  test.each([
    { what: 'its fair share and no more', reclaim: 'FairShare', spark: 3 },
    { what: 'nothing without a guarantee', reclaim: 'Guarantee', spark: 0 },
    { what: 'no lent guarantee for production', reclaim: 'FairShare', lent: '4', spark: 2 },
  ] as const)('gets $what', async (row) => {
    if ('lent' in row) guarantee('idle', row.lent);
    await arrive(row.reclaim, 9);
    await clock.advance(50_000);
    expect(counts()).toEqual({ spark: row.spark, batch: 6 - row.spark });
    expect(records().flatMap(({ victims }) => victims)).toHaveLength(row.spark);
  });

  test('gets room only on an agent that its constraints allow', async () => {
    guarantee('spark', '4');
    const rule = {
      selector: { pseudoattribute_type: 'HOSTNAME' },
      predicate: { text_equals: { value: 'node-2' } },
    };
    const role_constraints = { spark: { groups: [{ attribute_constraints: [rule] }] } };
    await arrive('Guarantee', 9, { offer_constraints: { role_constraints } });
    await clock.advance(30_000);
    expect(records().map(({ agent, phase }) => `${phase} ${agent}`)).toEqual(['Completed node-2']);
  });

  test.each(['Intended', 'Evicting'])(
    'gets its room if the operator is killed in phase %s',
    async (phase) => {
      guarantee('spark', '2');
      await arrive('Guarantee', 9);
      killsAfter = () => records()[0]?.phase === phase;
      await waitFor(clock, killsAfter, 20_000);
      await restart();
      await clock.advance(15_000);
      expect(outcomes()).toEqual(['Completed ReclaimGuarantee 2']);
      expect(counts()).toEqual({ spark: 2, batch: 4 });
    },
  );

  test.each(['declines', 'ignores'])(
    'that %s the room loses it, and a new leader keeps the back-off',
    async (how) => {
      guarantee('spark', '4');
      framework.isSilent = how === 'ignores';
      await arrive('Guarantee', 0);
      await waitFor(clock, () => records()[0]?.phase === 'Abandoned', 90_000);
      framework.isSilent = false;
      await restart();
      await clock.advance(20_000);
      expect([outcomes(), counts().batch]).toEqual([['Abandoned ReclaimGuarantee 2'], 6]);
      framework.wanted = 2;
      framework.call({ type: 'REVIVE' });
      await clock.advance(14_000);
      expect([counts().spark, object().status?.reclaim?.backOffs]).toEqual([2, []]);
    },
  );

  test.each([
    { what: 'has declined ample room', more: {} },
    { what: 'is suppressed', more: { suppressed_roles: ['spark'] } },
  ])('that $what costs no task', async ({ more }) => {
    guarantee('spark', '4');
    await start('FairShare');
    await framework.subscribe(operator, more);
    await clock.advance(1_000);
    await addJob(6);
    await clock.advance(30_000);
    expect([outcomes(), counts().batch]).toEqual([[], 6]);
  });

  test('backs off if the API server refuses its Pods', async () => {
    guarantee('spark', '4');
    const ofPods = BUILT_IN_KINDS.find(
      ({ ref }) => ref === PODS,
    ) as (typeof BUILT_IN_KINDS)[number];
    api.register({
      ...ofPods,
      onCreate(pod) {
        if (pod.metadata.namespace !== 'apps')
          throw new KubeApiError('quotaExceeded', 'exceeded quota');
        return ofPods.onCreate?.(pod) ?? pod;
      },
    });
    await arrive('Guarantee', 2);
    await clock.advance(30_000);
    expect([outcomes(), counts().batch]).toEqual([['Abandoned ReclaimGuarantee 2'], 6]);
  });

  test('gets gathered room for its guarantee even without reclaim', async () => {
    await start('Never');
    await addJob(3, { name: 'long', cpus: '1200m', kind: ADHOC_JOBS });
    await addJob(1, { name: 'large', cpus: '2' });
    await addJob(2, { name: 'small', cpus: '800m', kind: ADHOC_JOBS });
    await waitFor(clock, () => jobStatus('large')?.gathering !== undefined, 60_000);
    guarantee('spark', '800m');
    Object.assign(framework, { wanted: 1, cpus: 0.8 });
    await framework.subscribe(operator);
    await clock.advance(40_000);
    expect([outcomes(), counts()]).toEqual([['Completed NoVictims 0'], { spark: 1, batch: 5 }]);
  });
});

describe('a framework beside an unused guarantee', () => {
  async function borrow(tier: string): Promise<void> {
    guarantee('batch', '1');
    await start('Guarantee');
    await framework.subscribe(operator, { suppressed_roles: ['spark'] });
    setTier(tier);
    await clock.advance(500);
    framework.wanted = 6;
    framework.call({ type: 'REVIVE' });
    await clock.advance(2_000);
  }
  const isAsked = () => framework.types().includes('INVERSE_OFFERS');

  test.each([false, true])(
    'borrows it, and gets 30 s of notice (operator killed: %s)',
    async (isKilled) => {
      await borrow('preemptible');
      await addJob(1);
      await waitFor(clock, isAsked, 10_000);
      const { startedAt = '', graceDeadline = '' } = jobStatus()?.preemptions?.[0] ?? {};
      const grace = podsOf('spark')[0]?.spec.terminationGracePeriodSeconds ?? 30;
      expect(Date.parse(graceDeadline) - Date.parse(startedAt)).toBe((30 + grace) * 1000);
      if (isKilled) await restart();
      await clock.advance(26_000);
      expect([isAsked(), counts()]).toEqual([true, { spark: 6, batch: 0 }]);
      await clock.advance(10_000);
      expect(counts()).toEqual({ spark: 5, batch: 1 });
      expect(framework.updates().at(-1)).toMatchObject({ reason: 'REASON_CONTAINER_PREEMPTED' });
      expect(framework.types()).toContain('RESCIND_INVERSE_OFFER');
    },
  );

  test.each([0, 1])('loses no other task if it stops task %d of the agent itself', async (at) => {
    await borrow('preemptible');
    await addJob(1);
    await waitFor(clock, isAsked, 10_000);
    const agent = jobStatus()?.preemptions?.[0]?.agent;
    const here = framework
      .updates()
      .filter((it) => it.agent_id?.value === agent && it.state === 'TASK_RUNNING');
    framework.call({ type: 'KILL', kill: { task_id: here[at]?.task_id } });
    await clock.advance(6_000);
    expect(counts()).toEqual({ spark: 5, batch: 1 });
    expect(jobStatus()?.preemptions).toMatchObject([{ phase: 'Completed' }]);
  });

  test('gets no offers in a role that does not allow its tier', async () => {
    api.patch(ROLES, { name: 'spark' }, 'merge', { spec: { tiers: ['production'] } });
    await borrow('preemptible');
    expect(framework.types()).not.toContain('OFFERS');
  });

  test('is only asked to give up production tasks that occupy it', async () => {
    await start('Guarantee');
    framework.wanted = 6;
    await framework.subscribe(operator);
    await clock.advance(1_000);
    guarantee('batch', '1');
    await addJob(1);
    await clock.advance(45_000);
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
    await clock.advance(2_000);
    expect(framework.types().filter((type) => type === 'RESCIND')).toHaveLength(3);
    expect(podsOf('spark').map(({ metadata }) => metadata.labels?.[LABEL.tier])).toEqual(
      Array(5).fill('production'),
    );
  });
});
