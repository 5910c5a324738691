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

/**
 * In its turn a job starts a task at once, but a framework gets an offer, and needs time to answer.
 * So a waiting task takes offered room only in the cases in which it would have got that room from
 * a job:
 *
 * 1. The framework is unlikely to use the offer (`FrameworkDemand.taskSizeFor`).
 * 2. The task could preempt what the offer would become.
 * 3. By guarantees and shares, its role would have a turn while the offer still had room for it.
 *    It has no turn before a task that could reclaim it at once (`Precedence`).
 */

/** An offer, and the tasks that it would become. */
interface ExpectedUse {
  readonly offer: Offer;
  readonly size: Resources;
  readonly total: Resources;
}

/** The offers whose answers one task group waits for. */
export interface AwaitedOffers {
  /** The search must be repeated, because no change of the cluster announces a decline. */
  readonly changesAtMs: number;
  /** Unset if there is none. */
  readonly ids?: ReadonlySet<OfferId>;
  readonly mayRescind: (forecast: Forecast) => boolean;
  /** Returns the agents without such an offer. Unset if there is none. */
  readonly otherAgents?: () => ReadonlySet<string>;
  /** Leaves out the plans that need only such an offer, and the plans that may count on those. */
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
  const kept = forecast.hasOffers ? keptFrom(tools, forecast, group) : [];
  if (kept.length === 0) return NO_AWAITED_OFFERS;
  forecast.visits += kept.length;
  const ids = new Set(kept.map(({ id }) => id));
  return {
    changesAtMs: tools.clock.nowMs(),
    ids,
    mayRescind: () => forecast.offers().some(({ id }) => !ids.has(id)),
    otherAgents() {
      const agents = new Set(forecast.agents.keys());
      for (const { agent } of kept) agents.delete(agent);
      return agents;
    },
    beside(plans, isWhole) {
      const waiting = plans.filter(
        ({ victims, rescind }) => victims.length === 0 && rescind.some((id) => ids.has(id)),
      );
      const agents = new Set(waiting.map(({ agent }) => agent.id));
      return isWhole && agents.size > 0 ? [] : plans.filter(({ agent }) => !agents.has(agent.id));
    },
  };
}

/** Reads the offers once per forecast. */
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
      if (size === undefined) return [];
      // An offer may hold a task only together with another one of its agent.
      return [{ offer, size, total: times(size, Math.max(1, copiesIn(offer.resources, size))) }];
    }),
  }));
  return { all, pools };
});

function keptFrom(tools: PlanTools, forecast: Forecast, group: TaskGroup): readonly Offer[] {
  const { all, pools } = offersBy(tools, forecast);
  const own = group.offer?.framework;
  if (own !== undefined && tools.demands.get(own)?.isLikelyToStart(group) !== true) return all;
  const possible = lazy(() => new Set(forecast.agentsFor(group).map(({ id }) => id)));
  const kept =
    own === undefined
      ? []
      : all.filter((offer) => offer.framework === own && fits(group.resources, offer.resources));
  const books = isExposed(tools.workloads, tools.allocation.roles(), group) && forecast.shares;
  for (const { name, offered, expected } of pools.filter((pool) => pool.expected.length > 0)) {
    const tree = tools.allocation.shareTree(name);
    const order = new RoleOrder(withClients(tools, tree, group), group.resources);
    for (const [role, resources] of offered) order.credit(role, resources);
    // Within the group's role, the frameworks are compared instead.
    const holderOf = ({ role, framework }: Offer) =>
      role === group.role ? clientPath(framework) : role;
    const waiter = clientPath(own ?? JOBS_FRAMEWORK);
    for (const { offer, total } of expected) order.charge(holderOf(offer), total);
    for (const { offer, size, total } of expected.toReversed()) {
      const holder = holderOf(offer);
      const tier = tools.demands.get(offer.framework)?.tier ?? 'production';
      const launched = classOf({ ...offer, tier, priority: 0 }, { resources: size, jobUid: '' });
      const yields =
        books && ruleOnceStarted(books.in(name), launched, books.classOfWaiting(group));
      const displaced = displacedBy(tools, group, { offer, size, total });
      order.credit(holder, displaced);
      const isFirst = order.compare(waiter, holder) < 0 && !yields;
      order.charge(holder, displaced);
      const mayTake = isFirst || ruleFor(group, launched) !== undefined;
      if (!mayTake || offer.framework === own) kept.push(offer);
      else if (possible().has(offer.agent)) {
        order.credit(holder, total);
        order.charge(waiter, total);
      }
    }
  }
  return kept;
}

/** Returns the last tasks of an offer, whose room the group's task needs. */
function displacedBy(
  { demands }: PlanTools,
  group: TaskGroup,
  { offer, size, total }: ExpectedUse,
) {
  const demand = demands.get(offer.framework);
  // A framework that has shown no task may only be hoarding.
  if (!demand?.hasRequested() && !demand?.statedSize && !demand?.historyOf(offer.role).lastTask)
    return size;
  const beside = copiesIn(subtract(offer.resources, group.resources), size);
  return max(size, subtract(total, times(size, beside)));
}

/** No role's name begins with a space. */
const clientPath = (framework: FrameworkId) => ` ${framework}` as RolePath;

/** Adds the frameworks of the group's role to the tree, as children of that role. */
function withClients({ world }: PlanTools, tree: ShareTree, { role }: TaskGroup): ShareTree {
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
