import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { promisify } from 'node:util';

/** Address of the API server, and credentials for it. */
export interface ApiServerAccess {
  readonly server: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly tls: {
    readonly ca?: string;
    readonly cert?: string;
    readonly key?: string;
    readonly rejectUnauthorized?: boolean;
    readonly servername?: string;
  };
}

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

/**
 * Reads credentials from the Pod's ServiceAccount files or from a kubeconfig. Both can change while
 * the process runs.
 */
export async function readAccess(
  kubeconfig: string | undefined,
  env: NodeJS.ProcessEnv = process.env,
): Promise<ApiServerAccess> {
  if (kubeconfig !== undefined) return await fromKubeconfig(kubeconfig);
  const host = env['KUBERNETES_SERVICE_HOST'] ?? '';
  const port = env['KUBERNETES_SERVICE_PORT'] ?? '443';
  const token = await readFile(`${ACCOUNT}/token`, 'utf8');
  return {
    server: `https://${host.includes(':') ? `[${host}]` : host}:${port}`,
    headers: { authorization: `Bearer ${token.trim()}` },
    tls: { ca: await readFile(`${ACCOUNT}/ca.crt`, 'utf8') },
  };
}

interface NamedEntry {
  readonly name?: string;
}
type Fields = { readonly [field: string]: unknown };

interface Kubeconfig {
  readonly 'current-context'?: string;
  readonly contexts?: readonly (NamedEntry & { readonly context?: Fields })[];
  readonly clusters?: readonly (NamedEntry & { readonly cluster?: Fields })[];
  readonly users?: readonly (NamedEntry & { readonly user?: Fields })[];
}

/** Source: Kubernetes `client-go/tools/clientcmd/api/v1`. */
async function fromKubeconfig(path: string): Promise<ApiServerAccess> {
  // Imported lazily, because an agent that runs in a Pod does not need it.
  const { load } = await import('js-yaml');
  const config = (load(await readFile(path, 'utf8')) ?? {}) as Kubeconfig;
  const findByName = <T extends NamedEntry>(
    items: readonly T[] | undefined,
    name: unknown,
  ): T | undefined => items?.find((item) => item.name === name);
  const context = findByName(config.contexts, config['current-context'])?.context;
  const cluster = findByName(config.clusters, context?.['cluster'])?.cluster;
  const user = findByName(config.users, context?.['user'])?.user ?? {};
  const server = textIn(cluster, 'server');
  if (cluster === undefined || server === undefined) {
    throw new Error(
      `${path}: the current context "${config['current-context'] ?? ''}" names no cluster with a server`,
    );
  }
  /**
   * Returns the decoded `<name>-data` field, or else the content of the file at the path in the
   * `<name>` field.
   */
  const content = async (fields: Fields, name: string): Promise<string | undefined> => {
    const data = textIn(fields, `${name}-data`);
    if (data !== undefined) return Buffer.from(data, 'base64').toString('utf8');
    const file = textIn(fields, name);
    return file === undefined ? undefined : await readFile(resolve(dirname(path), file), 'utf8');
  };
  const plugin = await fromPlugin(user['exec'] as Plugin | undefined, dirname(path));
  const ca = await content(cluster, 'certificate-authority');
  const cert = plugin.clientCertificateData ?? (await content(user, 'client-certificate'));
  const key = plugin.clientKeyData ?? (await content(user, 'client-key'));
  const servername = textIn(cluster, 'tls-server-name');
  const token = plugin.token ?? (await content(user, 'tokenFile')) ?? textIn(user, 'token');
  const name = textIn(user, 'username');
  const basic = Buffer.from(`${name}:${textIn(user, 'password') ?? ''}`).toString('base64');
  return {
    server: server.replace(/\/+$/, ''),
    headers: {
      ...(name !== undefined && { authorization: `Basic ${basic}` }),
      ...(token !== undefined && { authorization: `Bearer ${token.trim()}` }),
    },
    tls: {
      ...(ca !== undefined && { ca }),
      ...(cert !== undefined && { cert }),
      ...(key !== undefined && { key }),
      ...(servername !== undefined && { servername }),
      ...(cluster['insecure-skip-tls-verify'] === true && { rejectUnauthorized: false }),
    },
  };
}

function textIn(fields: Fields | undefined, name: string): string | undefined {
  const value = fields?.[name];
  return typeof value === 'string' && value !== '' ? value : undefined;
}

interface Plugin {
  readonly apiVersion?: string;
  readonly command: string;
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
}

interface PluginStatus {
  readonly token?: string;
  readonly clientCertificateData?: string;
  readonly clientKeyData?: string;
}

/** Source: Kubernetes, client-go credential plugins. */
async function fromPlugin(plugin: Plugin | undefined, cwd: string): Promise<PluginStatus> {
  if (plugin === undefined) return {};
  const { apiVersion, command, args, env } = plugin;
  const info = { apiVersion, kind: 'ExecCredential', spec: { interactive: false } };
  const { stdout } = await promisify(execFile)(
    command.includes('/') ? resolve(cwd, command) : command,
    [...(args ?? [])],
    {
      timeout: 30_000,
      env: {
        ...process.env,
        ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])),
        KUBERNETES_EXEC_INFO: JSON.stringify(info),
      },
    },
  );
  return (JSON.parse(stdout) as { readonly status?: PluginStatus }).status ?? {};
}
