/**
 * Decides which open offers a waiting task must leave to their frameworks. The task *awaits* the
 * answers to those offers, and a pass may rescind the others for it.
 *
 * In its turn a job starts a task at once, but a framework gets an offer, and needs time to answer.
 * That delay must not cost the framework its room. So a waiting task takes offered room only where
 * it would have got that room from a job:
 *
 * 1. The framework is unlikely to use the offer.
 * 2. By guarantees and shares, the task's role would have had a turn before the offer was used up,
 *    and the framework's task could not reclaim the task at once.
 * 3. The task could preempt the tasks that the offer would become.
 */

import {
  type FrameworkId,
  frameworkId,
  JOBS_FRAMEWORK,
  type OfferId,
  type RolePath,
} from '../../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../../common/model/job.ts';
import { lazy, memoizePair } from '../../../../../common/model/memo.ts';
import { poolOf } from '../../../../../common/model/pools.ts';
import {
  fits,
  max,
  type Resources,
  resourcesOf,
  subtract,
  sumOf,
  times,
} from '../../../../../common/model/resources.ts';
import { FRAMEWORKS } from '../../../../../common/schema/mezzoKinds.ts';
import type { ShareTree } from '../../../allocator/shareTree.ts';
import { taskTableOf } from '../../../capacity/taskTable.ts';
import type { Offer } from '../../../offers/types.ts';
import type { PreemptionPlan } from '../../../placement/preemption/decidePreemption.ts';
import { Forecast } from '../../../placement/preemption/forecast.ts';
import { RoleOrder } from '../../../placement/roleOrder.ts';
import { copiesIn } from '../../../placement/roomWhenEmpty.ts';
import { ruleFor } from '../../../sharing/rank.ts';
import { ruleOnceStarted } from '../../../sharing/taker.ts';
import { classOf } from '../../../sharing/taskClasses.ts';
import { runningOf } from '../../frameworks/gatherAssumed.ts';
import { isExposed } from '../../queue/precedence.ts';
import type { GatheredState } from '../gatherPreemption.ts';
import type { PlanTools } from '../planTools.ts';

/** An offer, and the tasks that it would become. */
interface ExpectedUse {
  readonly offer: Offer;
  /** The size of one task, and of all tasks that fit into the offer. */
  readonly size: Resources;
  readonly total: Resources;
}

/** The offers whose answers one task group waits for. */
export interface AwaitedOffers {
  /** When the group must search again. No change of the cluster announces a declined offer. */
  readonly changesAtMs: number;
  /** Unset if no offer is awaited. */
  readonly ids?: ReadonlySet<OfferId>;
  /** True if an offer exists that is not awaited. */
  readonly mayRescind: (forecast: Forecast) => boolean;
  /** Returns the agents without an awaited offer. Unset if no offer is awaited. */
  readonly otherAgents?: () => ReadonlySet<string>;
  /**
   * Drops all plans on each agent where a plan without victims would rescind an awaited offer. With
   * `isWhole` the plans are those of a gang, and are dropped together.
   */
  readonly beside: (
    plans: readonly PreemptionPlan[],
    isWhole: boolean,
  ) => readonly PreemptionPlan[];
}

export const NO_AWAITED_OFFERS: AwaitedOffers = {
  changesAtMs: Number.POSITIVE_INFINITY,
  mayRescind: ({ hasOffers }) => hasOffers,
  beside: (plans) => plans,
};

export function gatherAwaitedOffers(
  tools: PlanTools,
  { forecast }: GatheredState,
  group: TaskGroup,
): AwaitedOffers {
  const awaited = forecast.hasOffers ? awaitedBy(tools, forecast, group) : [];
  if (awaited.length === 0) return NO_AWAITED_OFFERS;
  forecast.visits += awaited.length;
  const ids = new Set(awaited.map(({ id }) => id));
  return {
    changesAtMs: tools.clock.nowMs(), // Search again in the next pass.
    ids,
    mayRescind: () => forecast.offers().some(({ id }) => !ids.has(id)),
    otherAgents() {
      const agents = new Set(forecast.agents.keys());
      for (const { agent } of awaited) agents.delete(agent);
      return agents;
    },
    beside(plans, isWhole) {
      const blocked = plans.filter(
        ({ victims, rescind }) => victims.length === 0 && rescind.some((id) => ids.has(id)),
      );
      const agents = new Set(blocked.map(({ agent }) => agent.id));
      return isWhole && agents.size > 0 ? [] : plans.filter(({ agent }) => !agents.has(agent.id));
    },
  };
}

/** Returns, for each pool, what each role is offered and what the offers would become. */
const offersBy = memoizePair(({ allocation, demands }: PlanTools, forecast: Forecast) => {
  const all = allocation.offers();
  const byPool = Map.groupBy(all, ({ agent }) => poolOf(forecast.agents.get(agent)).name);
  const pools = Array.from(byPool, ([name, offers]) => ({
    name,
    offered: Array.from(
      Map.groupBy(offers, ({ role }) => role),
      ([role, own]) => [role, resourcesOf(own)] as const,
    ),
    expected: offers.flatMap((offer): ExpectedUse[] => {
      const size = demands.get(offer.framework)?.offers.taskSizeFor(offer);
      if (size === undefined) return []; // Case 1: no task is expected, so the offer is not awaited.
      // Count at least one task: it may need this offer together with another one of the agent.
      return [{ offer, size, total: times(size, Math.max(1, copiesIn(offer.resources, size))) }];
    }),
  }));
  return { all, pools };
});

/**
 * Returns the offers that the group may not take. It supposes that all offers have become tasks, and
 * asks for each whether the group could have had the room. `group.offer` is set for a framework's tasks.
 */
function awaitedBy(tools: PlanTools, forecast: Forecast, group: TaskGroup): readonly Offer[] {
  const { all, pools } = offersBy(tools, forecast);
  const ownFramework = group.offer?.framework;
  // A framework that has just declined room for this task may take no offer from anybody.
  if (ownFramework !== undefined && !tools.demands.get(ownFramework)?.isLikelyToStart(group))
    return all;
  const possibleAgents = lazy(() => new Set(forecast.agentsFor(group).map(({ id }) => id)));
  // A framework must first answer its own offers that fit the task.
  const awaited =
    ownFramework === undefined
      ? []
      : all.filter(
          (offer) => offer.framework === ownFramework && fits(group.resources, offer.resources),
        );
  const mayBeReclaimed = isExposed(tools.workloads, tools.allocation.roles(), group);
  const shares = mayBeReclaimed ? forecast.shares : undefined;
  for (const { name, offered, expected } of pools.filter((pool) => pool.expected.length > 0)) {
    const tree = tools.allocation.shareTree(name);
    const order = new RoleOrder(withFrameworks(tools, tree, group), group.resources);
    // Within the group's role, the frameworks are compared instead.
    const holderOf = ({ role, framework }: Offer) =>
      role === group.role ? frameworkPath(framework) : role;
    const waiter = frameworkPath(ownFramework ?? JOBS_FRAMEWORK);
    // Charge each holder for the tasks that its offers would become, instead of the whole offers.
    for (const [role, resources] of offered) order.credit(role, resources);
    for (const { offer, total } of expected) order.charge(holderOf(offer), total);
    for (const { offer, size, total } of expected.toReversed()) {
      const holder = holderOf(offer);
      const tier = tools.demands.get(offer.framework)?.tier ?? 'production';
      const launched = classOf({ ...offer, tier, priority: 0 }, { resources: size, jobUid: '' });
      const wouldBeReclaimed =
        shares && ruleOnceStarted(shares.in(name), launched, shares.classOfWaiting(group));
      // Case 2: whose turn would it be before the framework starts the tasks that are in the way?
      const displaced = displacedBy(tools, group, { offer, size, total });
      const hasTurn = goesFirstWithout(displaced, order, waiter, holder) && !wouldBeReclaimed;
      // Case 3: `ruleFor` returns the rule by which the group may preempt, if there is one.
      const mayTake = hasTurn || ruleFor(group, launched) !== undefined;
      if (!mayTake || offer.framework === ownFramework) awaited.push(offer);
      else if (possibleAgents().has(offer.agent)) {
        // Judge the remaining offers as if the group had taken this one.
        order.credit(holder, total);
        order.charge(waiter, total);
      }
    }
  }
  return awaited;
}

/** True if `waiter` would have the next turn if `holder` had `part` less. Leaves `order` as it was. */
function goesFirstWithout(part: Resources, order: RoleOrder, waiter: RolePath, holder: RolePath) {
  order.credit(holder, part);
  const goesFirst = order.compare(waiter, holder) < 0;
  order.charge(holder, part);
  return goesFirst;
}

/** Returns the resources of the offer's tasks that would not fit beside one task of the group. */
function displacedBy(
  { demands }: PlanTools,
  group: TaskGroup,
  { offer, size, total }: ExpectedUse,
) {
  const demand = demands.get(offer.framework);
  // A framework that has never named or launched a task may only be hoarding, so count one task.
  if (!demand?.hasRequested() && !demand?.statedSize && !demand?.historyOf(offer.role).lastTask)
    return size;
  const tasksThatStillFit = copiesIn(subtract(offer.resources, group.resources), size);
  return max(size, subtract(total, times(size, tasksThatStillFit)));
}

/** Names a framework in the tree of roles. No real role's name begins with a space. */
const frameworkPath = (framework: FrameworkId) => ` ${framework}` as RolePath;

/**
 * Adds the frameworks of the group's role to the tree, as children of that role with equal weights.
 * Mezzo's own jobs count as one framework. Negative ids differ from those of all roles.
 */
function withFrameworks({ world }: PlanTools, tree: ShareTree, { role }: TaskGroup): ShareTree {
  let id = 0;
  const allocatedTo = (framework: FrameworkId): Resources => {
    if (framework !== JOBS_FRAMEWORK) return runningOf(world, framework, role).allocated;
    const jobs = [...taskTableOf(world.pods).sums.jobsIn(role)].filter(
      ([key]) => !key.startsWith(`${FRAMEWORKS.kind}/`),
    );
    return sumOf(jobs.map(([, tally]) => tally.sums().allocated));
  };
  return {
    ...tree,
    nodesOf: (path) =>
      path.startsWith(' ')
        ? [
            ...tree.nodesOf(role),
            {
              id: --id,
              weightMilli: 1000,
              guarantees: {},
              allocated: allocatedTo(frameworkId(path.slice(1))),
            },
          ]
        : tree.nodesOf(path),
  };
}
