import type { Authenticator } from '@kubernetes/client-node/dist/auth.js';
import type { Clock } from '../ports/clock.ts';
import { KubeApiError } from '../ports/kubeApi.ts';
import type { ProxyRoute } from '../system/tunnel.ts';
import { type AuthProviders, type Credential, KubeConfig } from './kubeConfig.ts';

/** Where the API server's address and the credentials come from. */
export type KubeConfigSource =
  | { readonly kind: 'kubeConfig'; readonly kubeConfig: KubeConfig }
  | { readonly kind: 'file'; readonly path: string }
  /** The ServiceAccount files of the Pod this process runs in. */
  | { readonly kind: 'inCluster' }
  /** Tries `KUBECONFIG`, `~/.kube/config`, and then the Pod's ServiceAccount files. */
  | { readonly kind: 'default' };

/**
 * How long a credential is cached before files are reread and exec plug-ins are asked again. For
 * comparison, client-go refreshes within a minute.
 */
const FRESH_MS = 30_000;

/**
 * Legacy auth providers that most clients no longer support. Each is loaded only when it is used.
 * They are not part of `KubeConfig`, so that the node agent's bundle does not contain them.
 */
const LEGACY_PROVIDERS: AuthProviders = new Map<unknown, () => Promise<Authenticator>>([
  [
    'azure',
    async () => new (await import('@kubernetes/client-node/dist/azure_auth.js')).AzureAuth(),
  ],
  [
    'gcp',
    async () =>
      new (await import('@kubernetes/client-node/dist/gcp_auth.js')).GoogleCloudPlatformAuth(),
  ],
  [
    'oidc',
    async () => new (await import('@kubernetes/client-node/dist/oidc_auth.js')).OpenIDConnectAuth(),
  ],
]);

export function loadKubeConfig(source: KubeConfigSource): KubeConfig {
  if (source.kind === 'kubeConfig') return source.kubeConfig;
  const kubeConfig = new KubeConfig();
  switch (source.kind) {
    case 'file':
      kubeConfig.loadFromFile(source.path);
      break;
    case 'inCluster':
      kubeConfig.loadFromCluster();
      break;
    case 'default':
      kubeConfig.loadFromDefault();
  }
  return kubeConfig;
}

/**
 * Provides the current credential of a kubeconfig user: client certificate, static token, token
 * file or exec plug-in. Files are reread at least every 30 s, and immediately after `invalidate` (a
 * 401).
 */
export class Credentials {
  readonly server: string;
  readonly origin: string;
  /** The path in the server's address, such as Rancher's `/k8s/clusters/ID`. It may be empty. */
  readonly pathPrefix: string;
  /** Undefined if the server is reached directly. */
  readonly route: ProxyRoute | undefined;
  #kubeConfig: KubeConfig;
  readonly #clock: Clock;
  #held: { readonly credential: Credential; readonly readAtMs: number } | undefined;
  #reading: Promise<Credential> | undefined;

  constructor(kubeConfig: KubeConfig, clock: Clock) {
    this.server = kubeConfig.server();
    const server = new URL(this.server);
    const proxy = kubeConfig.proxy();
    this.origin = server.origin;
    this.pathPrefix = server.pathname.replace(/\/$/, '');
    this.route = proxy && { server, proxy };
    this.#kubeConfig = kubeConfig;
    this.#clock = clock;
  }

  /**
   * Returns the current credential. Rejects with `unauthorized` if a file cannot be read or a
   * plug-in fails, unless an earlier credential is available. `signal` ends the wait, but not the
   * plug-in, in which the user may be logging in.
   */
  async current(signal?: AbortSignal): Promise<Credential> {
    const held = this.#held;
    if (held !== undefined && this.#clock.monotonicMs() - held.readAtMs < FRESH_MS)
      return held.credential;
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined;
    });
    return signal === undefined ? this.#reading : untilAborted(this.#reading, signal);
  }

  invalidate(): void {
    this.#held = undefined;
    // Without a fresh copy, an exec plug-in's cached credential would be used until it expires.
    this.#kubeConfig = this.#kubeConfig.copy();
  }

  async #read(): Promise<Credential> {
    try {
      const credential = await this.#kubeConfig.credential(LEGACY_PROVIDERS);
      this.#held = { credential, readAtMs: this.#clock.monotonicMs() };
      return credential;
    } catch (error) {
      if (this.#held !== undefined) return this.#held.credential;
      throw new KubeApiError(
        'unauthorized',
        `cannot read the credentials of kubeconfig user "${this.#kubeConfig.getCurrentUser()?.name ?? ''}": ${String(error)}`,
        { cause: error },
      );
    }
  }
}

function untilAborted(reading: Promise<Credential>, signal: AbortSignal): Promise<Credential> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => {
      const message = `the call was not sent, because its credentials were not ready: ${String(signal.reason)}`;
      reject(new KubeApiError('unavailable', message, { cause: signal.reason }));
    };
    if (signal.aborted) onAbort();
    else signal.addEventListener('abort', onAbort, { once: true });
    reading.finally(() => signal.removeEventListener('abort', onAbort)).then(resolve, reject);
  });
}
