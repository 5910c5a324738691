/** Where a journal is kept. */
export type JournalPlace =
  | {
      readonly kind: 'file';
      readonly path: string;
      /** Once the file contains this much, new entries replace the oldest. */
      readonly maxBytes?: number | undefined;
    }
  | {
      readonly kind: 'postgres';
      /** May have a password in it: show `shownPlace` instead. */
      readonly url: string;
      /** Read at each new connection; wins over the URL's. */
      readonly passwordFile?: string | undefined;
    }
  /** Another process keeps it: `operator journal serve`. */
  | {
      readonly kind: 'http';
      readonly url: string;
      /** Has the bearer token; read at each call. */
      readonly tokenFile?: string | undefined;
      /** Has the authorities to trust; absent: the public ones. */
      readonly caFile?: string | undefined;
      /** Name in its certificate; absent: that of the URL. */
      readonly tlsName?: string | undefined;
    };

/** A place that this process writes itself. */
export type SqlPlace = Exclude<JournalPlace, { readonly kind: 'http' }>;

/** What a place must look like, for refusals. They never repeat what was typed, which may have a password in it. */
export const PLACE_RULE =
  'a file such as /var/lib/mezzo/journal.db, or the URL of a PostgreSQL database such as postgres://mezzo@db.example.com/mezzo (in a password, write % @ : / ? # as %25 %40 %3A %2F %3F %23)';

const POSTGRES = /^(postgres(?:ql)?:\/\/)([^/?#]*)(\/[^?#]*)?/;
/** Without a name or password, which it never has. */
const HTTP = /^https?:\/\/[^/?#@]+\/?$/;

/** Undefined for what is neither a file nor such a URL. */
export function placeOf(text: string): JournalPlace | undefined {
  if (text === '') return undefined;
  if (!/^[A-Za-z][A-Za-z0-9+.-]+:/.test(text)) return { kind: 'file', path: text };
  if (HTTP.test(text)) return URL.canParse(text) ? { kind: 'http', url: text } : undefined;
  const [start, scheme = '', authority = ''] = POSTGRES.exec(text) ?? [];
  // A later @ means that the password contains / ? or #, and part of it would be read as host or database.
  if (start === undefined || text.slice(scheme.length + authority.length).includes('@'))
    return undefined;
  // Without a host, it is in a parameter: `postgres:///mezzo?host=/run/postgresql`.
  const host = authority.slice(authority.lastIndexOf('@') + 1);
  if (!URL.canParse(`${scheme}${host || 'localhost'}`)) return undefined;
  return { kind: 'postgres', url: text };
}

/** The place for people to read: no password, nor parameters, which may have one too. */
export function shownPlace(place: JournalPlace): string {
  if (place.kind === 'file') return place.path;
  if (place.kind === 'http') return place.url;
  const [, scheme = '', authority = '', database = ''] = POSTGRES.exec(place.url) ?? [];
  const end = authority.lastIndexOf('@');
  const [user = ''] = authority.slice(0, Math.max(0, end)).split(':');
  return `${scheme}${user === '' ? '' : `${user}@`}${authority.slice(end + 1)}${database}`;
}
