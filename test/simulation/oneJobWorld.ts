import { createSeededRng } from '../../common/model/seededRng.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { FakeClock, type ProcessClock } from '../support/fakeClock.ts';
import { nodeOf, OperatorWorld } from '../support/operatorWorld.ts';
import { waitFor } from '../support/waitFor.ts';
import { SeededKubelets } from './kubelet.ts';
import { isTerminal } from './podFacts.ts';
import { startRealOperator } from './realOperator.ts';

export const SHOP = { name: 'shop', namespace: 'apps' };

/**
 * A world with one node, a single-instance job and replaceable operators, for scripting an exact
 * sequence of events.
 */
export class OneJobWorld {
  readonly clock = new FakeClock();
  readonly all = new OperatorWorld(this.clock);

  constructor() {
    const kubelets = new SeededKubelets(this.all.api, createSeededRng('kubelets'));
    kubelets.addNode(nodeOf('node-1', { cpu: '4', memory: '8Gi', pods: '110' }));
    this.all.make(ROLES, 'eng', { path: 'eng' });
    const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
    this.all.make(SERVICE_JOBS, SHOP.name, { role: 'eng', instances: 1, template });
  }

  operator(identity: string, kube: KubeApi = directClient(this.all.api)): ProcessClock {
    return startRealOperator(this.clock, { identity, kube });
  }

  get pods(): readonly Pod[] {
    return [...(this.all.api.all(PODS) as Iterable<Pod>)];
  }

  get live(): readonly string[] {
    return this.pods.filter((pod) => !isTerminal(pod)).map(({ metadata }) => metadata.name);
  }

  async until(what: string, holds: () => boolean): Promise<void> {
    await waitFor(this.clock, holds, 60_000, () => what);
  }
}
