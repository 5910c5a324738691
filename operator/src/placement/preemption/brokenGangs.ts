import type { TaskGroup } from '../../../../common/model/job.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { sentenceOf } from '../vetoes.ts';
import { type Obstacle, obstacleOn } from './obstacle.ts';
import { expectEnd, type PreemptionState } from './state.ts';

/**
 * Returns the remaining members of a victim's gang if the gang has fallen below its minimum. These
 * members will be stopped too.
 * Assumes: the victim is already removed from the forecast.
 */
function strandedBy({ forecast, order }: PreemptionState, victim: TaskView): readonly TaskView[] {
  const { gang } = order.standingOf(victim);
  const others = gang === undefined ? [] : forecast.stayingOf(victim.jobUid);
  return others.length < (gang?.minCount ?? 0) ? others : [];
}

/**
 * A gang that falls below its minimum size is stopped entirely. Returns the victims plus the
 * remaining members of such gangs, and removes those members from the forecast. Members are added
 * only up to a total of `maxVictims` tasks; the gang's controller stops the rest.
 */
export function withBrokenGangs(
  state: PreemptionState,
  victims: readonly TaskView[],
  maxVictims: number,
): readonly TaskView[] {
  const all = [...victims];
  for (const victim of victims) {
    const added = strandedBy(state, victim).slice(0, Math.max(0, maxVictims - all.length));
    for (const task of added) expectEnd(state, task);
    all.push(...added);
  }
  return all;
}

/**
 * If the victims take a gang below its minimum size, its other members stop too. Returns an
 * obstacle if one of those members is needed for a Pod affinity or topology spread rule. The rule
 * may belong to the waiting task, or to a task that was planned earlier.
 * Assumes: the victims are already removed from the forecast. The forecast ends up unchanged.
 */
export function obstacleAfterGangs(
  state: PreemptionState,
  victims: readonly TaskView[],
  { group, agent }: { readonly group: TaskGroup; readonly agent: AllocatorAgent },
): Obstacle | undefined {
  const { forecast } = state;
  const { anchors } = forecast;
  if (anchors === undefined || !anchors.mayExistFor(group)) return undefined;
  const members = [...new Set(victims.flatMap((victim) => strandedBy(state, victim)))].filter(
    (task) => anchors.countsFor(task, group) || anchors.has(task, group),
  );
  if (members.length === 0) return undefined;
  let losesAnchor = false;
  for (const task of members) {
    losesAnchor ||= anchors.has(task, group);
    forecast.toggle(task);
  }
  const obstacle = losesAnchor ? LOSES_ANCHOR : obstacleOn(forecast, group, agent);
  for (const _task of members) forecast.undo();
  return obstacle;
}

const LOSES_ANCHOR: Obstacle = {
  veto: { code: 'BreaksNeededGang' },
  id: 'BreaksNeededGang',
  sentence: sentenceOf({ code: 'BreaksNeededGang' }),
  isEasedBy: () => false,
  lacks: {},
  reach: 'agent',
};
