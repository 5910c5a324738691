import { ok, type Result, refuse } from '../../../../common/model/result.ts';
import type { JournalPlace } from './journalPlace.ts';
import {
  type Environment,
  type PostgresParameters,
  readParameters,
  type Settings,
} from './postgresParameters.ts';

/** The protection of a connection: no TLS, TLS, a trusted issuer too, or the host's name too. */
export type Protection = 'plain' | 'encrypted' | 'issuer' | 'full';

interface Mode {
  readonly withoutCa: readonly Protection[];
  readonly withCa: readonly Protection[];
}

/**
 * The connections that each `sslmode` tries, in order, without and with `sslrootcert`. Stricter than
 * libpq in one point: a URL that names a CA never falls back to a plain connection.
 * Source: PostgreSQL documentation, libpq, "SSL Support". `no-verify` is a mode of node-postgres.
 */
const MODES: ReadonlyMap<string, Mode> = new Map([
  ['disable', { withoutCa: ['plain'], withCa: ['plain'] }],
  ['allow', { withoutCa: ['plain', 'encrypted'], withCa: ['issuer'] }],
  ['prefer', { withoutCa: ['encrypted', 'plain'], withCa: ['issuer'] }],
  ['require', { withoutCa: ['encrypted'], withCa: ['issuer'] }],
  ['no-verify', { withoutCa: ['encrypted'], withCa: ['encrypted'] }],
  // Anyone can get a certificate from a public CA, so there the name must match.
  ['verify-ca', { withoutCa: ['full'], withCa: ['issuer'] }],
  ['verify-full', { withoutCa: ['full'], withCa: ['full'] }],
]);

/** The values of `ssl` that stand for a mode. */
const SSL_MODES: ReadonlyMap<string | undefined, string> = new Map([
  ['true', 'verify-full'],
  ['1', 'verify-full'],
  ['0', 'disable'],
]);

/** Returns the mode that the user chose. Other TLS parameters without a mode verify everything. */
function chosenMode({ inUrl, settings }: PostgresParameters): string | undefined {
  const { sslmode, ssl, sslrootcert, sslcert, sslkey, sslnegotiation } = inUrl;
  if (settings.sslrootcert === 'system' || ssl?.startsWith('verify')) return 'verify-full';
  if (sslmode) return sslmode;
  if (sslrootcert || sslcert || sslkey || sslnegotiation === 'direct') return 'verify-full';
  const fallback = settings.requiressl === '1' ? 'require' : undefined;
  return SSL_MODES.get(ssl) ?? settings.sslmode ?? fallback;
}

/** Returns the parameter that rules out a plain connection, whatever the mode. */
function demandForTls({ inUrl, settings }: PostgresParameters): string | undefined {
  if (settings.channel_binding === 'require') return 'channel_binding=require';
  if (settings.sslnegotiation === 'direct') return 'sslnegotiation=direct';
  if (inUrl.requiressl === '1') return 'requiressl=1';
  return /^(true|1|require|.*verify.*)$/.test(inUrl.ssl ?? '') ? `ssl=${inUrl.ssl}` : undefined;
}

/** A misspelt mode verifies everything. */
const triesOf = (mode: string, { sslrootcert }: Settings): readonly Protection[] =>
  MODES.get(mode)?.[sslrootcert ? 'withCa' : 'withoutCa'] ?? ['full'];

/**
 * Returns the connections to try, in order. PostgreSQL offers no TLS on a Unix socket.
 * Errors: a message if the mode would make another parameter ineffective.
 */
export function protectionsOf(
  parameters: PostgresParameters,
  isSocket: boolean,
): Result<readonly Protection[], string> {
  const { settings } = parameters;
  const mode = chosenMode(parameters) ?? 'prefer';
  const demand = demandForTls(parameters);
  if (mode === 'disable' && demand !== undefined)
    return refuse(`${demand} needs TLS, which is disabled; set sslmode=verify-full`);
  if (mode === 'disable' || (isSocket && !demand && ['allow', 'prefer'].includes(mode)))
    return ok(['plain']);
  const tries = triesOf(mode, settings);
  if ((settings.sslcrl || settings.sslcrldir) && tries.includes('encrypted'))
    return refuse(
      'a revocation list has no effect unless the certificate is verified; set sslmode=verify-full',
    );
  // A server with too old a version of TLS must not get a plain connection instead.
  const needsTls = demand !== undefined || settings.ssl_min_protocol_version?.endsWith('1.3');
  return ok(needsTls ? tries.filter((protection) => protection !== 'plain') : tries);
}

/** Returns a warning if the URL names a mode that does not verify the server fully. */
export function tlsWarningOf(place: JournalPlace, env: Environment): string | undefined {
  const parameters = place.kind === 'postgres' ? readParameters(place.url, env) : undefined;
  if (!parameters?.ok) return undefined;
  const mode = chosenMode(parameters.value);
  if (mode === undefined || mode === 'disable' || mode === 'no-verify') return undefined;
  const [first] = triesOf(mode, parameters.value.settings);
  if (first === 'full') return undefined;
  const unchecked = first === 'issuer' ? 'host name' : 'certificate';
  return `with sslmode=${mode} the ${unchecked} of the journal's database is not verified; set sslmode=verify-full to verify it`;
}
