import { CLAUSE_SEPARATOR } from '../../../common/explain/phrases.ts';
import { hasCode } from '../../../common/model/causes/storedWaitCause.ts';
import { countedVerb } from '../../../common/model/countedVerb.ts';
import { desiredInstances } from '../../../common/model/desiredInstances.ts';
import { jobWarnings } from '../../../common/model/jobWarnings.ts';
import { positionText } from '../../../common/model/queuePosition.ts';
import { reportedRoleOf } from '../../../common/model/reportedRole.ts';
import type { Condition, CronObject, JobObject, KubeObject, PodObject } from '../objects.ts';
import { LABELS_COLUMN } from '../scope.ts';
import { type Column, formatTable, since } from '../table.ts';

/** The condition that summarizes the state of a job. */
export const conditionOf = ({ status }: JobObject | CronObject): Condition | undefined =>
  status?.conditions?.find(({ type }) => type === 'Ready' || type === 'Succeeded');

/** Returns the message of the job's summary condition. */
export const whyOf = (job: JobObject | CronObject): string =>
  conditionOf(job)?.message ??
  'the operator has not reported on the job yet, which can take 30 seconds in a busy cluster; if this does not change, check that it runs: kubectl get pods -A -l app.kubernetes.io/name=mezzo';

/**
 * Combines the job's condition message with the reason in `status.pending`, as the console does.
 * The reason is appended if the message does not already contain it. That is the case for a failed
 * or waiting update.
 */
export function explainJob(job: JobObject): string {
  const message = whyOf(job);
  const { pending } = job.status ?? {};
  if (pending === undefined) return message;
  const { instances, summary, causes, position } = pending;
  // The condition omits the last clause if that is the time of the next try.
  const hasNextTry = hasCode(causes?.at(-1), 'NextTry');
  const reason = hasNextTry ? summary.slice(0, summary.lastIndexOf(CLAUSE_SEPARATOR)) : summary;
  const why = message.includes(reason)
    ? message.replace(reason, () => summary)
    : `${message}\n${countedVerb(instances, 'wait')}: ${summary}`;
  return position === undefined ? why : `${why}\n${positionText(position)}`;
}

/** Returns a line for each problem that a job reports beside its summary. */
export const warningLines = ({ status }: JobObject | CronObject): readonly string[] =>
  jobWarnings(status?.conditions).map(({ message }) => `warning: ${message}`);

const runningOf = (job: JobObject): string =>
  `${job.status?.counts?.running ?? 0}/${desiredInstances(job)}`;

export const hasEnded = ({ status }: JobObject): boolean =>
  !status?.counts?.running &&
  status?.conditions?.some(
    (condition) => condition.type === 'Succeeded' && condition.status !== 'Unknown',
  ) === true;

type AnyJob = JobObject | CronObject;
const isCron = (job: AnyJob): job is CronObject => job.kind === 'CronJob';
const specOf = (job: AnyJob) => (isCron(job) ? job.spec.jobTemplate.spec : job.spec);

function imagesOf(job: AnyJob): string | undefined {
  const { template, podTemplate } = specOf(job);
  return template?.image ?? podTemplate?.spec?.containers?.map(({ image }) => image).join(',');
}

/** The cells of a row of `job list` that do not come from metadata. */
export type JobCells = {
  readonly [cell in 'kind' | 'role' | 'tier' | 'running' | 'reason' | 'images']?:
    | string
    | undefined;
} & { readonly pending?: number | undefined };

/** The instances of a CronJob are counted in the rows of its runs. */
export const jobCells = (job: AnyJob): JobCells => ({
  kind: job.kind,
  role: reportedRoleOf(job),
  tier: specOf(job).tier,
  running: isCron(job) || hasEnded(job) ? undefined : runningOf(job),
  pending: isCron(job) ? undefined : (job.status?.counts?.pending ?? 0),
  reason: conditionOf(job)?.reason,
  images: imagesOf(job),
});

export const columnsOf = <T extends KubeObject>(
  cells: (job: T) => JobCells,
  now: Date,
): readonly Column<T>[] => [
  ['NAME', ({ metadata }) => metadata.name],
  ['KIND', (job) => cells(job).kind],
  ['ROLE', (job) => cells(job).role, 'minor'],
  ['TIER', (job) => cells(job).tier, 'minor'],
  ['RUNNING', (job) => cells(job).running],
  ['PENDING', (job) => cells(job).pending],
  ['REASON', (job) => cells(job).reason],
  ['AGE', ({ metadata }) => since(metadata.creationTimestamp, now)],
  ['IMAGES', (job) => cells(job).images, 'wide'],
  LABELS_COLUMN,
];

export const jobColumns = (now: Date): readonly Column<AnyJob>[] => columnsOf(jobCells, now);

export const taskColumns = (now: Date): readonly Column<PodObject>[] => [
  ['TASK', ({ metadata }) => metadata.name],
  ['AGENT', ({ spec }) => spec.nodeName],
  ['STATE', ({ status }) => status?.phase],
  ['AGE', ({ status }) => since(status?.startTime, now)],
];

/** A summary of one job: its state, its update, its tasks and its last failures. */
export function describeJob(job: JobObject, pods: readonly PodObject[], now: Date): string {
  const { kind, metadata, spec, status } = job;
  const { update, recentFailures = [] } = status ?? {};
  const lines = [
    `${kind} ${metadata.name}: ${hasEnded(job) ? 'ended' : `${runningOf(job)} running`}, role ${reportedRoleOf(job)}, tier ${spec.tier ?? '-'}`,
    explainJob(job),
    ...warningLines(job),
  ];
  if (update !== undefined)
    lines.push(
      `update ${update.revision === undefined ? '' : `to revision ${update.revision} `}${update.state}` +
        (update.message === undefined ? '' : `: ${update.message}`),
    );
  if (pods.length > 0) lines.push('', formatTable(taskColumns(now), pods));
  if (recentFailures.length > 0) lines.push('', 'last failures:');
  for (const { pod, at, message, lastWords } of recentFailures) {
    lines.push(`  ${since(at, now)} ago, ${pod}: ${message}`);
    if (lastWords !== undefined)
      lines.push(
        ...lastWords
          .trimEnd()
          .split('\n')
          .map((line) => `    ${line}`),
      );
  }
  return lines.join('\n');
}
