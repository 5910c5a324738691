import { type Answer, type Call, type CommandEntry, NO_HEADERS, UsageError } from '../command.ts';
import { OPERATOR_OPTIONS, withOperator } from '../operator/askOperator.ts';
import { type Column, formatTable, remark } from '../table.ts';
import { durationMsIn } from './durationMsIn.ts';
import { parseJournalName } from './journalName.ts';
import {
  type JournalEntry,
  type JournalFilter,
  NO_JOURNAL,
  newestFirst,
  numberOf,
  readJournal,
  timeOf,
} from './readJournal.ts';

const DEFAULT_COUNT = 50;
/** Kinds of entries that may belong to no namespace. */
const CLUSTER_KINDS: ReadonlySet<unknown> = new Set(['agent', 'cluster', 'use', 'gap']);

const columns = (isEverywhere: boolean): readonly Column<JournalEntry>[] => [
  ['TIME', timeOf],
  ['OBJECT', ({ subject }) => subject],
  ['NAMESPACE', ({ namespace }) => namespace, isEverywhere ? 'minor' : 'wide'],
  ['KIND', ({ kind }) => kind, 'minor'],
  ['STATUS', ({ status }) => status],
  ['BY', ({ details }) => details['by']],
  ['MESSAGE', ({ message }) => message, 'text'],
];

function parseTime(option: string, text: string, now: Date): string {
  const ms = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : now.getTime() - durationMsIn(text);
  if (!Number.isNaN(ms)) return new Date(ms).toISOString();
  throw new UsageError(
    `--${option} ${text} is neither a duration such as 2h nor a time such as 2026-01-31T08:00:00Z`,
  );
}

function filterOf({ options: { kind, role, since, until }, now }: Call): JournalFilter {
  return {
    ...(typeof kind === 'string' && { kind }),
    ...(typeof role === 'string' && { role }),
    ...(typeof since === 'string' && { since: parseTime('since', since, now) }),
    ...(typeof until === 'string' && { until: parseTime('until', until, now) }),
  };
}

function jobFilters(name: string, namespace: string): readonly JournalFilter[] {
  const { kinds, plain } = parseJournalName(name);
  return kinds.map((kind) => ({ job: `${kind}/${namespace}/${plain}` }));
}

async function list(call: Call): Promise<Answer> {
  const {
    cluster,
    args: [name],
    options,
    style,
  } = call;
  const filter = filterOf(call);
  const count = numberOf('last', options['last'], 1) ?? DEFAULT_COUNT;
  const isEverywhere = options['allNamespaces'] === true || CLUSTER_KINDS.has(options['kind']);
  const namespace = await cluster.namespace();
  const scope = isEverywhere ? {} : { namespace };
  const entries = await withOperator(call, {
    work: async (ask) => {
      const read = (more: JournalFilter) => readJournal(ask, { ...filter, ...more }, { count });
      if (name === undefined) return await read(scope);
      const filters = isEverywhere ? [] : jobFilters(name, namespace);
      const ofJob = (await Promise.all(filters.map(read))).flat();
      if (ofJob.length > 0) return newestFirst(ofJob).slice(0, count);
      return await read({ ...scope, subject: name.slice(name.indexOf('/') + 1) });
    },
    absent: NO_JOURNAL,
  });
  const none = `no entries match${isEverywhere ? '' : ` in namespace ${namespace}; -A searches everywhere`}`;
  const table = formatTable(columns(isEverywhere), entries, style);
  return { text: entries.length === 0 ? remark(none, style) : table, data: entries };
}

export const LIST_COMMAND: CommandEntry = {
  usage: 'journal list [name]',
  does: 'entries of the journal, newest first: all, or those of a job and its tasks, or of another object',
  options: [
    ['--kind <kind>', 'task, job, cron, preemption, framework, agent, cluster, use or gap'],
    ['--role <path>', 'entries of one role'],
    ['--since <time>', 'a duration before now, such as 2h, or a time such as 2026-01-31T08:00:00Z'],
    ['--until <time>', 'end of the period, in the same form'],
    ['--last <count>', `number of entries; default ${DEFAULT_COUNT}`],
    [
      '-A, --all-namespaces',
      'all namespaces, nodes and roles; a name then matches only the object itself',
    ],
    NO_HEADERS,
    ...OPERATOR_OPTIONS,
  ],
  run: list,
};
