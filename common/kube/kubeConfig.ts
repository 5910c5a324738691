import { existsSync, readFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { isIPv6 } from 'node:net';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import type { Authenticator } from '@kubernetes/client-node/dist/auth.js';
import {
  type Cluster,
  type Context,
  newClusters,
  newContexts,
  newUsers,
  type User,
} from '@kubernetes/client-node/dist/config_types.js';
import { loadAll } from 'js-yaml';
import { proxyFor } from '../system/proxyFor.ts';
import { type ExecPlugin, ExecPlugins } from './execPlugins.ts';
import { type Impersonation, impersonationHeaders, type RequestHeaders } from './impersonation.ts';

export interface TlsMaterial {
  readonly ca?: string | Buffer;
  readonly cert?: string | Buffer;
  readonly key?: string | Buffer;
  readonly rejectUnauthorized?: boolean;
  readonly servername?: string;
}

export interface Credential {
  readonly headers: RequestHeaders;
  readonly tls: TlsMaterial;
  /**
   * Changes whenever the certificates change. New calls must then not reuse existing connections.
   */
  readonly tlsFingerprint: string;
}

/** Loads the implementation of an `auth-provider`, by its name. */
export type AuthProviders = ReadonlyMap<unknown, () => Promise<Authenticator>>;

interface Contents {
  readonly clusters: Cluster[];
  readonly users: User[];
  readonly contexts: Context[];
  readonly currentContext: string;
}

interface WrittenUser {
  readonly user?: (Impersonation & { readonly tokenFile?: string }) | null;
}

type FullUser = User & { readonly impersonation?: Impersonation };

interface WrittenConfig {
  readonly clusters?: unknown;
  readonly users?: readonly WrittenUser[] | null;
  readonly contexts?: unknown;
  readonly 'current-context'?: string;
}

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
/**
 * Ignores invalid contexts and clusters. Only the current context and cluster must be complete.
 * `kubectl config` can create contexts without a cluster, and clusters without a server.
 */
const LENIENT = { onInvalidEntry: 'filter' } as const;

/**
 * Returns the kubeconfig files to read by default. Some of the files listed in `KUBECONFIG` may be
 * missing.
 */
function defaultFiles(): readonly string[] {
  const named = (process.env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
  const found = named.filter((path) => existsSync(path));
  const own = join(homedir(), '.kube', 'config');
  if (named.length > 0) return found.length > 0 ? found : named;
  return existsSync(own) ? [own] : [];
}

/**
 * Clusters, users and contexts, parsed with functions from client-node. client-node's own
 * `KubeConfig` class is avoided, because it would make every process load ten megabytes of
 * generated code at start-up.
 */
export class KubeConfig {
  #contents: Contents = { clusters: [], users: [], contexts: [], currentContext: '' };
  readonly #plugins = new ExecPlugins();

  getClusters(): Cluster[] {
    return this.#contents.clusters;
  }

  getUsers(): User[] {
    return this.#contents.users;
  }

  getContexts(): Context[] {
    return this.#contents.contexts;
  }

  getCurrentContext(): string {
    return this.#contents.currentContext;
  }

  getCurrentCluster(): Cluster | null {
    return findByName(this.getClusters(), this.#context()?.cluster);
  }

  getCurrentUser(): User | null {
    return findByName(this.getUsers(), this.#context()?.user);
  }

  loadFromOptions(contents: Contents): void {
    this.#contents = contents;
  }

  loadFromClusterAndUser(cluster: Cluster, user: User): void {
    const name = 'loaded-context';
    const contexts = [{ name, cluster: cluster.name, user: user.name }];
    this.#contents = { clusters: [cluster], users: [user], contexts, currentContext: name };
  }

  /** A relative `tokenFile` is resolved against `folder`. */
  loadFromString(text: string, folder = '.'): void {
    const written = (loadAll(text)[0] ?? {}) as WrittenConfig;
    this.#contents = {
      clusters: newClusters(written.clusters, LENIENT),
      users: newUsers(written.users).map((parsed, index) => {
        // client-node ignores `tokenFile`.
        const { tokenFile: file, ...impersonation } = written.users?.[index]?.user ?? {};
        const user: FullUser = parsed.impersonateUser ? { ...parsed, impersonation } : parsed;
        return file ? withTokenFile(user, resolve(folder, file)) : user;
      }),
      contexts: newContexts(written.contexts, LENIENT),
      currentContext: written['current-context'] ?? '',
    };
  }

  loadFromFile(path: string): void {
    const folder = dirname(path);
    this.loadFromString(readFileSync(path, 'utf8'), folder);
    for (const cluster of this.getClusters())
      if (cluster.caFile) cluster.caFile = resolve(folder, cluster.caFile);
    for (const user of this.getUsers()) {
      if (user.certFile) user.certFile = resolve(folder, user.certFile);
      if (user.keyFile) user.keyFile = resolve(folder, user.keyFile);
      // A command without a slash is looked up in PATH.
      const login = user.exec as ExecPlugin | null | undefined;
      if (login?.command?.includes('/') === true) login.command = resolve(folder, login.command);
    }
  }

  /** The ServiceAccount of the Pod this process runs in. */
  loadFromCluster(): void {
    const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '' } = process.env;
    const scheme = ['80', '8080', '8001'].includes(port) ? 'http' : 'https';
    const server = `${scheme}://${isIPv6(host) ? `[${host}]` : host}:${port}`;
    this.loadFromClusterAndUser(
      { name: 'inCluster', server, caFile: `${ACCOUNT}/ca.crt`, skipTLSVerify: false },
      withTokenFile({ name: 'inClusterUser' }, `${ACCOUNT}/token`),
    );
  }

  /** Tries `KUBECONFIG`, `~/.kube/config`, and then the Pod's ServiceAccount files. */
  loadFromDefault(): void {
    const [first, ...others] = defaultFiles();
    if (first !== undefined) {
      this.loadFromFile(first);
      for (const path of others) this.#addFile(path);
    } else if (existsSync(`${ACCOUNT}/token`)) this.loadFromCluster();
    else
      this.loadFromClusterAndUser(
        { name: 'cluster', server: 'http://localhost:8080', skipTLSVerify: false },
        { name: 'user' },
      );
  }

  /**
   * Returns the options that authenticate a request to the current cluster as the current user.
   * Reads files and runs plug-ins.
   */
  async requestOptions(providers?: AuthProviders): Promise<RequestOptions> {
    const cluster = this.getCurrentCluster();
    // Without a user in the context, the certificate of the cluster still applies.
    const user: FullUser = this.getCurrentUser() ?? { name: '' };
    if (cluster?.server.startsWith('http:') === true && !cluster.skipTLSVerify)
      throw new Error(
        `cluster "${cluster.name}" has the address ${cluster.server}, and without TLS no credentials are sent; use https, or set insecure-skip-tls-verify: true for the cluster`,
      );
    const provider = await providers?.get(user.authProvider?.name)?.();
    const ca = contentOf(cluster?.caFile, cluster?.caData);
    const plugin =
      provider === undefined ? await this.#plugins.statusFor(user, clusterInfo(cluster, ca)) : {};
    const headers = {
      ...(user.impersonateUser && impersonationHeaders(user.impersonateUser, user.impersonation)),
    };
    const options: RequestOptions = {
      headers,
      ca,
      cert: plugin.clientCertificateData || contentOf(user.certFile, user.certData),
      key: plugin.clientKeyData || contentOf(user.keyFile, user.keyData),
      ...(cluster?.skipTLSVerify === true && { rejectUnauthorized: false }),
      ...(cluster?.tlsServerName && { servername: cluster.tlsServerName }),
      ...(user.username && { auth: `${user.username}:${user.password ?? ''}` }),
    };
    await provider?.applyAuthentication(user, options);
    const token = user.token || plugin.token;
    if (token) headers['Authorization'] = `Bearer ${token}`;
    return options;
  }

  /**
   * Returns the request options as headers and TLS settings. If the user has a token file, the
   * token is read from that file.
   */
  async credential(providers?: AuthProviders): Promise<Credential> {
    const applied = await this.requestOptions(providers);
    const tls: TlsMaterial = {
      ...pick(applied, 'ca'),
      ...pick(applied, 'cert'),
      ...pick(applied, 'key'),
      ...(applied.rejectUnauthorized === false && { rejectUnauthorized: false }),
      ...(applied.servername !== undefined && { servername: applied.servername }),
    };
    const headers: Record<string, string | string[]> = {};
    for (const [name, value] of Object.entries(applied.headers ?? {}))
      if (value !== undefined)
        headers[name.toLowerCase()] = Array.isArray(value) ? value : String(value);
    const token = tokenOfFile(this.getCurrentUser());
    if (token !== undefined) headers['authorization'] = `Bearer ${token}`;
    if (typeof applied.auth === 'string')
      headers['authorization'] = `Basic ${Buffer.from(applied.auth).toString('base64')}`;
    return { headers, tls, tlsFingerprint: fingerprint(tls) };
  }

  /**
   * Returns the current cluster's URL, without a trailing slash. Throws if the cluster cannot be
   * used.
   */
  server(): string {
    const cluster = this.getCurrentCluster();
    if (cluster === null)
      throw new Error(
        `kubeconfig: the current context "${this.getCurrentContext()}" names no cluster; set one with kubectl config use-context`,
      );
    if (!URL.canParse(cluster.server))
      throw new Error(
        `kubeconfig: the server of cluster "${cluster.name}" is not a URL; write it as https://HOST:PORT`,
      );
    return cluster.server.replace(/\/+$/, '');
  }

  /**
   * Returns the proxy for the current cluster. A Pod reaches its own API server directly, even if
   * it was given `HTTPS_PROXY` for other traffic.
   */
  proxy(env = process.env): URL | undefined {
    const cluster = this.getCurrentCluster();
    if (cluster?.caFile === `${ACCOUNT}/ca.crt` && !cluster.proxyUrl) return undefined;
    return proxyFor(new URL(this.server()), cluster?.proxyUrl, env);
  }

  /** Returns a copy, without the cached credentials of plug-ins. */
  copy(users = this.getUsers()): KubeConfig {
    const copy = new KubeConfig();
    copy.loadFromOptions({ ...this.#contents, users });
    return copy;
  }

  #context(): Context | null {
    return findByName(this.getContexts(), this.getCurrentContext());
  }

  #addFile(path: string): void {
    const more = new KubeConfig();
    more.loadFromFile(path);
    this.#contents = {
      clusters: joined(this.getClusters(), more.getClusters()),
      users: joined(this.getUsers(), more.getUsers()),
      contexts: joined(this.getContexts(), more.getContexts()),
      currentContext: this.getCurrentContext() || more.getCurrentContext(),
    };
  }
}

/** Describes a cluster to an exec plug-in that sets `provideClusterInfo`. */
const clusterInfo = (cluster: Cluster | null, ca: Buffer | undefined): object => ({
  server: cluster?.server,
  'tls-server-name': cluster?.tlsServerName,
  'insecure-skip-tls-verify': cluster?.skipTLSVerify,
  'certificate-authority-data': ca?.toString('base64'),
  'proxy-url': cluster?.proxyUrl,
});

interface Named {
  readonly name: string;
}

const findByName = <T extends Named>(all: readonly T[], name: string | undefined): T | null =>
  all.find((entry) => entry.name === name) ?? null;

/** Merges the entries of two files. The first definition of a name wins, as in kubectl. */
const joined = <T extends Named>(all: readonly T[], more: readonly T[]): T[] => [
  ...all,
  ...more.filter(({ name }) => findByName(all, name) === null),
];

/** A file takes precedence over data in the kubeconfig itself. */
function contentOf(file: string | undefined, data: string | undefined): Buffer | undefined {
  if (file) return readFileSync(file);
  return data ? Buffer.from(data, 'base64') : undefined;
}

/** A token file overrides the user's `token`. */
const withTokenFile = (user: User, tokenFile: string): User => ({
  ...user,
  authProvider: { name: 'tokenFile', config: { tokenFile } },
});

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
function tokenOfFile(user: User | null): string | undefined {
  const provider = user?.authProvider as { config?: { tokenFile?: string } } | undefined;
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
