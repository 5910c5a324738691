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
 * Like `obstacleOn`, but the task must also fit once the gangs that the victims break have stopped
 * entirely. The end of a further member can cause an obstacle in two ways:
 * - A Pod affinity or spread rule needs the member. The rule may belong to the waiting task, or to
 *   a task that was planned earlier.
 * - The member runs on a cordoned or tainted agent, so its room cannot serve its role's guarantee
 *   again. That guarantee then needs room on other agents.
 * The forecast ends up unchanged.
 */
export function obstacleAfterGangs(
  state: PreemptionState,
  group: TaskGroup,
  agent: AllocatorAgent,
): Obstacle | undefined {
  const { forecast } = state;
  const first = obstacleOn(forecast, group, agent);
  const anchors = forecast.anchors?.mayExistFor(group) ? forecast.anchors : undefined;
  const backings = forecast.quota?.backings;
  if (first !== undefined || (anchors ?? backings) === undefined) return first;
  const members = forecast
    .oneVictimPerGang()
    // The old task of an update is removed like a victim, but its successor keeps the gang whole.
    .flatMap((victim) => (victim.jobUid === group.jobUid ? [] : strandedBy(state, victim)))
    .filter(
      (task) =>
        (backings !== undefined && backings.get(task.agent) !== 'untainted') ||
        anchors?.countsFor(task, group) ||
        anchors?.has(task, group),
    );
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

const LOSES_ANCHOR: Obstacle = {
  veto: { code: 'BreaksNeededGang' },
  id: 'BreaksNeededGang',
  sentence: sentenceOf({ code: 'BreaksNeededGang' }),
  isEasedBy: () => false,
  lacks: {},
  reach: 'agent',
};
