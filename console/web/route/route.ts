/**
 * Base path of all pages. A prefix is needed because root paths such as `/tasks` and `/roles` are
 * Mesos endpoints.
 */
export const BASE = '/console/';

/**
 * Route patterns below `BASE`. `:name` matches one segment; `*name` matches the rest of the path,
 * including slashes.
 */
const PAGES = {
  overview: '',
  jobs: 'jobs',
  job: 'jobs/:kind/:namespace/:name',
  tasks: 'tasks',
  task: 'tasks/:namespace/:pod',
  roles: 'roles',
  role: 'roles/*role',
  pools: 'pools',
  agents: 'agents',
  agent: 'agents/:agent',
  frameworks: 'frameworks',
  framework: 'frameworks/:namespace/:name',
  activity: 'activity',
  waste: 'waste',
  stages: 'stages',
  maintenance: 'maintenance',
  about: 'about',
} as const;
export type Page = keyof typeof PAGES;

export interface Route {
  readonly page: Page | 'unknown';
  readonly params: { readonly [name: string]: string };
}

/** Properties of every page. */
export type PageProps = Pick<Route, 'params'>;

const decoded = (part: string): string => {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
};

function match(pattern: string, path: string): Route['params'] | undefined {
  const wanted = pattern.split('/');
  const parts = path.split('/');
  const rest = wanted.at(-1)?.startsWith('*') === true;
  if (rest ? parts.length < wanted.length : parts.length !== wanted.length) return undefined;
  const params: { [name: string]: string } = {};
  for (const [index, part] of wanted.entries()) {
    const given = decoded(parts[index] ?? '');
    if (part.startsWith('*')) params[part.slice(1)] = parts.slice(index).map(decoded).join('/');
    else if (part.startsWith(':') && given !== '') params[part.slice(1)] = given;
    else if (part !== given) return undefined;
  }
  return params;
}

/** Returns the route for a URL path. */
export function routeOf(pathname: string): Route {
  const path = pathname.slice(BASE.length).replace(/\/$/, '');
  for (const [page, pattern] of Object.entries(PAGES)) {
    const params = match(pattern, path);
    if (params !== undefined) return { page: page as Page, params };
  }
  return { page: 'unknown', params: {} };
}

/**
 * URL-encodes a text, but leaves slashes unencoded so that role paths and job keys stay readable.
 */
const encoded = (text: string): string => encodeURIComponent(text).replaceAll('%2F', '/');

type Query = { readonly [name: string]: string | undefined };

/**
 * Builds the URL of a page, for example `hrefOf('jobs/ServiceJob/shop/checkout', {tab: 'yaml'})`.
 */
export function hrefOf(path: string, query: Query = {}): string {
  const text = queryText(query);
  return `${BASE}${encoded(path)}${text === '' ? '' : `?${text}`}`;
}

/** Omits empty values, so that the default page has the shortest address. */
function queryText(query: Query): string {
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined && value !== '');
  return pairs
    .map(([name, value = '']) => `${encodeURIComponent(name)}=${encoded(value)}`)
    .join('&')
    .replaceAll('%3A', ':')
    .replaceAll('%2C', ',')
    .replaceAll('%20', '+');
}

/** Returns the query string `search` with `changes` applied. */
export function withQuery(search: string, changes: Query): string {
  const query = { ...Object.fromEntries(new URLSearchParams(search)), ...changes };
  const text = queryText(query);
  return text === '' ? '' : `?${text}`;
}
