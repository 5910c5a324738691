import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Rng } from '../../../common/ports/rng.ts';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import { QUOTAS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { Deployment, StatefulSet } from './controllers.ts';
import { type GuestPlan, guestTemplate } from './guestPlan.ts';
import { resize } from './resize.ts';

const NAME = 'stores';

/**
 * Simulates a team whose protected database shares a tight limit with an app. The database grows,
 * restarts and scales, and work of a higher priority wants its room.
 */
export function runDatabases(api: FakeApiServer, rng: Rng, activeMs: number): void {
  const metadata = { name: NAME };
  const labels = { 'mezzo.dev/admit': 'true', 'mezzo.dev/protect-stateful': 'true' };
  const limits = { cpus: `${200 + 50 * rng.int(3)}m` };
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
}
