/** The location of a journal. */
export type JournalPlace =
  | {
      readonly kind: 'file';
      readonly path: string;
      /** Once the data in the file exceeds this size, new entries replace the oldest. Usage goes last. */
      readonly maxBytes?: number | undefined;
    }
  | {
      readonly kind: 'postgres';
      /** The URL may contain a password. Use `shownPlace` to display it. */
      readonly url: string;
      /**
       * File with the password, read for each new connection. It overrides the password in the URL.
       */
      readonly passwordFile?: string | undefined;
    }
  /** A journal stored by another process, `operator journal serve`. */
  | {
      readonly kind: 'http';
      readonly url: string;
      /** File with the bearer token, read on each call. */
      readonly tokenFile?: string | undefined;
      /** File with the CA certificates to trust. If absent, the public CAs are trusted. */
      readonly caFile?: string | undefined;
      /** Expected name in the server's certificate. Defaults to the host of the URL. */
      readonly tlsName?: string | undefined;
    };

/** A journal location that this process writes to directly. */
export type SqlPlace = Exclude<JournalPlace, { readonly kind: 'http' }>;

/**
 * Describes a valid journal location, for use in error messages. These messages never repeat the
 * input, which may contain a password.
 */
export const PLACE_RULE =
  'a file such as /var/lib/mezzo/journal.db, or the URL of a PostgreSQL database such as postgres://mezzo@db.example.com/mezzo (in a password, write % @ : / ? # as %25 %40 %3A %2F %3F %23)';

const POSTGRES = /^(postgres(?:ql)?:\/\/)([^/?#]*)(\/[^?#]*)?/;
/** Matches an HTTP journal URL, which must not contain a user name or password. */
const HTTP = /^https?:\/\/[^/?#@]+\/?$/;

/**
 * Parses a journal location. Returns undefined if the text is neither a file path nor a supported
 * URL.
 */
export function placeOf(text: string): JournalPlace | undefined {
  if (text === '') return undefined;
  if (!/^[A-Za-z][A-Za-z0-9+.-]+:/.test(text)) return { kind: 'file', path: text };
  if (HTTP.test(text)) return URL.canParse(text) ? { kind: 'http', url: text } : undefined;
  const [start, scheme = '', authority = ''] = POSTGRES.exec(text) ?? [];
  // An @ after the host means that the password contains /, ? or #. Part of the password would then
  // be read as the host or the database.
  if (start === undefined || text.slice(scheme.length + authority.length).includes('@'))
    return undefined;
  // The host may be empty and given as a parameter instead:
  // `postgres:///mezzo?host=/run/postgresql`.
  if (!hostsIn(authority).every((host) => URL.canParse(`${scheme}${host || 'localhost'}`)))
    return undefined;
  return { kind: 'postgres', url: text };
}

const hostsIn = (authority: string): readonly string[] =>
  authority.slice(authority.lastIndexOf('@') + 1).split(',');

/** Splits a PostgreSQL URL that lists several hosts into one URL per host. */
export function urlPerHost(url: string): readonly string[] {
  const [, scheme = '', authority = ''] = POSTGRES.exec(url) ?? [];
  const user = authority.slice(0, authority.lastIndexOf('@') + 1);
  const rest = url.slice(scheme.length + authority.length);
  return hostsIn(authority).map((host) => `${scheme}${user}${host}${rest}`);
}

/**
 * Formats a location for display. It omits the password and the URL parameters, which may also
 * contain a password.
 */
export function shownPlace(place: JournalPlace): string {
  if (place.kind === 'file') return place.path;
  if (place.kind === 'http') return place.url;
  const [, scheme = '', authority = '', database = ''] = POSTGRES.exec(place.url) ?? [];
  const end = authority.lastIndexOf('@');
  const [user = ''] = authority.slice(0, Math.max(0, end)).split(':');
  return `${scheme}${user === '' ? '' : `${user}@`}${authority.slice(end + 1)}${database}`;
}
