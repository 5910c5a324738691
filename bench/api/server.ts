import { NODES } from '../../common/schema/kubeKinds.ts';
import { disablePretenuring } from '../../common/system/disablePretenuring.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { createSystemIds } from '../../common/system/systemIds.ts';
import { createSystemRng } from '../../common/system/systemRng.ts';
import { directClient } from '../../test/support/fakeApi/directTransport.ts';
import { MEZZO_KINDS } from '../../test/support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { nodeOf } from '../../test/support/operatorWorld.ts';
import { createTestOperator } from '../../test/support/testOperator.ts';
import { serveOperator } from '../../test/support/wholeOperator.ts';
import { PodStore } from './podStore.ts';
import { runPods } from './runPods.ts';

// Runs the whole operator, with a real listener, against an in-memory API server. The simulated
// nodes run and finish Pods immediately. This is a separate process, so its resource usage covers
// only the operator and the small overhead of that API server.

export interface ServerStats {
  readonly rssMb: number;
  /** User and system time so far. */
  readonly cpuMs: number;
  /** Number of Pod creates, patches, deletes and status updates so far. */
  readonly podWrites: number;
}

export type FromServer =
  | { readonly kind: 'listening'; readonly port: number }
  | { readonly kind: 'stats'; readonly stats: ServerStats };

const FORGET_MS = 500;

async function main(agents: number): Promise<void> {
  disablePretenuring();
  const clock = createSystemClock();
  const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  const allocatable = { cpu: '16', memory: '64Gi', pods: '250' };
  for (let index = 0; index < agents; index += 1)
    api.create(NODES, nodeOf(`node-${index}`, allocatable));
  const pods = new PodStore(directClient(api, 'operator'));
  runPods(pods);
  setInterval(() => api.compact(), FORGET_MS).unref();
  const operator = createTestOperator({
    kube: pods,
    clock,
    rng: createSystemRng(),
    ids: createSystemIds(),
  });
  await operator.start();
  while (operator.hub() === undefined) await new Promise((resolve) => setTimeout(resolve, 20));
  await agentsReady(api);
  // All frameworks share one principal here, so lift the rate limit. If each framework had its own
  // principal, none would come near the limit.
  const limits = { callsPerSecond: 1e9, burst: 1e9 };
  const server = await serveOperator(operator, clock, { anonymousPrincipal: 'bench', limits });
  process.send?.({ kind: 'listening', port: server.port } satisfies FromServer);
  process.on('message', () => {
    const { user, system } = process.cpuUsage();
    const stats = {
      rssMb: process.memoryUsage.rss() / 2 ** 20,
      cpuMs: (user + system) / 1_000,
      podWrites: pods.writes,
    };
    process.send?.({ kind: 'stats', stats } satisfies FromServer);
  });
  process.on('disconnect', () => process.exit());
}

const QUIET_PERIOD_MS = 1_000;
const MAX_SETTLING_MS = 300_000;

/**
 * Waits until the operator has created and populated all Agent objects. Lease renewals do not count
 * as activity.
 */
async function agentsReady(api: FakeApiServer): Promise<void> {
  let lastChangeMs = performance.now();
  api.onCommit(({ ref }) => {
    if (ref.plural !== 'leases') lastChangeMs = performance.now();
  });
  const deadlineMs = lastChangeMs + MAX_SETTLING_MS;
  while (performance.now() - lastChangeMs < QUIET_PERIOD_MS && performance.now() < deadlineMs)
    await new Promise((resolve) => setTimeout(resolve, 100));
}

await main(Number(process.argv[2]));
