import { yamlOf } from '../../../common/manifests/scalars.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { hasWorked, type Revision } from '../../../common/model/revisions.ts';
import { revisionHashOf } from '../../../common/model/templateHash.ts';
import { type Answer, type Call, type CommandEntry, listOf, NO_HEADERS } from '../command.ts';
import type { JobObject, KubeObject, PodObject, UpdateStatus } from '../objects.ts';
import { type Column, formatTable, remark, since } from '../table.ts';
import { wholeNumber } from './changes.ts';
import { orCron, type RunOnCron } from './findJob.ts';
import { findTarget, runsOf } from './findTarget.ts';
import { podsOf } from './podsOf.ts';
import { jobColumns, whyOf } from './show.ts';

/** A ControllerRevision, in which the operator stores a template of a job. */
interface StoredRevision extends KubeObject {
  readonly revision: number;
  readonly data?: object;
}

interface HistoryRow extends Revision {
  /** Number of running Pods. */
  readonly running: number;
  readonly states: readonly string[];
}

const FORWARD: ReadonlySet<string> = new Set(['ROLLING_FORWARD', 'ROLL_FORWARD_PAUSED']);

/** True if an update to the revision has failed, and no later one has succeeded. */
function hasFailed(update: UpdateStatus, revision: number): boolean {
  if (update.failedAt !== undefined && update.revision === revision) return true;
  const { events = [] } = update;
  for (const [index, event] of events.entries()) {
    if (event.revision !== revision) continue;
    if (event.state === 'ROLLED_FORWARD') return false;
    // A rollback by hand names its target, and does not follow an update to that revision.
    const before = events[index + 1];
    const wasForward = before?.revision === revision && FORWARD.has(before.state);
    if (event.state === 'FAILED' || (event.state === 'ROLLING_BACK' && wasForward)) return true;
  }
  return false;
}

/** Returns the revisions of a job, newest first, with their states and running Pods. */
export function historyOf(
  { status }: JobObject,
  pods: readonly PodObject[],
): readonly HistoryRow[] {
  const { revisions = [], templateHash, update } = status ?? {};
  const hashes = pods
    .filter((pod) => pod.status?.phase === 'Running' && !pod.metadata.deletionTimestamp)
    .map(({ metadata }) => revisionHashOf(metadata.labels?.[LABEL.templateHash] ?? ''));
  return revisions.map((entry) => ({
    ...entry,
    running: hashes.filter((hash) => hash === revisionHashOf(entry.hash)).length,
    states: [
      entry.hash === templateHash && 'current',
      hasWorked(entry) && 'worked',
      update !== undefined && hasFailed(update, entry.revision) && 'failed',
    ].filter((state) => state !== false),
  }));
}

const columns = (stored: readonly StoredRevision[], now: Date): readonly Column<HistoryRow>[] => [
  ['REVISION', ({ revision }) => revision],
  ['RUNNING', ({ running }) => running],
  ['STATE', ({ states }) => states.join(', ')],
  ['IMAGE', ({ image }) => image],
  [
    'AGE',
    (row) =>
      since(
        stored.find(({ revision }) => revision === row.revision)?.metadata.creationTimestamp,
        now,
      ),
  ],
  ['CAUSE', ({ cause }) => cause, 'text'],
];

async function history({ cluster, args: [name = ''], options, now, style }: Call): Promise<Answer> {
  const asked = options['revision'];
  const number = asked === undefined ? undefined : wholeNumber(String(asked), 1);
  const { job } = await findTarget(cluster, name);
  if (job.kind !== 'ServiceJob') throw new Error(`${name} is an AdhocJob, which has no revisions`);
  const selector = `--selector=${LABEL.jobUid}=${job.metadata.uid}`;
  const listStored = () => cluster.list<StoredRevision>('controllerrevisions.apps', selector);
  if (number === undefined) {
    // A user who may not list ControllerRevisions gets the table without ages.
    const shown = columns(await listStored().catch(() => []), now);
    const rows = historyOf(job, await podsOf(cluster, job));
    const text =
      rows.length === 0
        ? remark(`no revision yet: ${whyOf(job)}`, style)
        : formatTable(shown, rows, style);
    return { text, data: rows };
  }
  const stored = await listStored();
  const template = stored.find(({ revision }) => revision === number)?.data;
  if (template !== undefined) return { text: yamlOf(template), data: template };
  const kept = stored.map(({ revision }) => revision).toSorted((left, right) => right - left);
  throw new Error(`there is no revision ${number}; available: ${kept.join(', ') || 'none'}`);
}

const listRuns: RunOnCron = async (cron, { cluster, options, now, style }) => {
  if (options['revision'] !== undefined)
    throw new Error(`${cron.metadata.name} is a CronJob, which has no revisions`);
  const runs = await runsOf(cluster, cron);
  const text =
    runs.length === 0 ? remark('no runs', style) : formatTable(jobColumns(now), runs, style);
  return { text, data: listOf(runs) };
};

export const HISTORY_COMMAND: CommandEntry = orCron(
  {
    usage: 'job history <job>',
    does: 'lists the revisions of a job with their images and causes, and marks those that run or have worked; for a CronJob, lists its runs',
    options: [['--revision <number>', 'prints the template of this revision'], NO_HEADERS],
    run: history,
  },
  listRuns,
);
