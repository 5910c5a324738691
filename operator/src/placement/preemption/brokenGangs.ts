/** A gang that falls below its minimum size stops as a whole. A search must allow for that loss. */

import type { TaskGroup } from '../../../../common/model/job.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { spareAmong } from '../gangParts.ts';
import { type AgentObstacle, obstacleOn } from './agentObstacle.ts';
import { isReachable } from './isReachable.ts';
import { MAX_VICTIMS } from './searchVictims.ts';
import { expectEnd, type PreemptionState } from './state.ts';

/**
 * Returns the remaining members of a victim's gang if the gang has fallen below its minimum.
 * Assumes: the victim is already removed from the forecast.
 */
function strandedBy({ forecast, order }: PreemptionState, victim: TaskView): readonly TaskView[] {
  const { gang } = order.standingOf(victim);
  if (gang === undefined) return [];
  const others = forecast.stayingOf(victim.jobUid);
  return spareAmong(gang, others) < 0 ? others : [];
}

/**
 * Returns the victims plus the remaining members of the gangs that they break, and removes those members
 * from the forecast. It stops adding at `MAX_VICTIMS` tasks, and skips members on unreachable agents,
 * because a preemption waits for all its victims. The gang's controller stops the rest.
 */
export function withBrokenGangs(
  state: PreemptionState,
  victims: readonly TaskView[],
): readonly TaskView[] {
  const all = [...victims];
  for (const victim of victims) {
    const added = strandedBy(state, victim)
      .filter(({ agent }) => isReachable(state.forecast.agents.get(agent)))
      .slice(0, Math.max(0, MAX_VICTIMS - all.length));
    for (const task of added) expectEnd(state, task);
    all.push(...added);
  }
  return all;
}

/**
 * Like `obstacleOn`, but as if the remaining members of broken gangs had stopped too. The loss of such
 * a member can cause an obstacle in two ways:
 * - It is an *anchor*: the waiting task or a planned task needs it for an affinity or spread rule.
 * - It runs on a cordoned or tainted agent. Its role's guarantee then needs free room on other agents.
 * The call leaves the forecast unchanged.
 */
export function obstacleAfterGangs(
  state: PreemptionState,
  group: TaskGroup,
  agent: AllocatorAgent,
): AgentObstacle | undefined {
  const { forecast } = state;
  const first = obstacleOn(forecast, group, agent);
  if (first !== undefined) return first;
  const anchors = forecast.anchors?.mayExistFor(group) ? forecast.anchors : undefined;
  // Says for each agent how its free room counts for guarantees: first if it is `untainted`.
  const backings = forecast.quota?.backings;
  if (anchors === undefined && backings === undefined) return undefined;
  const stranded = forecast
    .oneVictimPerGang()
    // Skip the waiting task's own job. An update removes the old task from the forecast like a
    // victim, but the successor replaces that task, so the gang does not break.
    .flatMap((victim) => (victim.jobUid === group.jobUid ? [] : strandedBy(state, victim)));
  const members = [...new Set(stranded)].filter((task) => {
    const isOnRestrictedAgent = backings !== undefined && backings.get(task.agent) !== 'untainted';
    return isOnRestrictedAgent || anchors?.countsFor(task, group) || anchors?.has(task, group);
  });
  if (members.length === 0) return undefined;
  let losesAnchor = false;
  for (const task of members) {
    losesAnchor ||= anchors?.has(task, group) === true;
    forecast.toggle(task);
  }
  const obstacle = losesAnchor ? LOSES_ANCHOR : obstacleOn(forecast, group, agent);
  for (const _task of members) forecast.undo();
  return obstacle;
}

const LOSES_ANCHOR: AgentObstacle = {
  veto: { code: 'BreaksNeededGang' },
  id: 'BreaksNeededGang',
  isEasedBy: () => false,
  lacks: {},
  reach: 'agent',
};
