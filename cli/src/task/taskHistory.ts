import { runInStartedNote } from '../../../common/explain/storedPhrases.ts';
import { LABEL } from '../../../common/model/labels.ts';
import type { Cluster } from '../cluster.ts';
import { type Call, type CommandEntry, NO_HEADERS } from '../command.ts';
import { FoundCronJob, JobNotFound } from '../job/findJob.ts';
import { findTarget } from '../job/findTarget.ts';
import { parseJournalName } from '../journal/journalName.ts';
import {
  type JournalEntry,
  type JournalFilter,
  NO_JOURNAL,
  newestFirst,
  numberOf,
  readJournal,
  timeOf,
} from '../journal/readJournal.ts';
import type { KubeObject } from '../objects.ts';
import { type Ask, OPERATOR_OPTIONS, withOperator } from '../operator/askOperator.ts';
import { type Column, layOut, remark, type TableStyle } from '../table.ts';

const ENDS: ReadonlySet<string> = new Set(['FINISHED', 'FAILED', 'KILLED', 'LOST']);
const DEFAULT_COUNT = 20;
/** Maximum number of a cron job's entries that are searched for its runs. */
const MAX_CRON_ENTRIES = 1_000;
/** Maximum number of log lines shown per task. `--output` includes all recorded lines. */
const MAX_LINES = 10;
/** Maximum number of cron job runs whose tasks are listed. */
const MAX_RUNS = 100;

const COLUMNS: readonly Column<JournalEntry>[] = [
  ['ENDED', timeOf],
  ['INSTANCE', ({ details }) => details['instance'] ?? details['pod']],
  ['STATE', ({ status }) => status],
  ['REASON', ({ details }) => details['reason']],
  ['AGENT', ({ details }) => details['agent']],
  ['POD', ({ details }) => details['pod'], 'wide'],
  ['MESSAGE', ({ message }) => message, 'text'],
];

const RUN: Column<JournalEntry> = ['RUN', ({ job }) => job.slice(job.lastIndexOf('/') + 1)];

/**
 * Formats ended tasks as a table. Each row is followed by the task's last log lines, unless the
 * row's message already contains those lines.
 */
export function formatEnds(
  ends: readonly JournalEntry[],
  columns = COLUMNS,
  style?: TableStyle,
): string {
  const { header, row, footer } = layOut(columns, ends, style);
  if (style?.hasHeaders === false) return ends.map(row).join('\n');
  return [...header, ...ends.flatMap((end) => [row(end), ...lastLinesOf(end)]), ...footer].join(
    '\n',
  );
}

function lastLinesOf(end: JournalEntry): readonly string[] {
  const lines = String(end.details['lastLines'] ?? '')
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

/** Returns the most recently ended tasks that match the filter, newest first. */
export async function endsIn(
  ask: Ask,
  filter: JournalFilter,
  { count, instance }: HistoryFilter,
): Promise<readonly JournalEntry[]> {
  const keep = (entry: JournalEntry): boolean => ENDS.has(entry.status) && isOf(entry, instance);
  return await readJournal(ask, { kind: 'task', ...filter }, { count, keep });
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
  const entries = await readJournal(ask, { kind: 'cron', job: cron }, { count: MAX_CRON_ENTRIES });
  const runs = [
    ...kept.map(({ metadata }) => ({ name: metadata.name, at: metadata.creationTimestamp ?? '' })),
    ...entries.map(({ message, timestamp }) => ({
      name: runInStartedNote(message),
      at: timestamp,
    })),
  ].toSorted((left, right) => (left.at < right.at ? 1 : -1));
  return [...new Set(runs.flatMap(({ name }) => name ?? []))].slice(0, MAX_RUNS);
}

interface JobRef {
  readonly cluster: Cluster;
  readonly namespace: string;
  readonly name: string;
}

/** Returns the ended tasks of a cron job's runs. Each run is a separate job. */
async function endsOfRuns(
  ask: Ask,
  { cluster, namespace, name }: JobRef,
  wanted: HistoryFilter,
): Promise<readonly JournalEntry[]> {
  const selector = `--selector=${LABEL.cronJob}=${name}`;
  // A caller who may not list jobs still gets the runs that the journal names.
  const kept = await cluster.list('adhocjobs.mezzo.dev', selector).catch(() => []);
  const ends: JournalEntry[] = [];
  for (const run of await runsIn(ask, `CronJob/${namespace}/${name}`, kept)) {
    ends.push(...(await endsIn(ask, { job: `AdhocJob/${namespace}/${run}` }, wanted)));
    if (ends.length >= wanted.count) break;
  }
  return ends;
}

/** Returns false also if the user may not look the name up. */
const isAbsent = (cluster: Cluster, name: string): Promise<boolean> =>
  findTarget(cluster, name).then(
    () => false,
    (error: unknown) => error instanceof JobNotFound && !(error instanceof FoundCronJob),
  );

/** Returns the ended tasks of a job, or else of a cron job's runs, or else of a Pod. */
export async function endsOfName(
  ask: Ask,
  { cluster, namespace, name }: JobRef,
  wanted: HistoryFilter,
): Promise<readonly JournalEntry[]> {
  const { kinds, plain, isOwner } = parseJournalName(name);
  const jobs = kinds.map((kind) => ({ job: `${kind}/${namespace}/${plain}` }));
  const subject = { namespace, subject: plain };
  const ends = (await Promise.all(jobs.map((job) => endsIn(ask, job, wanted)))).flat();
  if (ends.length === 0 && kinds.includes('CronJob'))
    ends.push(...(await endsOfRuns(ask, { cluster, namespace, name: plain }, wanted)));
  if (ends.length === 0 && (name === plain || kinds.includes('Pod')))
    ends.push(...(await endsIn(ask, subject, wanted)));
  if (ends.length > 0 || isOwner || !(await isAbsent(cluster, name))) return ends;
  const traces = await Promise.all(
    [...jobs, subject].map((filter) => readJournal(ask, filter, { count: 1 })),
  );
  if (traces.flat().length > 0) return [];
  throw new Error(
    `there is no job ${plain} in namespace ${namespace}, and the journal shows none; mezzo job list -A shows all`,
  );
}

/**
 * Prints the task history. Needs only the job name, so it also works for deleted jobs. A name
 * without a kind may refer to a cron job.
 */
async function history(call: Call) {
  const [name = ''] = call.args;
  const { cluster, style } = call;
  const { plain, isOwner } = parseJournalName(name);
  const wanted = {
    count: numberOf('last', call.options['last'], 1) ?? DEFAULT_COUNT,
    instance: numberOf('instance', call.options['instance'], 0),
  };
  const namespace = await cluster.namespace();
  const found = await withOperator(call, {
    work: (ask) => endsOfName(ask, { cluster, namespace, name }, wanted),
    absent: NO_JOURNAL,
  });
  const ends = newestFirst(found).slice(0, wanted.count);
  const none = `no ${isOwner ? 'admitted Pod' : 'task'} of ${plain} in namespace ${namespace} has ended since the journal was enabled`;
  const isOfRuns = ends.some(({ job, subject }) => subject !== plain && !job.endsWith(`/${plain}`));
  const text = formatEnds(ends, isOfRuns ? [RUN, ...COLUMNS] : COLUMNS, style);
  return { text: ends.length === 0 ? remark(none, style) : text, data: ends };
}

export const HISTORY_COMMAND: CommandEntry = {
  usage: 'task history <job>',
  does: 'when and why tasks ended, with their last log lines; works for deleted Pods and jobs too, for all runs of a cron job, and for the managed Pods of an owner such as deployment/web',
  options: [
    ['--last <count>', `number of tasks; default ${DEFAULT_COUNT}`],
    ['--instance <number>', 'one instance only'],
    NO_HEADERS,
    ...OPERATOR_OPTIONS,
  ],
  run: history,
};
