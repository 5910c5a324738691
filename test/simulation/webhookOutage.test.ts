import { expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import type { KubeApi, KubeObject } from '../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, API_VERSION, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { kubeError } from '../support/fakeApi/errors.ts';
import { GarbageCollector } from '../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { startOperatorIn } from '../support/testOperator.ts';

const STEP_MS = 1_000;
const HOUR_MS = 3_600_000;
const NAMESPACE = 'team';
const INSTANCES = 3;
/** CPU of each task. The node has room for all tasks plus one. */
const CPU_MILLIS = 500;

/**
 * A cluster whose webhook rejects every request while `isShut` is true. The cluster records the
 * requests made during that time.
 */
class GatedCluster {
  readonly clock = new FakeClock();
  readonly api = new FakeApiServer({ clock: this.clock, kinds: MEZZO_KINDS });
  readonly creates = new Map<string, number>();
  readonly dryRuns = new Map<string, number>();
  isShut = false;

  constructor() {
    void new GarbageCollector(this.api, this.clock, () => 1_000);
    pretendKubelet({ api: this.api, startMs: 500 });
    this.api.create(NODES, nodeOf('node-1', { cpu: '5', memory: '8Gi', pods: '110' }));
  }

  client(): KubeApi {
    const client = directClient(this.api, 'operator');
    const create = client.create.bind(client);
    client.create = (ref, object, options) => {
      if (ref.plural !== PODS.plural || !this.isShut) return create(ref, object, options);
      const [name, counts] = [slotOf(object), options?.dryRun ? this.dryRuns : this.creates];
      counts.set(name, (counts.get(name) ?? 0) + 1);
      return Promise.reject(kubeError('undecided', 'failed calling webhook "gate.example"'));
    };
    return client;
  }

  job(ref: typeof SERVICE_JOBS, name: string): void {
    const resources = { cpus: `${CPU_MILLIS}m`, mem: '64Mi' };
    const spec = { role: '*', instances: INSTANCES, template: { image: 'app:1', resources } };
    const metadata = { name, namespace: NAMESPACE };
    this.api.create(ref, { apiVersion: API_VERSION, kind: ref.kind, metadata, spec } as never);
  }

  running(): readonly Pod[] {
    const pods = [...(this.api.all(PODS) as Iterable<Pod>)];
    return pods.filter(
      ({ metadata, status }) =>
        status?.phase === 'Running' && metadata.deletionTimestamp === undefined,
    );
  }
}

const slotOf = ({ metadata: { labels } }: KubeObject): string =>
  `${labels?.[LABEL.job]}/${labels?.[LABEL.instance]}`;

test('while a webhook refuses Pods for an hour, jobs retry slowly and hold no capacity, and then all runs', async () => {
  const cluster = new GatedCluster();
  const { clock, api } = cluster;
  const operator = await startOperatorIn(api, clock, { kube: cluster.client() });
  cluster.job(SERVICE_JOBS, 'before');
  await clock.runUntil(() => cluster.running().length === INSTANCES, 60_000);
  const [dies, ...stay] = cluster.running();

  cluster.isShut = true;
  cluster.job(SERVICE_JOBS, 'service');
  cluster.job(ADHOC_JOBS, 'batch');
  api.delete(PODS, { name: dies?.metadata.name ?? '', namespace: NAMESPACE });
  let heldMs = 0;
  let longestHeldMs = 0;
  for (let atMs = 0; atMs < HOUR_MS; atMs += STEP_MS) {
    await clock.advance(STEP_MS);
    const { total, free } = operator.parts().controllers.allocation.totals();
    const allocated = (total['cpus'] ?? 0) - (free.untainted['cpus'] ?? 0);
    const isHeld = allocated > cluster.running().length * CPU_MILLIS;
    heldMs = isHeld ? heldMs + STEP_MS : 0;
    longestHeldMs = Math.max(longestHeldMs, heldMs);
  }
  const uids = new Set(cluster.running().map(({ metadata }) => metadata.uid));
  const lost = stay.filter(({ metadata }) => !uids.has(metadata.uid)).map(slotOf);

  cluster.isShut = false;
  const fromMs = clock.monotonicMs();
  await clock.runUntil(() => cluster.running().length === 3 * INSTANCES, 10 * 60_000);
  const afterMs = clock.monotonicMs() - fromMs;
  await Promise.all([operator.stop(), clock.advance(1_000)]);
  expect(Math.max(...cluster.creates.values())).toBeLessThanOrEqual(60);
  expect(Math.max(...cluster.dryRuns.values())).toBeLessThanOrEqual(60);
  expect(longestHeldMs).toBeLessThanOrEqual(60_000);
  expect(lost).toEqual([]);
  expect(afterMs).toBeLessThanOrEqual(75_000);
});
