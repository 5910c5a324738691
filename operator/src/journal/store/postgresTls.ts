import type { JournalPlace } from './journalPlace.ts';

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

type Environment = Readonly<Record<string, string | undefined>>;
const parametersOf = (url: string): Environment =>
  Object.fromEntries(new URLSearchParams(/\?([^#]*)/.exec(url)?.[1]));

/** Returns the mode that the user chose. Other TLS parameters without a mode verify everything. */
function chosenMode(url: string, env: Environment): string | undefined {
  const { sslmode, ssl, sslrootcert, sslcert, sslkey, sslnegotiation } = parametersOf(url);
  if (sslrootcert === 'system') return 'verify-full';
  if (sslmode) return sslmode;
  if (sslrootcert || sslcert || sslkey || sslnegotiation === 'direct') return 'verify-full';
  if (ssl === 'true' || ssl === '1') return 'verify-full';
  return ssl === '0' ? 'disable' : env['PGSSLMODE'] || undefined;
}

/** Returns the connections to try for a URL, in order. A misspelled mode verifies everything. */
export function protectionsOf(url: string, env: Environment): readonly Protection[] {
  const mode = MODES.get(chosenMode(url, env) ?? 'prefer');
  return mode?.[parametersOf(url)['sslrootcert'] ? 'withCa' : 'withoutCa'] ?? ['full'];
}

/** Returns a warning if the URL has a mode that verified more in release 0.1.0 than it does now. */
export function tlsWarningOf(place: JournalPlace, env: Environment): string | undefined {
  if (place.kind !== 'postgres') return undefined;
  const mode = chosenMode(place.url, env);
  const [first] = protectionsOf(place.url, env);
  if (mode === undefined || mode === 'disable' || mode === 'no-verify' || first === 'full')
    return undefined;
  const unchecked = first === 'issuer' ? 'host name' : 'certificate';
  return `with sslmode=${mode} the ${unchecked} of the journal's database is not verified; set sslmode=verify-full to verify it`;
}
