import { isSameButConfig, revisionHashOf } from '../../../../common/model/templateHash.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import { isAborted, isStopped } from './currentUpdate.ts';
import { patchLine } from './patchLine.ts';
import type { ServiceJobFacts, UpdateFacts, UpdateStatus } from './types.ts';

export type PausedUpdate = Pick<UpdateStatus, 'state' | 'message' | 'asks' | 'approval'>;

const MAX_MESSAGE_LENGTH = 1024;

export const pausedUpdate = (message: string): PausedUpdate => ({
  state: 'ROLL_FORWARD_PAUSED',
  message: message.slice(0, MAX_MESSAGE_LENGTH),
});

/** The status of an update that waits until spec.update.approved is set to `approval`. */
export const awaitingApproval = (
  facts: ServiceJobFacts,
  why: string,
  approval: string,
): PausedUpdate => ({
  ...pausedUpdate(`${why}; to continue: ${patchLine(facts, { approved: approval })}`),
  approval,
});

/** Says how many instances an update has replaced. */
export function updatedText(facts: ServiceJobFacts, count: number): string {
  const { spec, templates, templateHash } = facts;
  const revision = templates?.asked.revision ?? 0;
  const some = `${count} of ${spec.instances ?? 1} instances`;
  return revisionHashOf(templateHash) === templateHash
    ? `${some} run revision ${revision}`
    : `${some} have been restarted with revision ${revision}`;
}

/** Maximum number of agents that a message names. */
const MAX_NAMED_AGENTS = 5;

function agentsPause(
  facts: ServiceJobFacts,
  { lostAgents = [], acceptedAgents = 0, revision, approval }: UpdateStatus,
): PausedUpdate | undefined {
  if (approval === undefined) return undefined;
  const lost = lostAgents.slice(acceptedAgents);
  const more = lost.length > MAX_NAMED_AGENTS ? ` and ${lost.length - MAX_NAMED_AGENTS} more` : '';
  const why =
    `the update is paused, since nodes stopped responding soon after revision ${revision} started there: ` +
    `${lost.slice(0, MAX_NAMED_AGENTS).join(', ')}${more}; if the revision is the cause, roll back or change the template`;
  return awaitingApproval(facts, why, approval);
}

/**
 * Returns the status of a paused or aborted update; otherwise undefined. A rollback is never paused
 * or aborted.
 */
export function heldUpdate(
  facts: ServiceJobFacts,
  status: UpdateStatus,
): Partial<UpdateStatus> | undefined {
  const { state, updatedInstances } = status;
  const forAgents = agentsPause(facts, status);
  if (forAgents === undefined && !isStopped(facts)) return undefined;
  // A failed update stays failed.
  if (state === 'FAILED') return {};
  if (isAborted(facts)) {
    const { good } = facts.templates ?? {};
    const isWay = good !== undefined && !isSameButConfig(good.hash, facts.templateHash);
    const back = isWay ? `; to roll back: ${patchLine(facts, { revision: good.revision })}` : '';
    return {
      state: 'ABORTED',
      message: `the update was aborted: ${updatedText(facts, updatedInstances)} and keep it${back}; to continue: ${patchLine(facts, { abort: null })}`,
    };
  }
  return (
    forAgents ??
    pausedUpdate(`spec.update.paused is true; to continue: ${patchLine(facts, { paused: false })}`)
  );
}

/** Returns a paused status if spec.update.pulse did not change in time. */
export function missedPulse(
  facts: ServiceJobFacts,
  { state, pulsedAt }: UpdateStatus,
): PausedUpdate | undefined {
  const dueMs = state === 'ROLLING_FORWARD' ? pulseDueMs(facts, pulsedAt) : undefined;
  if (dueMs === undefined || dueMs > facts.nowMs) return undefined;
  const { pulseSeconds } = facts.spec.update ?? {};
  return pausedUpdate(
    `no new spec.update.pulse since ${pulsedAt}, and a pulse is required every ${pulseSeconds} s; the next pulse resumes the update`,
  );
}

/** When the next pulse is due; undefined if no pulse is required. */
export function pulseDueMs(
  { spec }: UpdateFacts,
  pulsedAt: string | undefined,
): number | undefined {
  const { pulseSeconds } = spec.update ?? {};
  return pulseSeconds === undefined || pulsedAt === undefined
    ? undefined
    : parseTime(pulsedAt) + pulseSeconds * 1000;
}
