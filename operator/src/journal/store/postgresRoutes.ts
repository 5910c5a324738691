import { isIP } from 'node:net';
import type { ClientConfig } from 'pg';
import { parseIntoClientConfig } from 'pg-connection-string';
import { ok, type Result, refuse } from '../../../../common/model/result.ts';
import { urlPerHost } from './journalPlace.ts';
import {
  type Environment,
  type PostgresParameters,
  readParameters,
  type Settings,
} from './postgresParameters.ts';
import { type Protection, protectionsOf } from './postgresTls.ts';

/** The ways to the database of a URL. */
export interface PostgresRoutes {
  readonly settings: Settings;
  /** For each host, the connections to try, in order. TLS files are not read yet. */
  readonly hosts: readonly (readonly ClientConfig[])[];
}

const TLS_OPTIONS = {
  encrypted: { rejectUnauthorized: false },
  issuer: { checkServerIdentity: () => undefined },
  full: {},
} as const;

/** Errors: a message if the URL or the environment asks for something that would be dropped. */
export function routesOf(url: string, env: Environment): Result<PostgresRoutes, string> {
  const parameters = readParameters(url, env);
  if (!parameters.ok) return parameters;
  const { settings, driverUrl } = parameters.value;
  const urls = urlPerHost(driverUrl);
  const addresses = settings.hostaddr?.split(',');
  if (
    addresses?.some((address) => address && !isIP(address)) ||
    (addresses ?? urls).length !== urls.length
  )
    return refuse('hostaddr must have one IP address for each host of the URL');
  const hosts: (readonly ClientConfig[])[] = [];
  for (const [index, hostUrl] of urls.entries()) {
    const config = driverConfig(hostUrl);
    if (config === undefined) return refuse('the URL has an invalid port or percent-encoding');
    const name = config.host || env['PGHOST'] || addresses?.[index] || 'localhost';
    const routes = routesTo(
      { name, address: addresses?.[index] || name },
      config,
      parameters.value,
    );
    if (!routes.ok) return routes;
    hosts.push(routes.value);
  }
  return ok({ settings, hosts });
}

function driverConfig(url: string): ClientConfig | undefined {
  try {
    return parseIntoClientConfig(url);
  } catch {
    return undefined;
  }
}

/** `name` is the name that a certificate must have. `address` is a name, an IP address or a path. */
interface Host {
  readonly name: string;
  readonly address: string;
}

function routesTo(
  host: Host,
  config: ClientConfig,
  parameters: PostgresParameters,
): Result<readonly ClientConfig[], string> {
  const { requirepeer, sslsni } = parameters.settings;
  const isSocket = host.address.startsWith('/');
  if (isSocket && requirepeer !== undefined)
    return refuse('requirepeer is not supported; protect the folder of the socket instead');
  const protections = protectionsOf(parameters, isSocket);
  if (!protections.ok) return protections;
  const usesTls = protections.value.some((protection) => protection !== 'plain');
  if (sslsni === '0' && usesTls && !isIP(host.address))
    return refuse('sslsni=0 is supported only with an IP address; add hostaddr');
  return ok(
    protections.value.map((protection) => ({
      ...config,
      host: host.address,
      ...tlsConfig(protection, host, parameters.settings),
    })),
  );
}

function tlsConfig(protection: Protection, { name }: Host, settings: Settings): ClientConfig {
  if (protection === 'plain') return { ssl: false, sslnegotiation: 'postgres' };
  const {
    channel_binding = 'disable',
    ssl_min_protocol_version,
    sslnegotiation,
    sslsni,
  } = settings;
  return {
    ssl: {
      ...TLS_OPTIONS[protection],
      host: name,
      ...(sslsni !== '0' && !isIP(name) && { servername: name }),
      // Node's own minimum is TLS 1.2.
      ...(ssl_min_protocol_version?.endsWith('1.3') && { minVersion: 'TLSv1.3' }),
    },
    sslnegotiation: sslnegotiation === 'direct' ? 'direct' : 'postgres',
    ...(channel_binding !== 'disable' && { enableChannelBinding: true }),
  };
}
