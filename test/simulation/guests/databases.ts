import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Rng } from '../../../common/ports/rng.ts';
import { NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { QUOTAS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import type { Shortfall } from '../convergence.ts';
import { podKey, requestsOf } from '../podFacts.ts';
import { Deployment, StatefulSet } from './controllers.ts';
import { isRunning } from './guestFacts.ts';
import { type GuestPlan, guestTemplate } from './guestPlan.ts';
import { resize } from './resize.ts';

const NAME = 'stores';

/**
 * Simulates a team whose protected database shares a tight limit with an app. The database grows,
 * restarts, scales and is evicted, and work of a higher priority wants its room. Returns a function
 * that lists the Pods of the database that are due to start.
 */
export function runDatabases(
  api: FakeApiServer,
  rng: Rng,
  activeMs: number,
): () => readonly Shortfall[] {
  const metadata = { name: NAME };
  const labels = { 'mezzo.dev/admit': 'true', 'mezzo.dev/protect-stateful': 'true' };
  const limitMillis = 200 + 50 * rng.int(3);
  const limits = { cpus: `${limitMillis}m` };
  api.create(NAMESPACES, {
    metadata: { ...metadata, labels, annotations: { 'mezzo.dev/role': NAME } },
  });
  api.create(ROLES, { metadata, spec: { path: NAME } } as KubeObject);
  api.create(QUOTAS, { metadata, spec: { role: NAME, limits } } as KubeObject);
  const optionsFor = (name: string, replicas: number, plan?: GuestPlan) => ({
    api,
    name,
    namespace: NAME,
    replicas,
    template: guestTemplate(name, { cpus: 0.05, ...plan }),
  });
  const store = new StatefulSet(optionsFor('store', 2));
  void new Deployment(optionsFor('front', 3));
  const urgent = optionsFor('urgent', 1 + rng.int(5), { tier: 'production', priority: 5 });
  api.clock.setTimer(rng.int(activeMs), () => void new Deployment(urgent));
  for (let atMs = 10_000; atMs < activeMs; atMs += rng.int(20_000))
    api.clock.setTimer(atMs, () => {
      const [pod, choice] = [store.running[rng.int(store.running.length || 1)], rng.int(5)];
      if (choice === 0 || pod === undefined) store.scale(1 + rng.int(3));
      else if (choice === 1) store.rollOut();
      else if (choice === 2) store.deletePod(pod);
      else resize(api, pod, '100m');
    });
  api.clock.setTimer(activeMs - 1, () => store.running[0] && store.evictPod(store.running[0]));
  return () => overdue(api, store, limitMillis);
}

/** A Pod of the database may wait only if the production Pods of its role leave too little of the limit. */
function overdue(
  api: FakeApiServer,
  store: StatefulSet,
  limitMillis: number,
): readonly Shortfall[] {
  const usedMillis = (api.list(PODS, { namespace: NAME }).items as Pod[])
    .filter((pod) => isRunning(pod) && pod.metadata.labels?.['app'] !== 'front')
    .reduce((sum, pod) => sum + requestsOf(pod).cpuMillis, 0);
  return store.pods
    .filter((pod) => !isRunning(pod) && usedMillis + requestsOf(pod).cpuMillis <= limitMillis)
    .map((pod) => ({
      oracle: 'convergence',
      message: `${podKey(pod)} does not run, although production uses ${usedMillis}m of ${limitMillis}m`,
    }));
}
