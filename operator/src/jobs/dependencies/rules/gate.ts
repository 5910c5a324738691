import { storedSkip } from '../../../../../common/explain/storedPhrases.ts';
import type { Skip, SkipCode } from '../../../../../common/model/causes/jobCause.ts';
import {
  type Dependency,
  isPassedOver,
  mainCondition,
} from '../../../../../common/model/dependencies/linkedJob.ts';
import { isStopRequested, STOPPED } from '../../../../../common/model/dependencies/stop.ts';
import type { Reason } from '../../../../../common/model/reason.ts';
import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import type { JobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { type AfterStatus, skipByCronJob } from './attempts.ts';
import { describeCycle } from './cycle.ts';
import type { Neighbours } from './neighbours.ts';
import { type ParentView, recordedState, viewParent } from './parentView.ts';

export const WAITING = 'WaitingForParents';

const MAX_CAUSE_LENGTH = 800;
const MAX_NAMED = 5;

interface Verdict {
  readonly state: AfterStatus['state'];
  readonly reason: Reason;
  readonly message: string;
  readonly cause?: string;
  readonly causeCode?: SkipCode;
}

export interface Gate extends Pick<Verdict, 'reason' | 'message'> {
  readonly after: AfterStatus;
  readonly wakeAtMs: number | undefined;
}

interface Parent extends ParentView, Dependency {
  readonly deadlineMs: number;
}

interface GateFacts {
  readonly job: JobObject;
  readonly parents: readonly Parent[];
  readonly jobs: Neighbours;
}

/** What keeps a job from starting. The first rule with a verdict decides. */
const RULES: readonly ((facts: GateFacts) => Verdict | undefined)[] = [
  skippedByCron,
  stopped,
  timedOut,
  inCycle,
  parentFailed,
  parentAwaited,
];

const MET: Verdict = {
  state: 'Met',
  reason: 'ParentsDone',
  message: 'the job no longer waits for other jobs',
};

/**
 * Decides whether a job that has not started waits, starts or is skipped.
 * Guarantees: a job that was skipped for a failed parent waits again once that parent runs again.
 * Any other skip lasts until the job is retried. A ServiceJob is never skipped.
 */
export function decideGate(job: JobObject, jobs: Neighbours): Gate {
  const { nowMs } = jobs;
  const stored = job.status?.after;
  const sinceMs = stored?.state === 'Waiting' ? parseTime(stored.since) : nowMs;
  const parents = (job.spec.after ?? []).map((entry): Parent => {
    const view = viewParent(job, entry, jobs);
    const deadlineMs = sinceMs + (entry.timeoutSeconds ?? Infinity) * 1000;
    const isLate = isPassedOver(job)
      ? recordedState(job, entry.job) === 'TimedOut'
      : view.state === 'Waiting' && deadlineMs <= nowMs;
    return { ...entry, ...view, deadlineMs, state: isLate ? 'TimedOut' : view.state };
  });
  const { reason, message, ...decided } =
    RULES.reduce<Verdict | undefined>(
      (verdict, rule) => verdict ?? rule({ job, parents, jobs }),
      undefined,
    ) ?? MET;
  const since = stored?.state === decided.state ? stored.since : isoTime(nowMs);
  const nextMs = Math.min(
    ...parents.filter(({ state }) => state === 'Waiting').map(({ deadlineMs }) => deadlineMs),
  );
  return {
    reason,
    message,
    after: {
      ...decided,
      since,
      parents: parents.map(({ job: name, state, attempt, before }) => ({
        job: name,
        state,
        ...(attempt && { attempt }),
        ...(before && { before }),
      })),
    },
    wakeAtMs: decided.state === 'Waiting' && nextMs < Infinity ? nextMs : undefined,
  };
}

function skipped({ code, text }: Skip): Verdict {
  const cause = text.slice(0, MAX_CAUSE_LENGTH);
  const reason = code === 'Suspended' ? 'Suspended' : 'Skipped';
  return { state: 'Skipped', reason, message: `skipped because ${cause}`, cause, causeCode: code };
}

const waiting = (reason: Reason, message: string): Verdict => ({
  state: 'Waiting',
  reason,
  message,
});

function skippedByCron({ job: { kind, metadata, status = {} } }: GateFacts): Verdict | undefined {
  const skip = skipByCronJob({ metadata });
  return skip === undefined || kind !== 'AdhocJob' || 'retry' in status ? undefined : skipped(skip);
}

function stopped({ job }: GateFacts): Verdict | undefined {
  const isStopped = isStopRequested(job) || mainCondition(job)?.reason === STOPPED;
  return job.kind === 'AdhocJob' && isStopped
    ? {
        ...skipped({ code: 'Stopped', text: `${job.metadata.name} was stopped on request` }),
        reason: STOPPED,
        message: 'stopped on request before it started',
      }
    : undefined;
}

function timedOut({ job, parents }: GateFacts): Verdict | undefined {
  const late = parents.find(({ state }) => state === 'TimedOut');
  if (late === undefined) return undefined;
  const text = `waited longer than timeoutSeconds (${late.timeoutSeconds}) for ${late.text}`;
  return job.kind === 'ServiceJob'
    ? waiting('ParentTimedOut', `the job has ${text}; it keeps waiting`)
    : skipped(
        storedSkip(job.status?.after) ?? {
          code: 'WaitedTooLong',
          text: `${job.metadata.name} ${text}`,
        },
      );
}

function inCycle({ job, jobs }: GateFacts): Verdict | undefined {
  const cycle = describeCycle(job, jobs.find);
  return cycle === undefined ? undefined : waiting('DependencyCycle', cycle);
}

function parentFailed({ job, parents }: GateFacts): Verdict | undefined {
  const all = parents.filter(({ state, until }) => state === 'Failed' && until !== 'Ended');
  const failed = all.find(({ code }) => code !== 'Suspended') ?? all[0];
  if (failed === undefined) return undefined;
  return job.kind === 'ServiceJob'
    ? waiting(
        'ParentFailed',
        `waits for a repair (mezzo job retry), because ${failed.text.slice(0, MAX_CAUSE_LENGTH)}`,
      )
    : skipped({ code: failed.code ?? 'ParentFailed', text: failed.text });
}

function parentAwaited({ parents }: GateFacts): Verdict | undefined {
  const awaited = parents
    .filter(({ state }) => state === 'Waiting')
    .toSorted(
      (left, right) => Number(left.fault === undefined) - Number(right.fault === undefined),
    );
  if (awaited.length === 0) return undefined;
  return waiting(
    awaited[0]?.fault ?? WAITING,
    `waits for ${firstFew([...new Set(awaited.map(({ text }) => text))], ', and for ')}`,
  );
}

/** Joins the first items of a list for a message, and counts the others. */
export const firstFew = (items: readonly string[], separator = ', '): string =>
  [
    ...items.slice(0, MAX_NAMED),
    ...(items.length > MAX_NAMED ? [`${items.length - MAX_NAMED} more`] : []),
  ].join(separator);
