import type { IncomingMessage, ServerResponse } from 'node:http';
import { valuesOf } from '../../console/server/feed/feedRows.ts';
import type { LogLine, RunEvents, RunRequest, TableChange } from '../../console/wire.ts';
import type { Mood } from './options.ts';
import { createRandom, type Random } from './world/random.ts';
import { type Agent, type Job, MADE_VERSION, type World } from './world/types.ts';

function open(response: ServerResponse): (event: string, data: unknown, id?: string) => void {
  response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
  return (event, data, id) => {
    const position = id === undefined ? '' : `id: ${id}\n`;
    response.write(`${position}event: ${event}\ndata: ${JSON.stringify(data)}\n\n`);
  };
}

interface Followed {
  readonly world: World;
  readonly mood: Mood;
  readonly changes: number;
}

/** Some rows of a table, with a slightly different usage. */
function varied(all: readonly (Job | Agent)[], count: number, random: Random): (Job | Agent)[] {
  return Array.from({ length: count }, () => {
    const row = random.pick(all);
    const cpus = (row.used?.['cpus'] ?? 0) * (0.97 + random.next() * 0.06);
    row.used = { ...row.used, cpus: Math.min(Math.round(cpus), row.allocated['cpus'] ?? 0) };
    return row;
  });
}

/**
 * Sends some changed jobs and agents each second, always with the jobs that a page has written: it waits for its own
 * change.
 */
export function followRows(
  { world, mood, changes }: Followed,
  query: URLSearchParams,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const send = open(response);
  const random = createRandom(11);
  const tables = (query.get('of') ?? '').split(',');
  const isAway = mood === 'away';
  send('state', {
    operator: isAway ? 'away' : 'live',
    since: Date.now() - (isAway ? 40_000 : 9e6),
    ...(isAway ? { cause: 'no replica leads' } : {}),
  });
  if (isAway) return;
  let position = 1;
  const timer = setInterval(() => {
    const data = (['jobs', 'agents'] as const).flatMap((table): readonly TableChange[] => {
      const all = [...world[table].values()];
      if (!tables.includes(table) || all.length === 0) return [];
      const written = table === 'jobs' ? [...world.jobs.values()].filter(isWritten) : [];
      const rows = [...varied(all, changes, random), ...written];
      return [{ table, rows: rows.map((row) => valuesOf(table, row)), gone: [] }];
    });
    position += 1;
    if (data.length > 0) send('change', data, `1-${position}`);
  }, 1_000);
  request.on('close', () => clearInterval(timer));
}

const isWritten = ({ version }: Job): boolean => version !== MADE_VERSION;

const LINES = [
  'listening on :8080',
  '\u001b[32mINFO\u001b[0m order 48113 accepted',
  '\u001b[32mINFO\u001b[0m order 48114 accepted',
  '\u001b[33mWARN\u001b[0m payments:8443 is slow: 1,912 ms',
  'GET /healthz 200 1 ms',
  '\u001b[1;31mERROR\u001b[0m cannot reach payments:8443: connection refused',
  'retrying in 500 ms <b>not bold</b>',
  'no invoice named \u202efdp.exe',
];

interface FollowedLogs {
  readonly pods: readonly string[];
  /** Lines of all Pods together. */
  readonly perSecond: number;
}

/** Logs with colours, with markup that must stay text, and with a character that reverses the text after it. */
export function followLogs(
  { pods, perSecond }: FollowedLogs,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const send = open(response);
  let count = 0;
  const line = (time: number): LogLine => {
    count += 1;
    return { pod: pods[count % pods.length] ?? '', time, line: LINES[count % LINES.length] ?? '' };
  };
  for (const pod of pods) send('pod', { pod, state: 'open' });
  const nowMs = Date.now();
  send(
    'lines',
    Array.from({ length: 80 }, (_, index) => line(nowMs - (80 - index) * 730)),
  );
  const everyMs = Math.max(100, 1_000 / perSecond);
  const atOnce = Math.round((perSecond * everyMs) / 1_000);
  const timer = setInterval(
    () =>
      send(
        'lines',
        Array.from({ length: atOnce }, () => line(Date.now())),
      ),
    everyMs,
  );
  request.on('close', () => clearInterval(timer));
}

/** Repeats the command, as a shell that only knows `echo`. */
export function runCommand(asked: unknown, response: ServerResponse): void {
  const { command } = asked as RunRequest;
  const send = open(response);
  send('output', { text: `${command}\n`, of: 'output' } satisfies RunEvents['output']);
  send('output', { text: '\u001b[31mnot found\u001b[0m\n', of: 'errors' });
  send('end', { code: 127 } satisfies RunEvents['end']);
  response.end();
}
