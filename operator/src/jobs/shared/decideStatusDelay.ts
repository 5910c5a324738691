import { equalJson } from '../../../../common/model/hash.ts';
import { RECONCILING } from '../../../../common/model/progress.ts';
import type { JobStatus } from './types.ts';

/** How long each kind of change may stay unwritten. */
export const MAX_DELAY_MS = { record: 0, state: 1_000, counts: 10_000, progress: 30_000 } as const;

/** A status, and whether its pending instances only wait for their turn. */
interface Report {
  readonly status: JobStatus;
  readonly isQueued: boolean;
}

/** Returns the most urgent kind of change between two different statuses. */
export function decideStatusDelay(stored: Report, next: Report): keyof typeof MAX_DELAY_MS {
  const [before, after] = [stored.status, next.status];
  // A new leader reads `pending.since`, and deployments wait for Ready.
  const endsWait = isStuck(stored) && before.pending?.since !== after.pending?.since;
  // The Pod of a finished task stays until the status has its result.
  const isRecord = !isFiguresOnly({ ...before, finished: '' }, { ...after, finished: '' });
  if (isRecord || endsWait || (isReady(after) && !isReady(before))) return 'record';
  // The children of a job that has ended wait until its counts show no task.
  if (stateOf(stored) !== stateOf(next) || after.result !== undefined) return 'state';
  if (before.finished !== after.finished) return 'state';
  const isSame =
    equalJson(before.counts, after.counts) &&
    equalJson(before.conditions, after.conditions) &&
    equalJson(before.pending?.heldBack, after.pending?.heldBack);
  return isSame || after.update?.state.startsWith('ROLLING_') ? 'progress' : 'counts';
}

/** True if two statuses differ only in fields that can be derived from the job's Pods again. */
export const isFiguresOnly = (before: JobStatus, next: JobStatus): boolean =>
  equalJson(withoutFigures(before), withoutFigures(next));

const withoutFigures = ({ conditions = [], counts, update, ...rest }: JobStatus): object => ({
  ...rest,
  replicas: undefined,
  agents: rest.agents?.list,
  pending: undefined,
  recentFailures: undefined,
  // Reconciling comes and goes with the reason of the main condition.
  conditions: conditions.map(({ type }) => type).filter((type) => type !== RECONCILING),
  counts: counts?.desired,
  update: update && { ...update, updatedInstances: 0, replaced: '', unproven: '' },
});

const isStuck = ({ status, isQueued }: Report): boolean =>
  status.pending !== undefined && !isQueued;

const isReady = ({ conditions = [] }: JobStatus): boolean =>
  conditions.some(({ type, status }) => type === 'Ready' && status === 'True');

/** Every replacement passes through these reasons, so they count as one state. */
const IN_TRANSIT = ['InstancesStopping', 'InstancesPending', 'InstancesStarting', 'Updating'];

function stateOf(report: Report): string {
  const conditions = report.status.conditions?.map(
    ({ status, reason }) => status + (IN_TRANSIT.includes(reason) ? '' : reason),
  );
  return `${isStuck(report)} ${conditions?.join()}`;
}
