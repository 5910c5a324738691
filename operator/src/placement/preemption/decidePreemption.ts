import type { TaskGroup } from '../../../../common/model/job.ts';
import { comparePaths, isWithin } from '../../../../common/model/rolePaths.ts';
import { hasQuota } from '../../allocator/quotaCheck.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { quotaVeto } from '../quotaChecks.ts';
import { withBrokenGangs } from './brokenGangs.ts';
import { type Delay, delayOn, offersUnderQuota } from './delay.ts';
import { domainsOf, draftGang } from './draftGang.ts';
import { type Drafted, draftRoom, type Wanted } from './draftRoom.ts';
import type { Forecast } from './forecast.ts';
import { PREEMPTION_RULES, type PreemptionRule } from './rules.ts';
import type { NoPlan } from './searchAgents.ts';
import { MAX_VICTIMS } from './searchVictims.ts';
import { type Draft, spareVictims } from './spareVictims.ts';
import { type PreemptionState } from './state.ts';

/** Where one task can run, and what must happen first. */
export interface PreemptionPlan extends Delay {
  readonly agent: AllocatorAgent;
  /** Victims may be on other agents, if a limit, a guarantee or a Pod rule is in the way. */
  readonly victims: readonly TaskView[];
  readonly rule: PreemptionRule | undefined;
  /** The role in which lower work must not start meanwhile, because it could take the quota. */
  readonly quotaRole: string | undefined;
}

export interface Decision extends Pick<Drafted, 'changesAtMs'> {
  readonly plans: readonly PreemptionPlan[];
  /** Set if the task after the planned ones gets no room. */
  readonly noPlan: NoPlan | undefined;
}

/**
 * Finds room for the wanted tasks of a group, one after another, and promises it in the forecast.
 * Stops early once the plans have `maxVictims` victims or the forecast has `maxVisits` visits.
 * Guarantees: a plan has victims only if no agent has room without them, even after offers are
 * rescinded and leaving tasks have ended. Once the victims are gone, the task passes all fit and
 * quota checks.
 */
export function decidePreemption(
  state: PreemptionState,
  group: TaskGroup,
  wanted: Wanted,
): Decision {
  const { forecast } = state;
  if (wanted.tasks <= 0)
    return { plans: [], noPlan: undefined, changesAtMs: Number.POSITIVE_INFINITY };
  const possible = forecast.agentsFor(group);
  const agents = wanted.agents ? possible.filter(({ id }) => wanted.agents?.has(id)) : possible;
  const { drafts, rules, noPlan, changesAtMs } =
    wanted.whole === undefined
      ? draftRoom(state, group, wanted, agents)
      : draftGang(state, group, wanted, domainsOf(forecast, agents, wanted.whole));
  spareVictims(state, group, drafts);
  for (const draft of drafts) draft.victims = withBrokenGangs(state, draft.victims, MAX_VICTIMS);
  // The delay of a task is judged before it is placed, and after all victims are known.
  for (const { placed } of drafts) forecast.unplace(placed);
  const placed = drafts.map((draft) => planOf(forecast, group, draft, rules));
  const quotaRole = contestedQuota(forecast, group, placed);
  const plans = placed.map((plan) => ({ ...plan, quotaRole }));
  forecast.forget(group);
  return { plans, noPlan, changesAtMs };
}

function planOf(
  forecast: Forecast,
  group: TaskGroup,
  { placed: { agent }, victims }: Draft,
  rules: Drafted['rules'],
): Omit<PreemptionPlan, 'quotaRole'> {
  const rule = PREEMPTION_RULES.find((name) => victims.some((task) => rules.get(task) === name));
  const delay = delayOn(forecast, group, agent);
  const rescind = [...delay.rescind, ...offersUnderQuota(forecast, group, agent, delay.rescind)];
  forecast.rescind(rescind);
  forecast.place(group, agent);
  return { ...delay, agent, victims, rule, rescind };
}

/** Returns the highest role with a quota, if the plans wait for quota or use up a limit. */
function contestedQuota(
  { quota }: Forecast,
  group: TaskGroup,
  plans: readonly Delay[],
): string | undefined {
  if (plans.length === 0) return undefined;
  const isTight =
    plans.some(({ awaitsQuota }) => awaitsQuota) || quotaVeto(quota, group)?.limitOf !== undefined;
  const roles = isTight
    ? quota?.roles.filter((role) => isWithin(group.role, role.path) && hasQuota(role))
    : [];
  return roles?.map(({ path }) => path).sort(comparePaths)[0];
}
