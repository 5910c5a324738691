import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { LEASES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import { Cache } from '../../../operator/src/runtime/cache.ts';
import type { Lease, LeaseSpec } from '../../../operator/src/runtime/lease.ts';
import { Reflector } from '../../../operator/src/runtime/reflector.ts';
import { type ChartCluster, NAMESPACE, RELEASE } from '../../e2e/chart/cluster.ts';
import { clientFor, clock, MemoryLog } from '../../integration/kube/harness.ts';
import { inNamespace, type PodFilter, type Snapshot } from '../guests/podHistory.ts';
import type { Period } from './judgeLeaders.ts';
import { during } from './judgePods.ts';

export const OPERATOR = `${RELEASE}-operator`;
const WAIT_MS = 90_000;

export const isOperator: PodFilter = (pod) =>
  inNamespace(NAMESPACE)(pod) &&
  pod.metadata.labels?.['app.kubernetes.io/component'] === 'operator';

/** A cluster with the chart, and the record of its Pods and of the operators' Lease. */
export class Stage {
  readonly cluster: ChartCluster;
  readonly api: KubeApi;
  /** Every version of the Lease, oldest first. */
  readonly leases: LeaseSpec[] = [];
  readonly #history: readonly Snapshot[];
  readonly #reflector: Reflector<Lease>;

  /** `history` must grow while the drill runs. */
  constructor(cluster: ChartCluster, history: readonly Snapshot[]) {
    this.cluster = cluster;
    this.api = clientFor(cluster);
    this.#history = history;
    const log = new MemoryLog();
    const cache = new Cache<Lease>({ log });
    cache.subscribe(({ object }) => this.leases.push(object.spec ?? {}));
    const lease = { ref: LEASES, namespace: NAMESPACE, fieldSelector: `metadata.name=${OPERATOR}` };
    const rng = createSeededRng('drill');
    this.#reflector = new Reflector({ ...lease, api: this.api, cache, clock, rng, log });
    this.#reflector.start();
  }

  get pods(): readonly Pod[] {
    return this.#history.at(-1)?.pods ?? [];
  }

  /** The record of the Pods, on the clock of the Lease and the journal. */
  history(period: Period): readonly Snapshot[] {
    const offsetMs = Date.now() - performance.now();
    return during(
      this.#history.map(({ atMs, pods }) => ({ atMs: atMs + offsetMs, pods })),
      period,
    );
  }

  /** Errors: rejects if the state is not reached in time. */
  async until(state: string, isReached: () => boolean | Promise<boolean>): Promise<void> {
    const check = async () => ((await isReached()) ? true : undefined);
    await waitFor(state, check, { timeoutMs: WAIT_MS, pollMs: 500 });
  }

  async stop(): Promise<void> {
    await this.#reflector.stop();
  }
}
