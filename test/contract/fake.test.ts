import { createSeededRng } from '../../common/model/seededRng.ts';
import { NO_FAULTS } from '../support/fakeApi/conditions.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { FakeKubeClient } from '../support/fakeApi/fakeKubeClient.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { SimulatedNetwork } from '../support/fakeApi/network.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import type { ContractEnv } from './fixtures.ts';
import { kubeApiContract } from './kubeApi.contract.ts';

/** Advances the fake clock with real time, so that the suite does not have to advance it. */
function followRealTime(clock: FakeClock): () => Promise<void> {
  const stopping = new AbortController();
  const done = (async () => {
    let last = performance.now();
    while (!stopping.signal.aborted) {
      const now = performance.now();
      await clock.advance(now - last);
      last = now;
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  })();
  return async () => {
    stopping.abort();
    await done;
  };
}

function fakeEnv(
  connect: (api: FakeApiServer, clock: FakeClock) => ContractEnv['kube'],
): () => Promise<ContractEnv> {
  return async () => {
    const clock = new FakeClock();
    const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
    return {
      kube: connect(api, clock),
      namespace: 'contract',
      compact: async () => api.compact(),
      stop: followRealTime(clock),
    };
  };
}

kubeApiContract(
  'fake, direct',
  fakeEnv((api) => directClient(api)),
);

kubeApiContract(
  'fake, over the simulated network',
  fakeEnv((api, world) => {
    const network = new SimulatedNetwork({
      world,
      process: world.forProcess(),
      rng: createSeededRng('contract'),
      conditions: () => NO_FAULTS,
    });
    return new FakeKubeClient(api, 'contract', network);
  }),
);
