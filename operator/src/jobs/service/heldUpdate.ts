import { explainUpdate } from '../../../../common/explain/updates.ts';
import type { UpdateCause } from '../../../../common/model/causes/updateCause.ts';
import { isSameButConfig, revisionHashOf } from '../../../../common/model/templateHash.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import { isAborted, isStopped } from './currentUpdate.ts';
import { patchLine } from './patchLine.ts';
import type { ServiceJobFacts, UpdateFacts, UpdateStatus } from './types.ts';

export type PausedUpdate = Pick<UpdateStatus, 'state' | 'message' | 'causes' | 'asks' | 'approval'>;

export const pausedUpdate = (...causes: readonly UpdateCause[]): PausedUpdate => ({
  state: 'ROLL_FORWARD_PAUSED',
  ...explainUpdate(...causes),
});

/** The status of an update that waits until spec.update.approved is set to `approval`. */
export function awaitingApproval(
  facts: ServiceJobFacts,
  cause: UpdateCause,
  approval: string,
): PausedUpdate {
  const toContinue = patchLine(facts, { approved: approval });
  return { ...pausedUpdate(cause, { code: 'AwaitsApproval', toContinue }), approval };
}

/** Says how many instances an update has replaced. */
export function updatedText(facts: ServiceJobFacts, count: number): string {
  const { spec, templates, templateHash } = facts;
  const revision = templates?.asked.revision ?? 0;
  const some = `${count} of ${spec.instances ?? 1} instances`;
  return revisionHashOf(templateHash) === templateHash
    ? `${some} run revision ${revision}`
    : `${some} have been restarted with revision ${revision}`;
}

function agentsPause(
  facts: ServiceJobFacts,
  { lostAgents = [], acceptedAgents = 0, revision, approval }: UpdateStatus,
): PausedUpdate | undefined {
  if (approval === undefined) return undefined;
  const nodes = lostAgents.slice(acceptedAgents);
  return awaitingApproval(facts, { code: 'NodesLost', revision, nodes }, approval);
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
    const canRollBack = good !== undefined && !isSameButConfig(good.hash, facts.templateHash);
    return {
      state: 'ABORTED',
      ...explainUpdate({
        code: 'Aborted',
        progress: updatedText(facts, updatedInstances),
        toRollBack: canRollBack ? patchLine(facts, { revision: good.revision }) : undefined,
        toContinue: patchLine(facts, { abort: null }),
      }),
    };
  }
  const toContinue = patchLine(facts, { paused: false });
  return forAgents ?? pausedUpdate({ code: 'Paused', toContinue });
}

/** Returns a paused status if spec.update.pulse did not change in time. */
export function missedPulse(
  facts: ServiceJobFacts,
  { state, pulsedAt }: UpdateStatus,
): PausedUpdate | undefined {
  const dueMs = state === 'ROLLING_FORWARD' ? pulseDueMs(facts, pulsedAt) : undefined;
  if (dueMs === undefined || dueMs > facts.nowMs) return undefined;
  const { pulseSeconds } = facts.spec.update ?? {};
  return pausedUpdate({ code: 'AwaitsPulse', since: pulsedAt, everySeconds: pulseSeconds });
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
