import { expect, test } from '@jest/globals';
import { type KubeApi, KubeApiError } from '../../common/ports/kubeApi.ts';
import { LEASES, PODS } from '../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { createTestOperator, WHOLE_CONFIG } from '../support/testOperator.ts';
import { plainWorld } from './exampleWorld.ts';

const [SECOND, MINUTE] = [1_000, 60_000];
const { namespace } = WHOLE_CONFIG;
/** The chart's `minReadySeconds`, less the time that a kubelet takes to believe a failed probe. */
const AVAILABLE_AFTER_MS = 25 * SECOND;

/** What a replica does once it has the Lease. */
type Fault = 'none' | 'crashes' | 'hangs';

/** An operator's Pod, whose kubelet probes the process and restarts it without delay. */
class Replica {
  operator: Operator | undefined;
  starts = 0;
  terms = 0;
  readySinceMs: number | undefined;
  /** True once the Deployment would have replaced another Pod. */
  wasAvailable = false;
  readonly #cluster: Cluster;
  readonly #name: string;
  readonly #fault: Fault;
  #kill = (): void => undefined;

  constructor(cluster: Cluster, name: string, fault: Fault) {
    [this.#cluster, this.#name, this.#fault] = [cluster, name, fault];
    const labels = { 'pod-template-hash': name.split('-')[0] ?? '' };
    const spec = { containers: [{ name: 'operator', image: 'mezzo' }] };
    const pod = { metadata: { namespace, name, labels }, spec };
    cluster.world.api.create(PODS, pod);
    this.restart();
  }

  remove(): void {
    this.#kill();
    this.operator = undefined;
  }

  restart(): void {
    const { api, clock: worldClock } = this.#cluster.world;
    this.remove();
    this.#setReady(false);
    this.starts += 1;
    const [identity, clock] = [`${this.#name}_${this.starts}`, worldClock.forProcess()];
    const client = directClient(api, identity);
    const list: KubeApi['list'] = (kind, options, signal) =>
      this.#fault === 'hangs' && operator.isLeader()
        ? new Promise((_, reject) =>
            signal?.addEventListener('abort', () =>
              reject(new KubeApiError('unavailable', 'aborted')),
            ),
          )
        : client.list(kind, options, signal);
    const kube = new Proxy(client, {
      get: (target, key: keyof KubeApi) => (key === 'list' ? list : target[key].bind(target)),
    });
    const operator = createTestOperator({ kube, clock, recounts: false, config: { identity } });
    [this.operator, this.#kill] = [operator, () => clock.kill()];
    void operator.start();
    void operator.exited.then(() => operator.stop()).then(() => this.restart());
    let hasLed = false;
    const probe = (): void => {
      if (operator.isLeader() && !hasLed) this.terms += 1;
      hasLed ||= operator.isLeader();
      if (this.#fault === 'crashes' && hasLed) worldClock.setTimer(0, () => this.restart());
      else clock.setTimer(SECOND, probe);
      this.#setReady(operator.readiness().length === 0);
    };
    clock.setTimer(SECOND, probe);
  }

  #setReady(isReady: boolean): void {
    const { world } = this.#cluster;
    const nowMs = world.clock.nowMs();
    if (isReady && nowMs - (this.readySinceMs ?? nowMs) >= AVAILABLE_AFTER_MS)
      this.wasAvailable = true;
    if (isReady === (this.readySinceMs !== undefined)) return;
    this.readySinceMs = isReady ? nowMs : undefined;
    const lastTransitionTime = new Date(nowMs).toISOString();
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime }];
    world.setStatus(PODS, { namespace, name: this.#name }, { phase: 'Running', conditions });
  }
}

class Cluster {
  readonly world = plainWorld([8]);
  readonly replicas: Replica[] = [];
  mostLeaders = 0;

  constructor() {
    this.world.role('shop');
    this.world.clock.afterEachStep(() => {
      this.mostLeaders = Math.max(this.mostLeaders, this.leaders().length);
    });
  }

  leaders = () => this.replicas.filter(({ operator }) => operator?.isLeader());

  /** The name of a Pod begins with its revision. */
  async add(name: string, fault: Fault = 'none', forMs = MINUTE): Promise<Replica> {
    const replica = new Replica(this, name, fault);
    this.replicas.push(replica);
    await this.world.clock.advance(forMs);
    return replica;
  }

  async expectScheduledBy(leader: Replica): Promise<void> {
    const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
    this.world.make(SERVICE_JOBS, 'shop/web', { role: 'shop', template });
    await this.world.clock.advance(5 * SECOND);
    const tasks = this.world.pods.filter(({ metadata }) => metadata.namespace === 'shop');
    expect(tasks).toHaveLength(1);
    expect(this.replicas.map(({ operator }) => operator?.isLeader() === true)).toEqual(
      this.replicas.map((replica) => replica === leader),
    );
    expect(this.mostLeaders).toBe(1);
  }
}

test('the replicas of a new installation become available, and nobody restarts', async () => {
  const cluster = new Cluster();
  const [first, second] = [await cluster.add('a-1', 'none', SECOND), await cluster.add('a-2')];
  for (const replica of [first, second])
    expect(replica).toMatchObject({ wasAvailable: true, starts: 1 });
  await cluster.expectScheduledBy(first);
});

test('the first replica of a new revision leads before it is available, and the second need not', async () => {
  const cluster = new Cluster();
  const old = await cluster.add('a-1');
  const first = await cluster.add('b-1', 'none', 0);
  await cluster.world.clock.runUntil(() => first.wasAvailable, MINUTE);
  expect(first.operator?.hub()).toBeDefined();
  const second = await cluster.add('b-2');
  expect([old.starts, old.terms, second.terms, second.wasAvailable]).toEqual([2, 1, 0, true]);
  await cluster.expectScheduledBy(first);
});

test('the old leader still leads when it begins to stop, so it can save its state', async () => {
  const cluster = new Cluster();
  const { operator } = await cluster.add('a-1');
  let leads = false;
  void operator?.exited.then(() => (leads = operator.isLeader()));
  await cluster.add('b-1');
  expect(leads).toBe(true);
});

test('a leader that knows no trial has lost its term before the new revision leads', async () => {
  const cluster = new Cluster();
  const { api, clock } = cluster.world;
  const key = { namespace, name: WHOLE_CONFIG.leaseName };
  const lease = { metadata: key, spec: { holderIdentity: 'old', leaseDurationSeconds: 15 } };
  let [held, renewedMs] = [api.create(LEASES, lease), 0];
  const fresh = await cluster.add('b-1', 'none', 0);
  while (api.get(LEASES, key).metadata.resourceVersion === held.metadata.resourceVersion) {
    renewedMs = clock.nowMs();
    const spec = { renewTime: new Date(renewedMs).toISOString().replace('Z', '000Z') };
    held = api.patch(LEASES, key, 'merge', { spec });
    await clock.advance(2 * SECOND);
    expect(clock.monotonicMs()).toBeLessThan(MINUTE);
  }
  await clock.runUntil(() => fresh.operator?.isLeader() === true, MINUTE);
  expect(clock.nowMs() - renewedMs).toBeGreaterThanOrEqual(15 * SECOND);
  expect(clock.nowMs() - renewedMs).toBeLessThan(21 * SECOND);
});

test.each(['crashes', 'hangs'] as const)(
  'a revision that %s as the leader has one term, and is never available',
  async (fault) => {
    const cluster = new Cluster();
    const old = await cluster.add('a-1');
    const faulty = await cluster.add('b-1', fault, 6 * MINUTE);
    expect(faulty).toMatchObject({ terms: 1, wasAvailable: false });
    expect(faulty.operator?.readiness()).toEqual([expect.stringContaining('has not led yet')]);
    // Nor does it win the Lease when the working operator crashes.
    old.restart();
    await cluster.world.clock.advance(MINUTE);
    expect(faulty.terms).toBe(1);
    await cluster.expectScheduledBy(old);
  },
);

test('a new Pod of a revision that has failed gets a trial of its own', async () => {
  const cluster = new Cluster();
  await cluster.add('a-1');
  (await cluster.add('b-1', 'crashes')).remove();
  const next = await cluster.add('b-2');
  expect(next.wasAvailable).toBe(true);
  await cluster.expectScheduledBy(next);
});

test('an only replica that has crashed in its trial leads again', async () => {
  const cluster = new Cluster();
  const only = await cluster.add('a-1', 'none', 5 * SECOND);
  only.restart();
  await cluster.world.clock.advance(MINUTE);
  await cluster.expectScheduledBy(only);
});

test('a rollback to a revision that has led takes the Lease from nobody', async () => {
  const cluster = new Cluster();
  const old = await cluster.add('a-1');
  const newer = await cluster.add('b-1');
  old.remove();
  expect(await cluster.add('a-2')).toMatchObject({ terms: 0, wasAvailable: true });
  await cluster.expectScheduledBy(newer);
});
