import { readFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import type { Clock } from '../ports/clock.ts';
import { KubeApiError } from '../ports/kubeApi.ts';
import { defaultFiles, KubeConfig } from './kubeConfig.ts';
import { copyOf, withTokenFiles } from './tokenFiles.ts';

/** The source of the API server's address and of the credentials. */
export type KubeConfigSource =
  | { readonly kind: 'kubeConfig'; readonly kubeConfig: KubeConfig }
  | { readonly kind: 'file'; readonly path: string }
  /** The ServiceAccount files of the Pod this process runs in. */
  | { readonly kind: 'inCluster' }
  /** Tries `KUBECONFIG`, `~/.kube/config`, and then the Pod's ServiceAccount files. */
  | { readonly kind: 'default' };

export interface TlsMaterial {
  readonly ca?: string | Buffer;
  readonly cert?: string | Buffer;
  readonly key?: string | Buffer;
  readonly rejectUnauthorized?: boolean;
  readonly servername?: string;
}

export interface Credential {
  readonly headers: Readonly<Record<string, string>>;
  readonly tls: TlsMaterial;
  /** Changes when new calls must not use existing connections, which were made with other certificates. */
  readonly tlsFingerprint: string;
}

/** How long a credential is used before files and exec plug-ins are read again. client-go does so within a minute. */
const FRESH_MS = 30_000;

export function loadKubeConfig(source: KubeConfigSource): KubeConfig {
  if (source.kind === 'kubeConfig') return source.kubeConfig;
  const kubeConfig = new KubeConfig();
  switch (source.kind) {
    case 'file':
      kubeConfig.loadFromFile(source.path);
      return withTokenFiles(kubeConfig, [source.path]);
    case 'inCluster':
      kubeConfig.loadFromCluster();
      break;
    case 'default':
      kubeConfig.loadFromDefault();
      return withTokenFiles(kubeConfig, defaultFiles());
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
  #kubeConfig: KubeConfig;
  readonly #clock: Clock;
  #held: { readonly credential: Credential; readonly readAtMs: number } | undefined;
  #reading: Promise<Credential> | undefined;

  constructor(kubeConfig: KubeConfig, clock: Clock) {
    const cluster = kubeConfig.getCurrentCluster();
    if (cluster === null)
      throw new Error(
        `kubeconfig: the current context "${kubeConfig.getCurrentContext()}" names no cluster; set one with kubectl config use-context`,
      );
    if (cluster.proxyUrl)
      throw new Error(
        `kubeconfig: cluster "${cluster.name}" sets proxy-url, which is not supported; reach the API server directly`,
      );
    this.server = cluster.server.replace(/\/+$/, '');
    this.#kubeConfig = kubeConfig;
    this.#clock = clock;
  }

  /** Errors: `unauthorized` when a file cannot be read or a plug-in fails, and there is no earlier credential. */
  async current(): Promise<Credential> {
    const held = this.#held;
    if (held !== undefined && this.#clock.monotonicMs() - held.readAtMs < FRESH_MS)
      return held.credential;
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  invalidate(): void {
    this.#held = undefined;
    // Without a fresh copy, an exec plug-in's cached credential would be used until it expires.
    this.#kubeConfig = copyOf(this.#kubeConfig);
  }

  async #read(): Promise<Credential> {
    try {
      const credential = await readCredential(this.#kubeConfig);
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

async function readCredential(kubeConfig: KubeConfig): Promise<Credential> {
  const applied = await kubeConfig.requestOptions();
  const tls: TlsMaterial = {
    ...pick(applied, 'ca'),
    ...pick(applied, 'cert'),
    ...pick(applied, 'key'),
    ...(applied.rejectUnauthorized === false && { rejectUnauthorized: false }),
    ...(applied.servername !== undefined && { servername: applied.servername }),
  };
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(applied.headers ?? {}))
    if (value !== undefined) headers[name.toLowerCase()] = String(value);
  const token = tokenOfFile(kubeConfig);
  if (token !== undefined) headers['authorization'] = `Bearer ${token}`;
  if (typeof applied.auth === 'string')
    headers['authorization'] = `Basic ${Buffer.from(applied.auth).toString('base64')}`;
  return { headers, tls, tlsFingerprint: fingerprint(tls) };
}

function pick(
  options: RequestOptions,
  name: 'ca' | 'cert' | 'key',
): { [part in 'ca' | 'cert' | 'key']?: string | Buffer } {
  const value = options[name];
  return typeof value === 'string' || Buffer.isBuffer(value) ? { [name]: value } : {};
}

/**
 * Reads the token file on every credential refresh, because the token changes while the process
 * runs.
 */
function tokenOfFile(kubeConfig: KubeConfig): string | undefined {
  const provider = kubeConfig.getCurrentUser()?.authProvider as
    | { config?: { tokenFile?: string } }
    | undefined;
  const path = provider?.config?.tokenFile;
  return path === undefined ? undefined : readFileSync(path, 'utf8').trim();
}

function fingerprint(tls: TlsMaterial): string {
  return JSON.stringify([
    String(tls.ca ?? ''),
    String(tls.cert ?? ''),
    String(tls.key ?? ''),
    tls.rejectUnauthorized ?? true,
    tls.servername ?? '',
  ]);
}
