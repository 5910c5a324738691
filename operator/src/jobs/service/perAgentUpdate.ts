import type { PerAgentUpdate } from '../perAgent/decidePerAgent.ts';
import { isRollback, mayAdvance, ownUpdate, watchMsOf } from './currentUpdate.ts';
import { pulseDueMs } from './heldUpdate.ts';
import { factsForRolling } from './refusedUpdate.ts';
import type { UpdateFacts } from './types.ts';
import { sizeOfStep, stepOf } from './updateSteps.ts';

/** Says how far the update of a job with `perAgent` may go now. */
export function perAgentUpdate(facts: UpdateFacts): PerAgentUpdate {
  return {
    watchedSinceMs: facts.nowMs - watchMsOf(facts),
    samePodHashes: facts.samePodHashes,
    limitAmong: (agents) => limitAmong(factsForRolling(facts), agents),
  };
}

function limitAmong(facts: UpdateFacts, agents: number): number | undefined {
  const update = ownUpdate(facts);
  if (isRollback(facts) || update?.finishedAt !== undefined) return undefined;
  const lacksPulse = (pulseDueMs(facts, update?.pulsedAt) ?? Infinity) <= facts.nowMs;
  if (lacksPulse || !mayAdvance(facts)) return 0;
  const step = stepOf(facts);
  return step && sizeOfStep(step, agents);
}
