import { shortHash, stableJson } from '../../../../../common/model/hash.ts';
import {
  isSameButConfig,
  isSameRevision,
  restartedHash,
} from '../../../../../common/model/templateHash.ts';
import type { ServiceJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { podTemplateOf } from '../../../tasks/podTemplateOf.ts';
import { configMarkOf } from '../../shared/followedConfig.ts';
import { configName, namedConfig } from '../../shared/namedConfig.ts';
import { isSameTemplate, type Revision, templateHashOf } from '../../shared/revision.ts';
import { hasNewRestart, hasNewTemplate } from './requests.ts';

interface RestartInput {
  /** The job as stored. */
  readonly stored: ServiceJobObject;
  /** The same job, with the config that was just read in `status.config`. */
  readonly job: ServiceJobObject;
  /** Hash of the revision of the template in the spec. */
  readonly specHash: string;
  /** Template hashes of the live tasks, and of the tasks that start next. */
  readonly running: ReadonlySet<string>;
}

/**
 * Gives each revision the hash for its new instances.
 *
 * A restart or a change of config makes a new revision of the template in the spec. But another
 * revision may run in its place, after a rollback or while the template is refused. That revision
 * keeps its number and gets a new hash, so its instances become outdated. `status.revisions` stores
 * the hash, in the same write that records the restart or the config.
 */
export function withRestarts(
  revisions: readonly Revision[],
  input: RestartInput,
): readonly Revision[] {
  return revisions.map((revision) => {
    const hash = isRestarted(revision, input, revisions)
      ? hashAfterRestart(revision, input.job)
      : recordedHash(revision, input.job);
    return hash === revision.hash ? revision : { ...revision, hash };
  });
}

function isRestarted(
  revision: Revision,
  input: RestartInput,
  revisions: readonly Revision[],
): boolean {
  const { stored, job, specHash, running } = input;
  const pin = job.spec.update?.revision;
  const { failedAt, supersededAt, backTo } = job.status?.update ?? {};
  const hasFailed = failedAt !== undefined && supersededAt === undefined;
  const isRetry = hasFailed && pin === undefined;
  const isDue =
    (hasNewRestart(stored) && !isRetry) ||
    isRestartCutShort(revision, stored, revisions) ||
    configMarkOf(revision.spec, stored.status?.config) !==
      configMarkOf(revision.spec, job.status?.config);
  if (!isDue || revision.hash === specHash) return false;
  if (![...running].some((hash) => isSameRevision(hash, revision.hash))) return false;
  // Otherwise the new revision of the same template replaces these instances. During a rollback
  // that revision does not run, and a later failure may return to this one.
  const isKept = pin !== undefined || (hasFailed && isSameRevision(backTo, revision.hash));
  return isKept || !isSameTemplate(revision.spec, job.spec);
}

/** True if a new template supersedes an update that only restarts the instances of `revision`. */
function isRestartCutShort(
  revision: Revision,
  stored: ServiceJobObject,
  revisions: readonly Revision[],
): boolean {
  const { targetHash, state } = stored.status?.update ?? {};
  if (state !== 'ROLLING_FORWARD' && state !== 'ROLL_FORWARD_PAUSED') return false;
  const target = revisions.find(({ hash }) => isSameRevision(hash, targetHash)) ?? revision;
  return (
    hasNewTemplate(stored) && target !== revision && isSameTemplate(target.spec, revision.spec)
  );
}

const hashAfterRestart = (revision: Revision, { spec, status }: ServiceJobObject): string =>
  restartedHash(
    revision.hash,
    shortHash(stableJson([spec.update?.restart, configMarkOf(revision.spec, status?.config)])),
  );

const recordedHash = ({ hash }: Revision, { status }: ServiceJobObject): string =>
  status?.revisions?.find((entry) => isSameRevision(entry.hash, hash))?.hash ?? hash;

/**
 * Returns the revision of the template in the spec that has been restarted for the current config,
 * so that applying it again replaces nothing.
 */
export const alreadyRestarted = (
  job: ServiceJobObject,
  revisions: readonly Revision[],
): Revision | undefined =>
  revisions.find(
    (revision) =>
      recordedHash(revision, job) !== revision.hash &&
      recordedHash(revision, job) === hashAfterRestart(revision, job) &&
      isSameTemplate(revision.spec, job.spec),
  );

/**
 * Returns the hashes of the tasks that have the same Pods as those of `target`: their revisions
 * differ only in the constraints, and they owe no restart, neither by request nor for their config.
 */
export function samePodHashes(
  job: ServiceJobObject,
  target: Revision['spec'],
  revisions: readonly Revision[],
): ReadonlySet<string> {
  const { role, update } = job.spec;
  const alike = revisions.filter(
    ({ spec }) =>
      isSameTemplate({ ...spec, constraints: target.constraints }, target) &&
      !isSameTemplate(spec, target),
  );
  return new Set(
    alike.flatMap((revision) => [
      templateHashOf({ spec: { ...revision.spec, role, update }, status: job.status }),
      hashAfterRestart(revision, job),
    ]),
  );
}

/**
 * Returns the revision that was rolled back if `specHash` differs from its hash only by a change of
 * config, which does not try it again.
 */
export function stillFailed(
  { status }: ServiceJobObject,
  specHash: string,
  revisions: readonly Revision[],
): Revision | undefined {
  const { targetHash, backTo, failedAt = '', supersededAt } = status?.update ?? {};
  const back = revisions.find(({ hash }) => isSameRevision(hash, backTo));
  if (back === undefined || supersededAt !== undefined || !isSameButConfig(targetHash, specHash))
    return undefined;
  // A change of config that only the failed template reads may be its correction.
  const shared = new Set(namedConfig(podTemplateOf(back.spec)).map(configName));
  const isCorrected = status?.config?.some(
    (config) => (config.changedAt ?? '') >= failedAt && !shared.has(configName(config)),
  );
  return isCorrected === true
    ? undefined
    : revisions.find(({ hash }) => isSameRevision(hash, targetHash));
}
