import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import { AGENTS } from '../../../common/schema/mezzoKinds.ts';
import { FakeApiServer, tolerant } from '../../support/fakeApiServer.ts';
import { isReady } from '../model/facts/facts.ts';

const LENT = 'mezzo.dev/revocable-cpu';
const REPORT_EVERY_MS = 30_000;

/** All other nodes have an actuator that can limit any borrower. */
export interface Actuators {
  readonly except: readonly string[];
}

/** The node agents' reports of idle CPU, and the kubelets that make the lent CPU allocatable. */
export class NodeAgents {
  readonly #api: FakeApiServer;
  #millis: number | undefined;
  #actuators: Actuators | undefined;
  #reportedMs: number | undefined;

  constructor(api: FakeApiServer) {
    this.#api = api;
  }

  /** Reports this amount from now on. Without one, the reports end. */
  lend(cpuMillis: number | undefined, actuators = this.#actuators): void {
    this.#millis = cpuMillis;
    this.#actuators = actuators;
    if (cpuMillis === undefined) return;
    this.#reportedMs = this.#api.clock.nowMs();
    const observedAt = new Date(this.#reportedMs).toISOString();
    const revocable = { cpuMillis, memoryBytes: 0, observedAt };
    for (const { name } of this.#readyNodes.map(({ metadata }) => metadata)) {
      const actuator = actuators && { limitsBorrowers: !actuators.except.includes(name) };
      this.#patch(AGENTS, name, { revocable: { ...revocable, ...actuator } });
    }
  }

  tick(): void {
    if (this.#reportedMs === undefined) return;
    if (this.#api.clock.nowMs() - this.#reportedMs > REPORT_EVERY_MS) this.lend(this.#millis);
    for (const { metadata, status } of this.#readyNodes)
      if (status?.capacity?.[LENT] !== status?.allocatable?.[LENT])
        this.#patch(NODES, metadata.name, {
          allocatable: { [LENT]: status?.capacity?.[LENT] ?? null },
        });
  }

  get #readyNodes(): readonly Node[] {
    return ([...this.#api.all(NODES)] as Node[]).filter(isReady);
  }

  #patch(ref: ResourceRef, name: string, status: object): void {
    const options = {
      subresource: 'status',
      by: ref === NODES ? 'kubelet' : 'node-agent',
    } as const;
    tolerant(() => this.#api.patch(ref, { name }, 'merge', { status }, options));
  }
}
