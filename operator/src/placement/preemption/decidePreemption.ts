import type { TaskGroup } from '../../../../common/model/job.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { comparePaths, isWithin } from '../../../../common/model/rolePaths.ts';
import { hasQuota } from '../../allocator/quotaCheck.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { type EvictionRule, PREEMPTION_RULES, type PreemptionRule } from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { quotaVeto } from '../quotaChecks.ts';
import { withBrokenGangs } from './brokenGangs.ts';
import { type Delay, occupy } from './delay.ts';
import { domainsOf, draftGang } from './draftGang.ts';
import { draftOrWait } from './draftOrWait.ts';
import { type Drafted, draftRoom, undraft, type Wanted } from './draftRoom.ts';
import { Effort } from './effort.ts';
import type { Forecast } from './forecast.ts';
import { draftOverLowerPriorities } from './lowerPriorities.ts';
import type { NoPlan } from './noPlan.ts';
import { isFreeNow } from './partSearch.ts';
import { type Draft, spareVictims } from './spareVictims.ts';
import type { PreemptionState } from './state.ts';

/** The agent on which one waiting task can run, and what must happen before it starts there. */
export interface PreemptionPlan extends Delay {
  readonly agent: AllocatorAgent;
  /** The tasks to evict. They may be on other agents, if a quota or a Pod rule is in the way. */
  readonly victims: readonly TaskView[];
  /** The `EVICTION_RULES` that allow these victims, and the name under which the status records them. */
  readonly rules: readonly EvictionRule[];
  readonly rule: PreemptionRule | undefined;
  /**
   * The role that keeps quota for the waiting task. Set only if quota is scarce (see
   * `contestedQuota`). Until the waiting task starts, this role and its sub-roles start no task
   * that the waiting task could preempt. Such a task could use up the freed quota.
   */
  readonly quotaRole: string | undefined;
}

export interface Decision extends Pick<Drafted, 'changesAtMs'> {
  readonly plans: readonly PreemptionPlan[];
  /** Why a task gets no room. Set only if the search failed for a task. */
  readonly noPlan: NoPlan | undefined;
  /** Set in a preview whose plans would take room that is held for other waiting tasks. */
  readonly takesHeldRoom?: boolean;
}

/**
 * Chooses agents and victims for the waiting tasks of one group, and adds these tasks to the
 * forecast.
 *
 * 1. Keep only the agents that would fit one waiting task if they were empty.
 * 2. Take the tasks one by one (`draftRoom`). Use free room if an agent has some. Otherwise search
 *    the most promising agents for victims (`searchAgents`, `searchVictims`), and choose the agent
 *    whose victims cause the least damage (`VictimOrder`). The members of a gang get room all
 *    together or not at all (`wanted.whole`, `draftGang`). If no task gets room, one may still
 *    reclaim a guarantee that lower priorities of its role use (`draftOverLowerPriorities`). A
 *    guarantee waits for young borrowed tasks before it takes any in a fair share (`draftOrWait`).
 * 3. Spare a victim if the plans for later tasks free enough room without it (`spareVictims`).
 * 4. If the victims take a gang below its minimum, add its other members to the victims.
 * 5. Work out what each task must wait for: victims, other terminating tasks, or rescinded offers.
 *
 * Example: two tasks of 1 CPU wait. Agent A is full with a task of 1 CPU, and agent B with a task
 * of 2 CPUs. Step 2 chooses the task on A as the victim for the first waiting task, and the task on
 * B for the second. Step 3 finds that both waiting tasks fit on B, and spares the task on A.
 *
 * The search stops early once it has chosen `maxVictims` victims or has done `maxVisits` units of
 * work (see `Forecast.visits`).
 *
 * A plan has victims only if no agent has room without them. The room of offers and of terminating
 * tasks counts as free here. Once the victims are gone, the waiting task passes all fit and quota
 * checks.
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
  const search = (terms: Wanted): Drafted => {
    forecast.effort = new Effort();
    return terms.whole === undefined
      ? draftRoom(state, group, terms, agents)
      : draftGang(state, group, terms, domainsOf(forecast, agents, terms.whole));
  };
  let drafted = draftBesideOffers(state, wanted, search);
  // A single victim can end a whole burst, so try other room first.
  if (drafted === undefined && forecast.bursts.anyYieldsTo(group))
    drafted = draftOrWait(state, group, { ...wanted, sparesBursts: true }, search);
  if (!drafted?.drafts.length) drafted = draftOrWait(state, group, wanted, search);
  if (drafted.drafts.length === 0)
    drafted = draftOverLowerPriorities(state, group, { wanted, agents }, drafted);
  const { drafts, noPlan, changesAtMs } = drafted;
  const rulesByVictim = spareVictims(state, group, drafted, wanted);
  for (const each of drafts) each.victims = withBrokenGangs(state, each.victims);
  // `planOf` needs a forecast that contains neither the victims nor the waiting task. So remove the
  // waiting tasks here; `planOf` places each one again.
  for (const { placed } of drafts) forecast.unplace(placed);
  const planned = drafts.map((each) => planOf(forecast, each, rulesByVictim));
  const quotaRole = contestedQuota(forecast, group, planned);
  const plans = planned.map((plan) => ({ ...plan, quotaRole }));
  // `forget` drops only a group's cached inputs of the fit checks. The placed tasks stay.
  forecast.forget(group);
  for (const batch of wanted.whole?.batches ?? []) forecast.forget(batch.group);
  return { plans, noPlan, changesAtMs };
}

/** Whether evictions would make room for one more task of the group. Leaves the forecast as it is. */
export function wouldEvict(state: PreemptionState, group: TaskGroup, wanted: Wanted): boolean {
  const { forecast } = state;
  forecast.effort = new Effort();
  const { drafts } = draftRoom(state, group, wanted, forecast.agentsFor(group));
  undraft(state, drafts);
  forecast.forget(group);
  return drafts.some(({ victims }) => victims.length > 0);
}

/**
 * Looks for room in which a gang can start now, without victims and without the room of the offers
 * whose answers it awaits. The usual search counts offered room as free and may prefer it, so the
 * gang would wait needlessly. Other tasks take free room in their turns, and need no such step.
 */
function draftBesideOffers(
  state: PreemptionState,
  wanted: Wanted,
  search: (terms: Wanted) => Drafted,
): Drafted | undefined {
  const { forecast } = state;
  const { whole, awaitedOffers } = wanted;
  if (whole === undefined || awaitedOffers === undefined) return undefined;
  return forecast.asIfAccepted(awaitedOffers, () => {
    const drafted = search({ ...wanted, stopsNothing: true });
    const { drafts } = drafted;
    if (drafts.length > 0 && drafts.every((each) => isFreeNow(forecast, each))) return drafted;
    undraft(state, drafts);
    return undefined;
  });
}

function planOf(
  forecast: Forecast,
  { placed: { agent, group }, victims }: Draft,
  byVictim: Drafted['rules'],
): Omit<PreemptionPlan, 'quotaRole'> {
  const rules = [...new Set(victims.flatMap((task) => byVictim.get(task) ?? []))];
  const rule = PREEMPTION_RULES.find((name) => rules.some(({ recordedAs }) => recordedAs === name));
  return { ...occupy(forecast, group, agent), agent, victims, rules, rule };
}

/**
 * Returns the role that must keep quota for the planned tasks, or undefined if quota is not scarce.
 * Quota is scarce if a planned task must wait for quota, or if one more task of the group would
 * exceed a limit. The result is the topmost role with a quota on the path of the group's role.
 */
function contestedQuota(
  { quota }: Forecast,
  group: TaskGroup,
  plans: readonly Pick<PreemptionPlan, 'agent' | 'awaitsQuota'>[],
): string | undefined {
  const pools = new Set(plans.map(({ agent }) => poolOf(agent).name));
  const isTight =
    plans.some(({ awaitsQuota }) => awaitsQuota) ||
    [...pools].some((pool) => quotaVeto(quota, { ...group, pool })?.limitOf !== undefined);
  if (!isTight) return undefined;
  const roles = quota?.roles.filter((role) => isWithin(group.role, role.path) && hasQuota(role));
  return roles?.map(({ path }) => path).sort(comparePaths)[0];
}
