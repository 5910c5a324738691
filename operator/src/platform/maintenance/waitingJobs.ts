import { desiredInstances } from '../../../../common/model/desiredInstances.ts';
import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { hasInstanceClaims, strictNumbersField } from '../../../../common/schema/instanceClaims.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';

/**
 * A job that blocks a drain because it cannot lose an instance on the agent, and the remedy that
 * applies.
 */
export interface WaitingJob {
  readonly key: string;
  /**
   * `Update`: an update is replacing all of the job's instances.
   * `Extra`: an extra instance starts first.
   * `Room`: the extra instance does not fit anywhere.
   * `Others`: more of the job's instances must become ready.
   * `State`: a job with claims per instance loses one instance at a time.
   * `Agents`: a job with one instance per agent has none to spare, so a user must act.
   * `None`: a user must act.
   */
  readonly remedy: 'Update' | 'Extra' | 'Room' | 'Others' | 'State' | 'Agents' | 'None';
  /** Why the extra instance does not fit. Set only with `Room`. */
  readonly why?: string;
}

type Job = Pick<ServiceJobObject, 'spec' | 'status'>;

/**
 * True while an update replaces the job's instances. Instances on the agent then leave without an
 * eviction.
 */
export const isBeingReplaced = ({ status }: Job): boolean =>
  status?.update?.state === 'ROLLING_FORWARD' || status?.update?.state === 'ROLLING_BACK';

/**
 * Determines the remedy for a job. `isNew` means that the drain has just begun and the job has not
 * reacted yet.
 */
export function waitingJobOf(key: string, job: Job, isNew: boolean): WaitingJob {
  const { sla, update, perAgent } = job.spec;
  const instances = desiredInstances(job);
  const { numbers = '', pending } = job.status ?? {};
  const hasExtra = decodeIndexRanges(numbers).size > instances;
  if (hasExtra && pending !== undefined) return { key, remedy: 'Room', why: pending.summary };
  if (isBeingReplaced(job)) return { key, remedy: 'Update' };
  if (sla === undefined && hasInstanceClaims(job.spec)) return { key, remedy: 'State' };
  if ((sla?.minAvailable ?? 0) < instances) return { key, remedy: 'Others' };
  if (perAgent === true) return { key, remedy: 'Agents' };
  const willHave = isNew && update?.maxSurge !== 0 && strictNumbersField(job.spec) === undefined;
  return { key, remedy: hasExtra || willHave ? 'Extra' : 'None' };
}

/** Describes the jobs that a window is waiting for, starting with jobs that need user action. */
export function describeWaiting(jobs: readonly WaitingJob[]): string {
  const part = (
    remedy: WaitingJob['remedy'],
    text: (names: string) => string,
  ): readonly string[] => {
    const keys = jobs.filter((job) => job.remedy === remedy).map(({ key }) => key);
    return keys.length === 0 ? [] : [text(formatNames(keys))];
  };
  const why = jobs.find((job) => job.remedy === 'Room')?.why;
  return [
    ...part(
      'None',
      (names) =>
        `${names} cannot lose an instance (spec.sla.minAvailable) and cannot start an extra instance (spec.update.maxSurge, ` +
        'spec.strictNumbers, spec.volumeClaimTemplates, or a single-node volume): add instances, or set spec.deadlineSeconds or slaPolicy: Ignore on this window',
    ),
    ...part(
      'Agents',
      (names) =>
        `${names} cannot lose an instance (spec.sla.minAvailable) and cannot start an extra instance (spec.perAgent): ` +
        'lower that minimum, or set spec.deadlineSeconds or slaPolicy: Ignore on this window',
    ),
    ...part(
      'Room',
      (names) => `an extra instance of ${names} must start first and is pending: ${why}`,
    ),
    ...part(
      'Others',
      (names) =>
        `${names} can lose an instance only when more of its instances are ready (spec.sla.minAvailable)`,
    ),
    ...part(
      'State',
      (names) =>
        `${names} can lose an instance only when all others are ready (spec.volumeClaimTemplates), and an instance ` +
        'with a local volume starts only when its node is back: drain one node per window, or set spec.sla.minAvailable',
    ),
    ...part('Extra', (names) => `an extra instance of ${names} must start first`),
    ...part('Update', (names) => `an update moves the instances of ${names}`),
  ].join('; ');
}

/** Maximum number of names in one message. */
const MAX_LISTED_NAMES = 5;

export function formatNames(names: readonly string[]): string {
  const more =
    names.length > MAX_LISTED_NAMES ? ` and ${names.length - MAX_LISTED_NAMES} more` : '';
  return `${names.slice(0, MAX_LISTED_NAMES).join(', ')}${more}`;
}
