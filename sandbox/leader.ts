import type { RequestListener, ServerResponse } from 'node:http';
import { type Clock, sleep } from '../common/ports/clock.ts';
import type { KubeApi } from '../common/ports/kubeApi.ts';
import type { Logger } from '../common/ports/logger.ts';
import { programVersion } from '../common/system/programVersion.ts';
import { createSystemIds } from '../common/system/systemIds.ts';
import { createSystemRng } from '../common/system/systemRng.ts';
import { createApp } from '../operator/src/api/app.ts';
import { ALLOW_ALL } from '../operator/src/api/auth/allowAll.ts';
import { createAuthenticator } from '../operator/src/api/auth/authenticator.ts';
import type { CredentialCheck } from '../operator/src/api/auth/types.ts';
import { configOf } from '../operator/src/configOf.ts';
import { parseFlags, shownFlags } from '../operator/src/flags.ts';
import { appOptions } from '../operator/src/manager/appOptions.ts';
import { createOperator, type Operator } from '../operator/src/manager/operator.ts';
import type { ClusterView } from '../operator/src/mesosAdmin/state/types.ts';
import { atOnce } from '../operator/src/runtime/inSlices.ts';
import { createMetrics } from '../operator/src/views/metrics.ts';

export interface LeaderOptions {
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly port: number;
  /** The principal of callers without a token. */
  readonly anonymousPrincipal: string;
}

/** All other settings have the operator's defaults. */
const OPERATOR_FLAGS = [
  '--insecure-loopback',
  '--namespace=mezzo-system',
  '--advertise-ip=127.0.0.1',
  '--without-agents',
  '--fetcher-image=mezzo',
  '--reclaim=FairShare',
  '--reclaim-after-seconds=1',
  '--reclaim-min-run-seconds=0',
];

const TOKEN_IS_NAME: CredentialCheck = {
  check: (name) => Promise.resolve({ kind: 'principal', principal: { name, groups: [] } }),
};

const POLL_MS = 10;

/** The operator that leads. It is replaced on request, and when it loses its lease. */
export class Leader {
  readonly #options: LeaderOptions;
  readonly #responses = new Set<ServerResponse>();
  #current: Replica;
  #changes: Promise<void>;
  #isStopped = false;

  constructor(options: LeaderOptions) {
    this.#options = options;
    this.#current = createReplica(options);
    this.#changes = this.#elect();
  }

  /** Serves a request to the operator's HTTP API. */
  readonly serve: RequestListener = (request, response) => {
    this.#responses.add(response);
    response.once('close', () => this.#responses.delete(response));
    this.#current.app(request, response);
  };

  /** Resolves once an operator leads. */
  async view(): Promise<ClusterView> {
    await this.#changes;
    return atOnce(this.#current.operator.cluster({ withoutRoles: true }));
  }

  /** Plays a node's actuator: asks for one eviction if its borrowers hold more than its idle CPU. */
  limitBorrowers(node: string, idleCpuMillis: number): void {
    const { operator } = this.#current;
    if (operator.hub() === undefined) return;
    const borrowedMillis = atOnce(operator.cluster({ agent: node, withoutRoles: true }))
      .tasks.filter(({ state }) => state === 'TASK_RUNNING')
      .reduce((sum, { revocable }) => sum + (revocable['cpus'] ?? 0), 0);
    if (borrowedMillis > idleCpuMillis)
      operator.onLending({ node, need: { kind: 'cpu', wantedMillis: 0 } });
  }

  /** Resolves when the successor leads. */
  replace(): Promise<void> {
    this.#changes = this.#changes.then(() => this.#handOver());
    return this.#changes;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#changes;
    await this.#current.operator.stop();
  }

  async #handOver(): Promise<void> {
    if (this.#isStopped) return;
    const { operator } = this.#current;
    this.#current = createReplica(this.#options);
    const stopping = operator.stop();
    for (const response of this.#responses) response.destroy();
    await stopping;
    await this.#elect();
  }

  async #elect(): Promise<void> {
    const { operator } = this.#current;
    let hasExited = false;
    // An operator also loses its lease while the machine sleeps.
    void operator.exited.then(() => {
      hasExited = true;
      return operator === this.#current.operator ? this.replace() : undefined;
    });
    await operator.start();
    const isDecided = (): boolean => hasExited || this.#isStopped || operator.hub() !== undefined;
    while (!isDecided()) await sleep(this.#options.clock, POLL_MS);
  }
}

interface Replica {
  readonly operator: Operator;
  readonly app: RequestListener;
}

function createReplica({ kube, clock, log, port, anonymousPrincipal }: LeaderOptions): Replica {
  const flags = parseFlags([...OPERATOR_FLAGS, `--http-port=${port}`, '--metrics-port=0']);
  if (!flags.ok) throw new Error(flags.refusal);
  const ids = createSystemIds();
  const ports = { clock, log, metrics: createMetrics() };
  const config = configOf(flags.value, `sandbox_${ids.uuid()}`);
  const operator = createOperator({
    ...ports,
    kube,
    ids,
    rng: createSystemRng(),
    authorizer: ALLOW_ALL,
    // In memory, no write of a former leader arrives late.
    config: { ...config, frameworks: { ...config.frameworks, reconcileQuietMs: 0 } },
  });
  const options = appOptions(operator, {
    ...ports,
    authenticator: createAuthenticator({ bearer: TOKEN_IS_NAME, anonymousPrincipal }),
    access: ALLOW_ALL,
    version: programVersion(),
    advertised: config.frameworks.advertised,
    impersonate: false,
    flags: shownFlags(flags.value),
    logLevel: flags.value.logLevel,
    agents: { serviceAccount: 'agent', allowAnonymous: false },
  });
  return { operator, app: createApp(options) };
}
