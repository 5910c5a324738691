import type { TaskGroup } from '../../../../common/model/job.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Placed } from './forecast.ts';
import { obstacleOn } from './obstacle.ts';
import { expectEnd, type PreemptionState } from './state.ts';
import { compareDamage } from './victimOrder.ts';

/** The room for one task, as it stands in the forecast. */
export interface Draft {
  placed: Placed;
  victims: readonly TaskView[];
}

/** The number of agents to which `spareVictims` tries to move a task. */
const MAX_OTHER_AGENTS = 32;

/**
 * Spares the victims that later drafts have made unnecessary, the most damaging first. The victim
 * of a later task may free room for an earlier one too.
 */
export function spareVictims(
  state: PreemptionState,
  group: TaskGroup,
  drafts: readonly Draft[],
): void {
  const { forecast, order } = state;
  const worstFirst = drafts
    .flatMap((draft) =>
      draft.victims.map((task) => ({ draft, task, damage: order.damageOf([task]) })),
    )
    .sort((left, right) => compareDamage(right.damage, left.damage));
  if (drafts.length < 2 || worstFirst.length < 2) return;
  // A victim elsewhere may have opened any agent, for example all agents of its zone.
  const isAnyRemote = worstFirst.some(({ draft, task }) => task.agent !== draft.placed.agent.id);
  const agents = new Set([
    ...drafts.map(({ placed }) => placed.agent),
    ...(isAnyRemote ? forecast.agents.values() : []),
  ]);
  const hasRoom = (agent: AllocatorAgent): boolean =>
    obstacleOn(forecast, group, agent)?.reach !== 'agent';
  const withRoom = (): readonly AllocatorAgent[] => {
    const found: AllocatorAgent[] = [];
    for (const agent of agents) if (hasRoom(agent) && found.push(agent) === MAX_OTHER_AGENTS) break;
    return found;
  };
  const origins = new Map(drafts.map((draft) => [draft, draft.placed.agent.id]));
  let roomy = withRoom();
  for (const { draft, task } of worstFirst) {
    const affected = drafts.filter(
      (other) => other === draft || other.placed.agent.id === task.agent,
    );
    if (!trySparing(state, group, task, { affected, roomy })) continue;
    draft.victims = draft.victims.filter((victim) => victim !== task);
    roomy = withRoom();
  }
  // A draft that has moved leaves its victims to a draft that took its place.
  for (const [draft, origin] of origins) {
    const heir = drafts.find(
      ({ placed, victims }) => placed.agent.id === origin && victims.length === 0,
    );
    if (heir === undefined || draft.placed.agent.id === origin) continue;
    heir.victims = draft.victims.filter(({ agent }) => agent === origin);
    draft.victims = draft.victims.filter(({ agent }) => agent !== origin);
  }
}

/** Lets a task stay if the affected drafts then fit where they are, or on one of the roomy agents. */
function trySparing(
  state: PreemptionState,
  group: TaskGroup,
  task: TaskView,
  {
    affected,
    roomy,
  }: { readonly affected: readonly Draft[]; readonly roomy: readonly AllocatorAgent[] },
): boolean {
  const { forecast } = state;
  for (const { placed } of affected) forecast.unplace(placed);
  expectEnd(state, task, -1);
  const moved: Placed[] = [];
  for (const { placed } of affected) {
    const agent = [placed.agent, ...roomy].find(
      (it) => obstacleOn(forecast, group, it) === undefined,
    );
    if (agent === undefined) break;
    moved.push(forecast.place(group, agent));
  }
  const isSpared = moved.length === affected.length;
  if (!isSpared) {
    for (const placed of moved) forecast.unplace(placed);
    expectEnd(state, task);
  }
  for (const [at, draft] of affected.entries())
    draft.placed = (isSpared ? moved[at] : undefined) ?? forecast.place(group, draft.placed.agent);
  return isSpared;
}
