import { TEMPLATE_REFUSED } from '../causes/jobCause.ts';
import { equalJson } from '../hash.ts';
import { OVERDUE, STALLED } from '../progress.ts';
import type { Revision } from '../revisions.ts';

type Optional<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

/** An entry of `status.update.events`, which are ordered newest first. */
export interface UpdateEvent {
  readonly revision?: number | undefined;
  readonly state: string;
}

/** The fields of a ServiceJob that decide what an action on its update does. */
export interface UpdatedJob {
  readonly metadata: Optional<{ name: string; deletionTimestamp: string }>;
  readonly spec: Optional<{
    instances: number;
    perAgent: boolean;
    template: unknown;
    podTemplate: unknown;
    tier: string;
    constraints: unknown;
    update: Optional<{
      batchSize: number;
      paused: boolean;
      abort: number;
      revision: number;
      restart: string;
      approved: string;
      pulseSeconds: number;
      steps: readonly Optional<{ approval: boolean; webhook: string }>[];
    }>;
  }>;
  readonly status?:
    | Optional<{
        conditions: readonly Condition[];
        cause: { readonly code: string };
        counts: Optional<{ desired: number }>;
        templateHash: string;
        revisions: readonly Revision[];
        update: Optional<{
          state: string;
          revision: number;
          approval: string;
          asks: string;
          failedAt: string;
          finishedAt: string;
          events: readonly UpdateEvent[];
        }>;
        rollback: Optional<{ holdsBack: boolean }>;
      }>
    | undefined;
}

/** The fields that form a job's template. The operator hashes the same (`templateHashOf`). */
const TEMPLATE = ['template', 'podTemplate', 'tier', 'constraints'] as const;

/** Returns the template of a job as a revision stores it. */
export const templateOf = ({ spec }: UpdatedJob): object =>
  Object.fromEntries(TEMPLATE.flatMap((field) => (spec[field] ? [[field, spec[field]]] : [])));

/** True if a change of a job has changed its template. */
export const hasNewTemplate = (before: UpdatedJob, after: UpdatedJob): boolean =>
  TEMPLATE.some((field) => !equalJson(before.spec[field], after.spec[field]));

/** Returns the job's condition Ready. */
export const readyOf = ({ status }: UpdatedJob): Condition | undefined =>
  status?.conditions?.find(({ type }) => type === 'Ready');

/** Returns the condition Stalled of a job that does not continue without a person's help. */
export const stalledOf = ({ status }: Pick<UpdatedJob, 'status'>): Condition | undefined =>
  status?.conditions?.find(
    (condition) => condition.type === STALLED && condition.status === 'True',
  );

/** Returns the revision that new instances get. */
export const currentRevision = ({ status }: UpdatedJob): Revision | undefined =>
  status?.revisions?.find(({ hash }) => hash === status.templateHash);

/** Reasons of Stalled that an update or the instances cause. All others are faults of the spec. */
const NOT_FAULTS: ReadonlySet<string> = new Set([
  'RollingBack',
  'RolledBack',
  'UpdateFailed',
  'UpdateAborted',
  'TemplateHeldBack',
  'AgentsFailing',
  OVERDUE,
]);

/** True for a reason of Stalled that neither an update nor the instances cause. */
export const isFaultOfSpec = (reason: string): boolean => !NOT_FAULTS.has(reason);

function isBlocked(job: UpdatedJob): boolean {
  const reason = stalledOf(job)?.reason;
  return reason !== undefined && isFaultOfSpec(reason);
}

const hasReason = (job: UpdatedJob, ...reasons: readonly string[]): boolean =>
  reasons.includes(readyOf(job)?.reason ?? '');

/** True from the start of an update until it has failed or ended. An abort does not end it. */
function isForward({ status }: UpdatedJob): boolean {
  const { state = '', finishedAt } = status?.update ?? {};
  const states = ['ROLLING_FORWARD', 'ROLL_FORWARD_PAUSED', 'ABORTED'];
  return finishedAt === undefined && states.includes(state);
}

const isRolledBack = (job: UpdatedJob): boolean =>
  hasReason(job, 'RollingBack', 'RolledBack') && job.status?.update?.failedAt !== undefined;

/** True if spec.update.revision is set, unless the job is updating to it or has given it up. */
function isRolledBackByHand(job: UpdatedJob): boolean {
  const pinned = job.spec.update?.revision;
  const isTarget = job.status?.update?.revision === pinned;
  return pinned !== undefined && !(isTarget && (isForward(job) || isRolledBack(job)));
}

/**
 * The situations of a job. The first that applies is the job's. A request is read from the spec,
 * because the status shows it only after the operator has observed it.
 */
const SITUATIONS = [
  ['deleting', ({ metadata }) => metadata.deletionTimestamp !== undefined],
  ['refused', ({ status }) => status?.cause?.code === TEMPLATE_REFUSED],
  ['blocked', isBlocked],
  ['failed', (job) => hasReason(job, 'UpdateFailed')],
  ['rolledBackByHand', isRolledBackByHand],
  ['rolledBack', isRolledBack],
  ['idle', (job) => !isForward(job)],
  [
    'aborted',
    ({ spec, status }) =>
      spec.update?.abort !== undefined && spec.update.abort === status?.update?.revision,
  ],
  ['paused', ({ spec }) => spec.update?.paused === true],
  ['awaitsApproval', ({ status }) => status?.update?.approval !== undefined],
  ['awaitsWebhook', ({ status }) => status?.update?.asks !== undefined],
  [
    'awaitsPulse',
    ({ spec, status }) =>
      status?.update?.state === 'ROLL_FORWARD_PAUSED' && spec.update?.pulseSeconds !== undefined,
  ],
] as const satisfies readonly (readonly [string, (job: UpdatedJob) => boolean])[];

/**
 * Where a job's update stands. `refused`: the new template cannot start, and the former one runs.
 * `blocked`: no revision can start. `rolledBack` and `rolledBackByHand` include the way back.
 */
export type Situation = (typeof SITUATIONS)[number][0] | 'rolling';

/** Returns the situation of a job. */
export const situationOf = (job: UpdatedJob): Situation =>
  SITUATIONS.find(([, applies]) => applies(job))?.[0] ?? 'rolling';
