import { LABEL } from '../../../common/model/labels.ts';
import { runIn } from '../../../common/schema/cronRun.ts';
import type { Cluster } from '../cluster.ts';
import { type Call, type CommandEntry, type Options, UsageError } from '../command.ts';
import { parseOwnerName } from '../guest/ownerName.ts';
import { jobKindsIn, parseJobName } from '../job/findJob.ts';
import type { KubeObject } from '../objects.ts';
import { type Ask, OPERATOR_OPTIONS, withOperator } from '../operator/askOperator.ts';
import { type Column, formatTable } from '../table.ts';

/** An entry of the journal, as the operator sends it. */
export interface JournalEntry {
  readonly timestamp: string;
  readonly job: string;
  readonly status: string;
  readonly message: string;
  readonly details: { readonly [name: string]: string | number };
}

interface JournalPage {
  readonly entries: readonly JournalEntry[];
  readonly next?: string;
}

const ENDS: ReadonlySet<string> = new Set(['FINISHED', 'FAILED', 'KILLED', 'LOST']);
const DEFAULT_COUNT = 20;
const MAX_OPTION_VALUE = 100_000;
const PAGE = 1_000;
/** Maximum number of log lines shown per task. `--output` includes all recorded lines. */
const MAX_LINES = 10;
/** Maximum number of cron job runs whose tasks are listed. */
const MAX_RUNS = 100;

const COLUMNS: readonly Column<JournalEntry>[] = [
  ['ENDED', ({ timestamp }) => timestamp.replace(/\.\d+Z$/, 'Z')],
  ['INSTANCE', ({ details }) => details['instance'] ?? details['pod']],
  ['STATE', ({ status }) => status],
  ['REASON', ({ details }) => details['reason']],
  ['AGENT', ({ details }) => details['agent']],
  ['MESSAGE', ({ message }) => message],
];

const RUN: Column<JournalEntry> = ['RUN', ({ job }) => job.slice(job.lastIndexOf('/') + 1)];

/**
 * Formats ended tasks as a table. Each row is followed by the task's last log lines, unless the
 * row's message already contains those lines.
 */
export function formatEnds(ends: readonly JournalEntry[], columns = COLUMNS): string {
  const [titles = '', ...rows] = formatTable(columns, ends).split('\n');
  return [titles, ...rows.flatMap((row, index) => [row, ...lastLinesOf(ends[index])])].join('\n');
}

function lastLinesOf(end: JournalEntry | undefined): readonly string[] {
  const lines = String(end?.details['lastLines'] ?? '')
    .trimEnd()
    .split('\n');
  return lines.length === 1 ? [] : lines.slice(-MAX_LINES).map((line) => `    ${line}`);
}

interface HistoryFilter {
  readonly count: number;
  readonly instance: number | undefined;
}

const isOf = ({ details }: JournalEntry, instance: number | undefined): boolean =>
  instance === undefined || details['instance'] === instance;

/** Returns the most recently ended tasks of a job, newest first. */
export async function endsIn(
  ask: Ask,
  job: string,
  { count, instance }: HistoryFilter,
): Promise<readonly JournalEntry[]> {
  const ends: JournalEntry[] = [];
  const query = new URLSearchParams({ kind: 'task', job, limit: String(PAGE) });
  for (;;) {
    const { entries, next } = await ask<JournalPage>(`/api/journal?${query.toString()}`);
    for (const entry of entries)
      if (ENDS.has(entry.status) && isOf(entry, instance)) ends.push(entry);
    if (ends.length >= count || next === undefined) return ends.slice(0, count);
    query.set('after', next);
  }
}

/**
 * Returns the runs of a cron job, newest first. The journal names those that were deleted;
 * `kept` lists the AdhocJobs that still exist.
 */
export async function runsIn(
  ask: Ask,
  cron: string,
  kept: readonly KubeObject[],
): Promise<readonly string[]> {
  const query = new URLSearchParams({ kind: 'cron', job: cron, limit: String(PAGE) });
  const { entries } = await ask<JournalPage>(`/api/journal?${query.toString()}`);
  const runs = [
    ...kept.map(({ metadata }) => ({ name: metadata.name, at: metadata.creationTimestamp ?? '' })),
    ...entries.map(({ message, timestamp }) => ({ name: runIn(message), at: timestamp })),
  ].toSorted((left, right) => (left.at < right.at ? 1 : -1));
  return [...new Set(runs.flatMap(({ name }) => name ?? []))].slice(0, MAX_RUNS);
}

interface CronJobRef {
  readonly cluster: Cluster;
  readonly namespace: string;
  readonly name: string;
}

/** Returns the ended tasks of a cron job's runs. Each run is a separate job. */
async function endsOfRuns(
  ask: Ask,
  { cluster, namespace, name }: CronJobRef,
  wanted: HistoryFilter,
): Promise<readonly JournalEntry[]> {
  const selector = `--selector=${LABEL.cronJob}=${name}`;
  // A caller who may not list jobs still gets the runs that the journal names.
  const kept = await cluster.list('adhocjobs.mezzo.dev', selector).catch(() => []);
  const ends: JournalEntry[] = [];
  for (const run of await runsIn(ask, `CronJob/${namespace}/${name}`, kept)) {
    ends.push(...(await endsIn(ask, `AdhocJob/${namespace}/${run}`, wanted)));
    if (ends.length >= wanted.count) break;
  }
  return ends;
}

const NO_JOURNAL =
  'the operator has no journal, so ended tasks are not recorded; start it with --journal, or set the chart value ' +
  'journal.store.enabled';

function numberOf(option: string, text: Options[string], least: number): number | undefined {
  if (typeof text !== 'string') return undefined;
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= least && value <= MAX_OPTION_VALUE) return value;
  throw new UsageError(`--${option} must be a whole number from ${least} to ${MAX_OPTION_VALUE}`);
}

/**
 * Prints the task history. Needs only the job name, so it also works for deleted jobs. A name
 * without a kind may refer to a cron job.
 */
async function history(call: Call) {
  const [name = ''] = call.args;
  const owner = parseOwnerName(name);
  const isOwner = jobKindsIn(name).length === 0 && /^[A-Z]/.test(owner.kind);
  const { kinds, plain } = isOwner
    ? { kinds: [owner.kind], plain: owner.name }
    : parseJobName(name);
  const wanted = {
    count: numberOf('last', call.options['last'], 1) ?? DEFAULT_COUNT,
    instance: numberOf('instance', call.options['instance'], 0),
  };
  const namespace = await call.cluster.namespace();
  const keyOf = (kind: string): string => `${kind}/${namespace}/${plain}`;
  const found = await withOperator(call, {
    work: async (ask) => {
      const own = await Promise.all(kinds.map((kind) => endsIn(ask, keyOf(kind), wanted)));
      if (kinds.length === 1 || own.flat().length > 0) return own.flat();
      return await endsOfRuns(ask, { cluster: call.cluster, namespace, name: plain }, wanted);
    },
    absent: NO_JOURNAL,
  });
  const ends = found
    .toSorted((left, right) => (left.timestamp < right.timestamp ? 1 : -1))
    .slice(0, wanted.count);
  const none = `no ${isOwner ? 'admitted Pod' : 'task'} of ${plain} in namespace ${namespace} has ended since the journal was enabled`;
  const isOfRuns = ends.some(({ job }) => !job.endsWith(`/${plain}`));
  const text = formatEnds(ends, isOfRuns ? [RUN, ...COLUMNS] : COLUMNS);
  return { text: ends.length === 0 ? none : text, data: ends };
}

export const HISTORY_COMMAND: CommandEntry = {
  usage: 'task history <job>',
  does: 'when and why tasks ended, with their last log lines; works for deleted Pods and jobs too, for all runs of a cron job, and for the admitted Pods of an owner such as deployment/web',
  options: [
    ['--last <count>', `number of tasks; default ${DEFAULT_COUNT}`],
    ['--instance <number>', 'one instance only'],
    ...OPERATOR_OPTIONS,
  ],
  run: history,
};
