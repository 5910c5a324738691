import { nearestNames } from '../../../../common/model/nearestNames.ts';
import { ok, type Result, refuse } from '../../../../common/model/result.ts';

interface Rule {
  /**
   * `honoured`: Mezzo reads it. `driver`: node-postgres reads it, and its variable. `ignored`: it asks
   * for no protection. `refused`: Mezzo cannot give the protection, so only `valid` values pass.
   */
  readonly use: 'honoured' | 'driver' | 'ignored' | 'refused';
  /** The variable that gives the value if the URL does not. */
  readonly variable?: string;
  /** The accepted values, and the advice for any other. */
  readonly valid?: readonly [pattern: RegExp, advice: string];
}

const DRIVER = { use: 'driver' } as const;
const IGNORED = { use: 'ignored' } as const;
const NO_VALUE = /^$/;
const METHOD = '(password|md5|gss|sspi|scram-sha-256|oauth|none)';

const oneOf = (...values: readonly string[]): NonNullable<Rule['valid']> => [
  new RegExp(`^(${values.join('|').replaceAll('.', '\\.')})$`),
  `use one of ${values.join(', ')}`,
];

/** Source: PostgreSQL 18 documentation, libpq, "Parameter Key Words" and "Environment Variables". */
const LIBPQ = {
  // A misspelt mode verifies everything, so `sslmode` needs no list of values.
  sslmode: { use: 'honoured', variable: 'PGSSLMODE' },
  requiressl: { use: 'honoured', variable: 'PGREQUIRESSL', valid: oneOf('0', '1') },
  ssl: {
    use: 'honoured',
    valid: [
      /^(true|1|false|0|disable|allow|prefer|require|no-verify|verify-ca|verify-full)$/,
      'use sslmode instead',
    ],
  },
  sslnegotiation: {
    use: 'honoured',
    variable: 'PGSSLNEGOTIATION',
    valid: oneOf('postgres', 'direct'),
  },
  sslrootcert: { use: 'honoured', variable: 'PGSSLROOTCERT' },
  sslcrl: { use: 'honoured', variable: 'PGSSLCRL' },
  sslcrldir: { use: 'honoured', variable: 'PGSSLCRLDIR' },
  sslcert: { use: 'honoured', variable: 'PGSSLCERT' },
  sslkey: { use: 'honoured', variable: 'PGSSLKEY' },
  sslpassword: { use: 'honoured' },
  sslcertmode: { use: 'honoured', variable: 'PGSSLCERTMODE', valid: oneOf('allow', 'disable') },
  sslsni: { use: 'honoured', variable: 'PGSSLSNI', valid: oneOf('0', '1') },
  ssl_min_protocol_version: {
    use: 'honoured',
    variable: 'PGSSLMINPROTOCOLVERSION',
    valid: [/^TLSv1(\.[123])?$/i, 'use TLSv1.2 or TLSv1.3'],
  },
  channel_binding: {
    use: 'honoured',
    variable: 'PGCHANNELBINDING',
    valid: oneOf('disable', 'prefer', 'require'),
  },
  require_auth: {
    use: 'honoured',
    variable: 'PGREQUIREAUTH',
    valid: [
      new RegExp(`^(!?)${METHOD}(,\\1${METHOD})*$`),
      'list methods such as scram-sha-256, or only negated ones such as !password,!md5',
    ],
  },
  hostaddr: { use: 'honoured', variable: 'PGHOSTADDR' },
  requirepeer: { use: 'honoured', variable: 'PGREQUIREPEER' },

  gssencmode: {
    use: 'refused',
    variable: 'PGGSSENCMODE',
    valid: [/^(disable|prefer)$/, 'Mezzo has no GSSAPI, so use sslmode=verify-full instead'],
  },
  min_protocol_version: {
    use: 'refused',
    variable: 'PGMINPROTOCOLVERSION',
    valid: [/^3\.0$/, 'Mezzo speaks only version 3.0 of the protocol'],
  },
  service: {
    use: 'refused',
    variable: 'PGSERVICE',
    valid: [NO_VALUE, 'Mezzo reads no service file, so put its parameters into the URL'],
  },
  scram_client_key: { use: 'refused', valid: [NO_VALUE, 'give the password instead'] },
  scram_server_key: { use: 'refused', valid: [NO_VALUE, 'give the password instead'] },

  host: DRIVER,
  port: DRIVER,
  user: DRIVER,
  password: DRIVER,
  options: DRIVER,
  client_encoding: DRIVER,
  replication: DRIVER,

  // Released versions take the database from the path, so reading `dbname` would move a journal.
  dbname: IGNORED,
  passfile: IGNORED,
  application_name: IGNORED,
  fallback_application_name: IGNORED,
  connect_timeout: IGNORED,
  keepalives: IGNORED,
  keepalives_idle: IGNORED,
  keepalives_interval: IGNORED,
  keepalives_count: IGNORED,
  tcp_user_timeout: IGNORED,
  target_session_attrs: IGNORED,
  load_balance_hosts: IGNORED,
  max_protocol_version: IGNORED,
  ssl_max_protocol_version: IGNORED,
  sslcompression: IGNORED,
  sslkeylogfile: IGNORED,
  // These configure methods of authentication that Mezzo never uses.
  krbsrvname: IGNORED,
  gsslib: IGNORED,
  gssdelegation: IGNORED,
  oauth_issuer: IGNORED,
  oauth_client_id: IGNORED,
  oauth_client_secret: IGNORED,
  oauth_scope: IGNORED,
} as const satisfies Record<string, Rule>;

const all = (rule: Rule, names: string): readonly (readonly [string, Rule])[] =>
  names.split(/\s+/).map((name) => [name, rule]);

/** psql refuses the names after libpq's, but URLs that have them worked in released versions. */
const RULES: ReadonlyMap<string, Rule> = new Map([
  ...Object.entries(LIBPQ),
  // node-postgres
  ...all(
    DRIVER,
    `statement_timeout query_timeout lock_timeout idle_in_transaction_session_timeout keepAlive
    keepAliveInitialDelayMillis idleTimeoutMillis maxUses min enableChannelBinding`,
  ),
  ...all(IGNORED, 'uselibpqcompat connectionTimeoutMillis database max'),
  // Prisma and Supabase
  ...all(
    IGNORED,
    'schema pgbouncer connection_limit pool_timeout socket_timeout statement_cache_size supa',
  ),
  // JDBC and pgx
  ...all(
    IGNORED,
    `ApplicationName currentSchema connectTimeout socketTimeout tcpKeepAlive prepareThreshold
    targetServerType search_path timezone TimeZone pool_max_conns pool_min_conns`,
  ),
]);

type HonouredName = {
  [Name in keyof typeof LIBPQ]: (typeof LIBPQ)[Name]['use'] extends 'honoured' ? Name : never;
}[keyof typeof LIBPQ];

export type Settings = { readonly [Name in HonouredName]?: string };
export type Environment = Readonly<Record<string, string | undefined>>;

export interface PostgresParameters {
  /** The honoured parameters of the URL. */
  readonly inUrl: Settings;
  /** The same, completed from the environment. */
  readonly settings: Settings;
  /** The URL with only the parameters that node-postgres reads. */
  readonly driverUrl: string;
}

interface Parameter {
  readonly name: string;
  readonly value: string;
  /** The parameter as it is written in the URL. */
  readonly text: string;
}

/**
 * Reads the parameters of a URL and the `PG…` variables. An empty value counts as absent, and of
 * repeated parameters the last counts.
 * Errors: a message for an unknown parameter or an unsupported value. It never has a password.
 */
export function readParameters(url: string, env: Environment): Result<PostgresParameters, string> {
  const [, start = '', query = ''] = /^([^?#]*)(?:\?([^#]*))?/.exec(url) ?? [];
  const given = query
    .split('&')
    .flatMap((text) =>
      [...new URLSearchParams(text)].map(([name, value]) => ({ name, value, text })),
    );
  const inUrl = Object.fromEntries(
    given.filter(({ value }) => value !== '').map(({ name, value }) => [name, value]),
  );
  const inEnv = Object.fromEntries(
    [...RULES].flatMap(([name, { variable }]) =>
      variable !== undefined && env[variable] ? [[name, env[variable]]] : [],
    ),
  );
  const settings = { ...inEnv, ...inUrl };
  const fault = unknownName(given) ?? hiddenName(url) ?? unsupportedValue(settings, inUrl);
  if (fault !== undefined) return refuse(fault);
  const passed = given.filter(({ name }) => RULES.get(name)?.use === 'driver');
  return ok({ inUrl, settings, driverUrl: `${start}?${passed.map(({ text }) => text).join('&')}` });
}

function unknownName(given: readonly Parameter[]): string | undefined {
  const at = given.findIndex(({ name }) => !RULES.has(name));
  const name = given[at]?.name;
  if (name === undefined) return undefined;
  // The name may be the rest of a password that has an & in it.
  if (given[at - 1]?.name.endsWith('password'))
    return 'the URL has an unknown parameter after the password; correct it, or write an & in the password as %26';
  const [nearest] = nearestNames(name.toLowerCase(), Object.keys(LIBPQ));
  return `the URL has the unknown parameter ${name}; use the name that psql has for it (the most similar is ${nearest})`;
}

/** Finds a parameter that a wrong separator has made part of a value, or of a fragment. */
function hiddenName(url: string): string | undefined {
  const rest = url.slice(url.search(/[?#]|$/)).replace(/^\?/, '');
  const [, fragment = ''] = /#(.*)/.exec(rest) ?? [];
  const names = [...rest.matchAll(/[?;#,](\w+)=/g), ...fragment.matchAll(/[&](\w+)=/g)];
  const name = names
    .map((match) => match[1] ?? '')
    .find((found) => ['honoured', 'refused'].includes(RULES.get(found)?.use ?? ''));
  return (
    name &&
    `${name} is not a parameter where it stands in the URL; separate parameters with &, and write # as %23`
  );
}

function unsupportedValue(settings: Environment, inUrl: Environment): string | undefined {
  for (const [name, value = ''] of Object.entries(settings)) {
    const { valid, variable } = RULES.get(name) ?? {};
    if (valid === undefined || valid[0].test(value)) continue;
    return `${name in inUrl ? name : variable} has a value that is not supported; ${valid[1]}`;
  }
  return undefined;
}
