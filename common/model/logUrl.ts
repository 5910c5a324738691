import { isoTime } from './timestamps.ts';

/** A task, as far as a log store needs to know it. */
export interface LoggedTask {
  readonly namespace: string;
  readonly pod: string;
  /** Name of the task's job; empty for the task of a framework. */
  readonly job: string;
  readonly agent: string;
  readonly createdMs: number;
  /** The current time if the task still runs. */
  readonly endedMs: number;
}

/** Widens the time range, because the clocks of nodes and log stores differ. */
const MARGIN_MS = 60_000;
const MAX_LENGTH = 4_096;

const VALUES = new Map<string, (task: LoggedTask) => string | number>([
  ['namespace', ({ namespace }) => namespace],
  ['pod', ({ pod }) => pod],
  ['job', ({ job }) => job],
  ['agent', ({ agent }) => agent],
  ['from', ({ createdMs }) => isoTime(createdMs - MARGIN_MS)],
  ['to', ({ endedMs }) => isoTime(endedMs + MARGIN_MS)],
  ['fromMs', ({ createdMs }) => Math.floor(createdMs - MARGIN_MS)],
  ['toMs', ({ endedMs }) => Math.floor(endedMs + MARGIN_MS)],
]);

/** Other braces stay, because the URLs of Grafana contain JSON and LogQL. */
const PLACEHOLDER = /\{([\w.-]+)\}/g;

/** Says what is wrong with a template, to follow its name. Undefined if it is valid. */
export function logUrlFault(template: string): string | undefined {
  const [, host] = /^https?:\/\/([^/\\?#]+)/.exec(template) ?? [];
  if (host === undefined) return 'must begin with http:// or https:// and a host';
  if (template.length > MAX_LENGTH) return `must have at most ${MAX_LENGTH} characters`;
  if (host.includes('@')) return 'must have no user name or password, because all users see it';
  if (host.includes('{')) return 'must have no placeholder in its host';
  if (!URL.canParse(template)) return `has the invalid host or port ${host}`;
  const names = [...template.matchAll(PLACEHOLDER)].map(([, name = '']) => name);
  const unknown = names.find((name) => !VALUES.has(name));
  const choices = [...VALUES.keys()].map((name) => `{${name}}`).join(', ');
  if (unknown !== undefined) return `has the unknown placeholder {${unknown}}; use ${choices}`;
  return names.length === 0 ? `has no placeholder; use ${choices}` : undefined;
}

/** Also encodes the characters that `encodeURIComponent` leaves, such as quotes. */
const encoded = (value: string | number): string =>
  encodeURIComponent(value).replaceAll(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);

/** Returns a task's address in the user's log store; undefined without a valid template. */
export function logUrlOf(template: string | undefined, task: LoggedTask): string | undefined {
  if (template === undefined || logUrlFault(template) !== undefined) return undefined;
  const fill = (_match: string, name: string): string => encoded(VALUES.get(name)?.(task) ?? '');
  return new URL(template.replaceAll(PLACEHOLDER, fill)).href;
}
