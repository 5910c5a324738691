import { vetoText } from '../../../../common/model/causes/veto.ts';
import type { RefusingNodes, WaitCause } from '../../../../common/model/causes/waitCause.ts';
import type { NoPlan } from '../../placement/preemption/noPlan.ts';

/** What a pending report has said before it turns to preemption. */
export interface Said {
  readonly causes: readonly WaitCause[];
  /** True if the causes are limits, and not the agents. */
  readonly isAtLimit: boolean;
  /** True if the task is too large for every agent that its rules allow. */
  readonly exceedsAllowed: boolean;
}

/**
 * Says why preemption has no plan, without repeating the report. What it says depends on the kind:
 * - `blocked`, `waiting`: the victims are protected for now, or a gang waits. That is always said.
 * - `noAgent`: not even an empty agent would do. Said only beside a limit, or for too large a task.
 * - `noVictims`: the possible victims make too little room. Said only if it reveals a further
 *   obstacle, or if agents lack resources, because only then does a user expect an eviction.
 */
export function noteOnPreemption(noPlan: NoPlan, said: Said): readonly WaitCause[] {
  const { kind, causes, briefly } = noPlan;
  if (briefly !== undefined) return briefly;
  if (kind === 'blocked' || kind === 'waiting') return causes;
  if (kind === 'noAgent') return said.isAtLimit || said.exceedsAllowed ? causes : [];
  const obstacles = causes.flatMap((cause) =>
    cause.code === 'ObstaclesRemain' ? cause.obstacles : [],
  );
  const further = obstacles.filter((obstacle) => !isNamed(obstacle, said));
  if (further.length > 0) return [{ code: 'ObstaclesRemain', obstacles: further }];
  if (!said.causes.some(lacksResources)) return [];
  return obstacles.length === 0 ? causes : [{ code: 'TooLittleWouldComeFree' }];
}

/** Whether the report already names an obstacle that remains without the victims. */
function isNamed({ veto, count, limit, maxVictims }: RefusingNodes, said: Said): boolean {
  if (veto.code === 'RoleLimit' || veto.code === 'TierLimit') return said.isAtLimit;
  if (limit !== undefined || maxVictims !== undefined) return false;
  return said.causes.some(
    (cause) =>
      (cause.code === 'NodesRefuse' || cause.code === 'OwnNodeRefuses') &&
      vetoText(cause.veto) === vetoText(veto) &&
      count === (cause.code === 'NodesRefuse' ? cause.count : 1),
  );
}

/** `nearest`, the node that comes closest to fitting, is set only if resources are missing. */
const lacksResources = (cause: WaitCause): boolean =>
  (cause.code === 'NodesRefuse' && cause.nearest !== undefined) ||
  (cause.code === 'OwnNodeRefuses' && cause.lacks !== undefined);
