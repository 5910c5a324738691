import { explainUpdate } from '../../../../common/explain/updates.ts';
import type { UpdateCause } from '../../../../common/model/causes/updateCause.ts';
import { encodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { isSameButConfig, isSameRevision } from '../../../../common/model/templateHash.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import {
  askedHashOf,
  findUpdateCause,
  hasWorked,
  isPinned,
  isRollback,
  isUnderWay,
  ownUpdate,
} from './currentUpdate.ts';
import { heldStatus } from './heldStatus.ts';
import { decideLostAgents } from './rules/lostAgents.ts';
import type { ServiceJobFacts, UpdateStatus } from './types.ts';
import { startedBy } from './updateAttempts.ts';
import { configCause, rollbackCaveats } from './updateMessages.ts';

const ABSENCES = ['replaced', 'waiting', 'behind'] as const;

export function absencesStatus(
  of: Readonly<Record<(typeof ABSENCES)[number], Iterable<number>>>,
): Pick<UpdateStatus, (typeof ABSENCES)[number]> {
  const texts = ABSENCES.map((name) => [name, encodeIndexRanges(of[name])] as const);
  return Object.fromEntries(texts.filter(([, text]) => text !== ''));
}

const rollbackRequest = ({ spec }: ServiceJobFacts): UpdateCause => ({
  code: 'RollbackRequested',
  revision: spec.update?.revision,
});

/**
 * Ends an update that has no instances left to replace, because the template was changed back or
 * the instances are gone.
 */
export function ended(
  facts: ServiceJobFacts,
  former: UpdateStatus | undefined,
): UpdateStatus | undefined {
  if (former === undefined || former.finishedAt !== undefined) return former;
  const { numbers: _numbers, ...rest } = withoutWaits(former);
  const finishedAt = isoTime(facts.nowMs);
  return { ...rest, state: 'ABORTED', finishedAt, ...explainUpdate(whyEnded(facts, former)) };
}

function whyEnded(facts: ServiceJobFacts, { targetHash }: UpdateStatus): UpdateCause {
  if (isPinned(facts)) return rollbackRequest(facts);
  if (facts.spec.instances === 0 && !hasWorked(facts, facts.templateHash))
    return { code: 'SupersededWithoutInstances' };
  const isConfig = isSameButConfig(targetHash, facts.templateHash);
  return { code: isConfig ? 'ConfigChangedBack' : 'TemplateChangedBack' };
}

/**
 * Returns the final status of an update whose instances all have the template and have been ready
 * for long enough. `failed` is the number of tolerated failed instances.
 */
export function finished(
  facts: ServiceJobFacts,
  status: UpdateStatus,
  failed: number,
): UpdateStatus {
  const causes: UpdateCause[] = [];
  if (failed > 0) causes.push({ code: 'FailuresTolerated', instances: status.failed });
  if (isPinned(facts) && facts.spec.update?.paused === true)
    causes.push({ code: 'RollbackIgnoresPause' });
  const {
    held: _held,
    heldInPools: _inPools,
    approval: _approval,
    earlierTasksUntil: _until,
    noSurgeFor: _hash,
    ...rest
  } = status;
  return {
    ...rest,
    state: isRollback(facts) ? 'ROLLED_BACK' : 'ROLLED_FORWARD',
    finishedAt: isoTime(facts.nowMs),
    ...(causes.length === 0 ? {} : explainUpdate(...causes)),
  };
}

/**
 * Returns the status of the update to the requested template. Continues the existing update or
 * begins a new one.
 */
export function begun(
  facts: ServiceJobFacts,
  live: readonly TaskView[],
  updated: number,
): UpdateStatus {
  const own = ownUpdate(facts);
  const previousHash =
    own === undefined
      ? (live.find((task) => task.templateHash !== facts.templateHash)?.templateHash ??
        facts.former?.hash)
      : own.previousHash;
  const { revision } = facts.templates?.asked ?? {};
  const made = facts.templates?.revisions?.find((entry) => entry.revision === revision)?.cause;
  const targetHash = askedHashOf(facts);
  const cause = own?.cause ?? configCause(facts, { previousHash, targetHash }) ?? made;
  return {
    ...directionStatus(facts),
    ...failureStatus(facts, own),
    ...earlierTasksStatus(facts, own),
    ...agentsStatus(facts, own),
    ...(own?.failed === undefined ? {} : { failed: own.failed }),
    ...(revision === undefined ? {} : { revision }),
    ...(cause === undefined ? {} : { cause }),
    ...(own?.step === undefined ? {} : { step: own.step }),
    ...(own?.noSurgeFor === undefined ? {} : { noSurgeFor: own.noSurgeFor }),
    ...pulseStatus(facts, own),
    ...heldStatus(facts, own),
    targetHash,
    ...(previousHash === undefined ? {} : { previousHash }),
    updatedInstances: updated,
    // A finished update restarts if a task with another template appears late.
    startedAt:
      own === undefined || own.finishedAt !== undefined ? isoTime(facts.nowMs) : own.startedAt,
  };
}

/** An update rolls forward, unless spec.update.revision asks for a rollback. */
function directionStatus(
  facts: ServiceJobFacts,
): Pick<UpdateStatus, 'state' | 'message' | 'causes'> {
  if (!isPinned(facts)) return { state: 'ROLLING_FORWARD' };
  const caveats = rollbackCaveats(facts).map(
    (message): UpdateCause => ({ code: 'RollbackDiffers', message }),
  );
  return { state: 'ROLLING_BACK', ...explainUpdate(rollbackRequest(facts), ...caveats) };
}

/** Carries a failure over. A rollback runs again when the revision it returned to is restarted. */
function failureStatus(
  { status, templateHash }: ServiceJobFacts,
  own: UpdateStatus | undefined,
): Partial<UpdateStatus> {
  if (own?.failedAt === undefined) return {};
  const { failedAt, backTo, message, causes } = own;
  const isRestarted = status.templateHash !== templateHash && isSameRevision(backTo, templateHash);
  // A rollback that runs again forgets its own failure, and keeps that of the update.
  const detail = isRestarted ? findUpdateCause(own, 'Failed')?.detail : undefined;
  return {
    state: own.state === 'ROLLED_BACK' || isRestarted ? 'ROLLING_BACK' : own.state,
    failedAt,
    ...(backTo === undefined ? {} : { backTo }),
    ...(message === undefined ? {} : { message, causes }),
    ...(detail === undefined ? {} : explainUpdate({ code: 'Failed', detail })),
  };
}

/** Marks the ended tasks of an earlier attempt at the same template. */
function earlierTasksStatus(
  { tasks, templateHash }: ServiceJobFacts,
  own: UpdateStatus | undefined,
): Pick<UpdateStatus, 'earlierTasksUntil'> {
  if (own !== undefined)
    return own.earlierTasksUntil === undefined ? {} : { earlierTasksUntil: own.earlierTasksUntil };
  const lastMs = tasks
    .filter((task) => task.terminal && task.templateHash === templateHash)
    .reduce((ms, task) => Math.max(ms, task.createdAtMs), 0);
  return lastMs === 0 ? {} : { earlierTasksUntil: isoTime(lastMs) };
}

/** Returns the record of the agents that died under the new template. */
export function agentsStatus(
  facts: ServiceJobFacts,
  own: UpdateStatus | undefined,
): Partial<UpdateStatus> {
  if (own === undefined || own.failedAt !== undefined || isRollback(facts)) return {};
  return decideLostAgents(own, startedBy(facts, own, facts.tasks), {
    approved: facts.spec.update?.approved,
    isAgentDown: facts.isAgentDown,
    nowMs: facts.nowMs,
  });
}

/**
 * Closes an update once the owner asks for a template that begins no update of its own, such as
 * the one that runs or one that is refused. Its outcome then does not answer a later request.
 */
export function superseded(
  facts: ServiceJobFacts,
  update: UpdateStatus | undefined,
): UpdateStatus | undefined {
  if (update === undefined || update.supersededAt !== undefined) return update;
  const isKnown = facts.templates !== undefined && !facts.stopping;
  const hasSucceeded =
    update.finishedAt !== undefined && update.failedAt === undefined && update.state !== 'ABORTED';
  if (!isKnown || hasSucceeded || update.targetHash === askedHashOf(facts)) return update;
  const supersededAt = isoTime(facts.nowMs);
  if (!isUnderWay(update)) return { ...update, supersededAt };
  const explained = explainUpdate({ code: 'SupersededByFaultyTemplate' });
  return { ...withoutWaits(update), state: 'ABORTED', ...explained, supersededAt };
}

/** Removes what an update waits for. */
function withoutWaits(update: UpdateStatus): UpdateStatus {
  const { approval: _approval, asks: _asks, unproven: _unproven, stalledAt: _at, ...rest } = update;
  return rest;
}

/** The last pulse, and when it was seen. The start of an update counts as a pulse. */
function pulseStatus(
  { spec, nowMs }: ServiceJobFacts,
  own: UpdateStatus | undefined,
): Pick<UpdateStatus, 'pulse' | 'pulsedAt'> {
  const { pulseSeconds, pulse } = spec.update ?? {};
  if (pulseSeconds === undefined) return {};
  const isSeen = own?.pulsedAt !== undefined && own.pulse === pulse;
  return {
    ...(pulse === undefined ? {} : { pulse }),
    pulsedAt: isSeen ? own.pulsedAt : isoTime(nowMs),
  };
}
