import { createSeededRng } from '../../common/model/seededRng.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import type { ProcessClock } from '../support/fakeClock.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { waitFor } from '../support/waitFor.ts';
import { ExampleWorld } from './exampleWorld.ts';
import { SeededKubelets } from './kubelet.ts';
import { startRealOperator } from './realOperator.ts';

export const SHOP = { name: 'shop', namespace: 'apps' };

/**
 * A world with one node, a single-instance job and replaceable operators, for scripting an exact
 * sequence of events.
 */
export class OneJobWorld extends ExampleWorld {
  constructor() {
    super();
    const kubelets = new SeededKubelets(this.api, createSeededRng('kubelets'));
    kubelets.addNode(nodeOf('node-1', { cpu: '4', memory: '8Gi', pods: '110' }));
    this.role('eng');
    const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
    this.make(SERVICE_JOBS, SHOP.name, { role: 'eng', instances: 1, template });
  }

  operator(identity: string, kube: KubeApi = directClient(this.api)): ProcessClock {
    return startRealOperator(this.clock, { identity, kube });
  }

  async until(what: string, holds: () => boolean): Promise<void> {
    await waitFor(this.clock, holds, 60_000, () => what);
  }
}
