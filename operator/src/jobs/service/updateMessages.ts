import type { JobFault } from '../../../../common/model/job.ts';
import {
  isSameButConfig,
  isSameConfig,
  isSameRevision,
} from '../../../../common/model/templateHash.ts';
import { lastConfigChange } from '../shared/followedConfig.ts';
import { askedHashOf, findUpdateCause, isPinned, isRollback } from './currentUpdate.ts';
import { lostImage } from './lostImage.ts';
import { patchLine } from './patchLine.ts';
import { looseImages } from './ranImages.ts';
import { isPausedForAgents } from './rules/lostAgents.ts';
import { isUpdateTo } from './rules/requests.ts';
import type { ServiceJobFacts, UpdateStatus } from './types.ts';

export interface UpdateProblem {
  readonly reason:
    | 'RevisionNotFound'
    | 'TemplateHeldBack'
    | 'AgentsFailing'
    | 'RollingBack'
    | 'RolledBack'
    | 'UpdateFailed';
  readonly message: string;
}

export interface UpdateBlocker {
  readonly reason: 'Updating' | 'UpdateHeld' | 'UpdatePaused' | 'UpdateAborted';
  readonly message: string;
}

/**
 * Explains why an update that has not failed is not progressing. `noRoom` is the reason why its
 * next instances do not fit.
 */
export function whyHeld(
  noRoom: string | undefined,
  update: UpdateStatus | undefined,
  preempting?: string,
): UpdateBlocker | undefined {
  if (noRoom !== undefined) return { reason: 'UpdateHeld', message: noRoom };
  if (preempting !== undefined) return { reason: 'Updating', message: preempting };
  const { state, finishedAt, message = '' } = update ?? {};
  if (state === 'ROLL_FORWARD_PAUSED') return { reason: 'UpdatePaused', message };
  return state === 'ABORTED' && finishedAt === undefined
    ? { reason: 'UpdateAborted', message }
    : undefined;
}

/** The last change of the config that the job follows. */
export const configChange = ({ config, status }: ServiceJobFacts): string | undefined =>
  lastConfigChange(config?.followed ?? status.config);

/** Why instances are replaced although their template is the same. */
export const configCause = (
  facts: ServiceJobFacts,
  { previousHash, targetHash }: Pick<UpdateStatus, 'previousHash' | 'targetHash'>,
): string | undefined =>
  isRollback(facts) || !isSameButConfig(previousHash, targetHash) ? undefined : configChange(facts);

/** Describes how the rolled-back instances may differ from the instances that ran before. */
export function rollbackCaveats(facts: ServiceJobFacts): readonly string[] {
  if (!isRollback(facts)) return [];
  const { templates, templateHash } = facts;
  const newest = templates?.revisions?.[0]?.hash ?? templateHash;
  const change = isSameConfig(newest, templateHash) ? undefined : configChange(facts);
  return [
    ...looseImages(facts.spec).map(
      (image) =>
        `${image} is started by tag, since its digest is unknown; it may differ from what ran before`,
    ),
    ...(change === undefined ? [] : [`${change}, and is not rolled back`]),
  ];
}

/** Text that names the pinned revision, which the instances run instead of the newest revision. */
export const pinText = (facts: ServiceJobFacts): string =>
  isPinned(facts)
    ? ` revision ${facts.spec.update?.revision}, as spec.update.revision asks; to follow the template again: ${patchLine(facts, { revision: null })}`
    : '';

function templateName({ templates, status }: ServiceJobFacts, hash: string | undefined): string {
  const known = (templates?.revisions ?? status.revisions)?.find((entry) =>
    isSameRevision(entry.hash, hash),
  );
  return known === undefined ? `template ${hash}` : `revision ${known.revision}`;
}

/**
 * Explains why the requested template is not rolled out. Returns undefined if it is not refused, or
 * if the previous template cannot start either.
 */
export function refusalProblem(facts: ServiceJobFacts): JobFault | undefined {
  const { refusal, fault, templateHash } = facts;
  if (refusal === undefined || fault !== undefined) return undefined;
  const asked = templateName(facts, askedHashOf(facts));
  const former = templateName(facts, templateHash);
  const message = `new instances get ${former}, since ${asked} cannot start: ${refusal.message}`;
  return { reason: refusal.reason, message };
}

const RETRY_ADVICE = 'change the template, or give spec.update.restart a new value to try it again';

/** Why an update failed, and what to do about it. */
export function updateProblem(
  facts: ServiceJobFacts,
  update: UpdateStatus | undefined,
): UpdateProblem | undefined {
  const { templates } = facts;
  if (templates?.unknown !== undefined) {
    const kept = templates.revisions?.map((entry) => entry.revision).join(', ');
    return {
      reason: 'RevisionNotFound',
      message: `spec.update.revision ${templates.unknown} is not a stored revision; choose one of ${kept}, or remove the field`,
    };
  }
  if (update === undefined || !isUpdateTo(update, askedHashOf(facts))) return heldBack(facts);
  if (update.state === 'ROLL_FORWARD_PAUSED' && isPausedForAgents(update, undefined))
    return { reason: 'AgentsFailing', message: update.message ?? '' };
  // A requested rollback is not a failure.
  return update.failedAt === undefined ? heldBack(facts) : failureProblem(facts, update);
}

function heldBack(facts: ServiceJobFacts): UpdateProblem | undefined {
  const { holdsBack, revision } = facts.requests?.rollback ?? {};
  if (holdsBack !== true || facts.templates?.isSpecIgnored !== true) return undefined;
  return {
    reason: 'TemplateHeldBack',
    message: `the template in the spec is not rolled out, since spec.update.revision keeps the job at revision ${revision}; to roll the template out, remove that field from the manifest, or: ${patchLine(facts, { revision: null })}`,
  };
}

function failureProblem(facts: ServiceJobFacts, update: UpdateStatus): UpdateProblem | undefined {
  const { templates, tasks, templateHash } = facts;
  const nameOf = (hash: string | undefined): string => templateName(facts, hash);
  const failed = `${nameOf(update.targetHash)} failed (${update.message})`;
  const nowhere = templates?.good === undefined ? ', and no earlier revision is known to work' : '';
  switch (update.state) {
    case 'ROLLING_BACK': {
      const outdated = tasks.filter((task) => !task.terminal && task.templateHash !== templateHash);
      const isRestart =
        outdated.length > 0 &&
        outdated.every((task) => isSameRevision(task.templateHash, templateHash));
      const action = isRestart ? 'restarting the instances of' : 'rolling back to';
      const returning = `${failed}; ${action} ${nameOf(update.backTo)}`;
      const lost = lostImage(facts);
      return {
        reason: 'RollingBack',
        message: [returning, ...rollbackCaveats(facts), ...(lost === undefined ? [] : [lost])].join(
          '; ',
        ),
      };
    }
    case 'ROLLED_BACK':
      return {
        reason: 'RolledBack',
        message: `${nameOf(update.backTo)} runs, since ${failed}; ${RETRY_ADVICE}`,
      };
    case 'FAILED': {
      const ofConfig = findUpdateCause(update, 'FailedWithConfig', 'RollbackFailedWithConfig');
      const advice =
        ofConfig !== undefined && update.backTo !== undefined ? '' : `; ${RETRY_ADVICE}`;
      return {
        reason: 'UpdateFailed',
        message: `${failed}${nowhere}; working instances are not changed${advice}`,
      };
    }
    default:
      return undefined;
  }
}
