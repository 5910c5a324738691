import { Agent, type Dispatcher } from 'undici';
import { type ProxyRoute, tunnelConnector } from '../system/tunnel.ts';
import type { TlsMaterial } from './kubeConfig.ts';

/** Each purpose has its own connections, so that no call waits behind a burst of another kind. */
export type Purpose = 'watch' | 'read' | 'write';

const READ_CONNECTIONS = 8;
const CONNECT_TIMEOUT_MS = 10_000;
const KEEP_ALIVE_MS = 30_000;

/**
 * Long-lived connection pools, one per purpose, replaced when certificates change.
 *
 * Uses HTTP/1.1: with HTTP/2 all watches would share one connection, and one stalled flow-control
 * window or one reset would end them all. Time-outs of undici are off, since each call has its own
 * deadline.
 */
export class Connections {
  readonly #writeConnections: number;
  readonly #route: ProxyRoute | undefined;
  #pools: { readonly fingerprint: string; readonly byPurpose: Record<Purpose, Agent> } | undefined;

  constructor(writeConnections: number, route?: ProxyRoute) {
    this.#route = route;
    this.#writeConnections = writeConnections;
  }

  pool(purpose: Purpose, tls: TlsMaterial, fingerprint: string): Dispatcher {
    if (this.#pools?.fingerprint !== fingerprint) {
      const former = this.#pools;
      this.#pools = {
        fingerprint,
        byPurpose: {
          watch: createAgent(tls, this.#route, undefined),
          read: createAgent(tls, this.#route, READ_CONNECTIONS),
          write: createAgent(tls, this.#route, this.#writeConnections),
        },
      };
      if (former !== undefined) void closeInOrder(former.byPurpose);
    }
    return this.#pools.byPurpose[purpose];
  }

  /** Closes every connection; calls in progress fail. */
  async destroy(): Promise<void> {
    const pools = this.#pools;
    this.#pools = undefined;
    if (pools !== undefined)
      await Promise.all(Object.values(pools.byPurpose).map((agent) => agent.destroy()));
  }
}

function createAgent(
  tls: TlsMaterial,
  route: ProxyRoute | undefined,
  connections: number | undefined,
): Agent {
  return new Agent({
    allowH2: false,
    pipelining: 1,
    headersTimeout: 0,
    bodyTimeout: 0,
    keepAliveTimeout: KEEP_ALIVE_MS,
    connections: connections ?? null,
    connect: route
      ? tunnelConnector(route, tls)
      : { ...tls, timeout: CONNECT_TIMEOUT_MS, keepAlive: true, keepAliveInitialDelay: 30_000 },
  });
}

/**
 * Closes the pools after their calls in progress have finished. A watch ends at its own timeout,
 * after at most ten minutes.
 */
async function closeInOrder(byPurpose: Record<Purpose, Agent>): Promise<void> {
  await Promise.allSettled(Object.values(byPurpose).map((agent) => agent.close()));
}
