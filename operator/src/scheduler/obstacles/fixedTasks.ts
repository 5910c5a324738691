import { isEssential } from '../../../../common/model/grade.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import {
  add,
  fits,
  type Resources,
  resourcesOf,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { hasReclaim } from '../../allocator/sharingAt.ts';
import { totalFor } from '../../capacity/roomFor.ts';
import { brokenConstraint } from '../../placement/constraints.ts';
import { Essentials } from '../../placement/preemption/essentials.ts';
import {
  kindsByBranch,
  lowestGradeIn,
  type Stock,
  type TaskIndex,
  type TaskKind,
} from '../../placement/preemption/taskIndex.ts';
import { LIMIT_CHECKS, type QuotaUse, quotaVeto, withTask } from '../../placement/quotaChecks.ts';
import { fitsWhenEmpty } from '../../placement/roomWhenEmpty.ts';
import { arePeers, EVICTION_RULES, type Rank, ruleFor } from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { WithStock } from './agentChanges.ts';
import type { AgentSearch } from './changeLog.ts';
import { countedValues, type Subject } from './obstacleTable.ts';

/**
 * Tests whether *fixed* tasks alone keep a waiting task out. A task is fixed if it does not end by
 * itself and no rule lets the waiting task stop it. No search for room can then succeed. In doubt, a
 * task is not fixed: budgets, shares and run times are ignored. Use an instance for one pass.
 */
export class FixedTasks {
  readonly #index: TaskIndex;
  readonly #ends: (task: TaskView) => boolean;
  readonly #besideAll = this.#roomBeside(() => true);
  readonly #besideProduction = this.#roomBeside(({ rank }) => rank.tier === 'production');
  readonly #heldBy = memoize(({ tasks }: TaskKind) =>
    sumOf([...tasks].filter((task) => !this.#ends(task)).map(({ resources }) => resources)),
  );

  constructor(index: TaskIndex, ends: (task: TaskView) => boolean) {
    this.#index = index;
    this.#ends = ends;
  }

  /** True if fixed tasks leave too little of the limit that the task has reached. */
  fillLimit(subject: Subject): boolean {
    const { group, simulation } = subject;
    const role = quotaVeto(simulation.quota, group, LIMIT_CHECKS)?.limitOf;
    // A task in a reservation needs no quota.
    if (role === undefined || simulation.hosts.length > 0) return false;
    const withSpare = this.#kindsWithSpare(group);
    const mayStop = (rank: Rank): boolean =>
      ruleFor(group, rank) !== undefined ||
      (rank.tier !== 'production' && rank.role !== group.role && stopsLowerTiers(subject));
    const fixed = this.#kindsIn(role).filter(
      (kind) => !mayStop(kind.rank) && !withSpare.includes(kind),
    );
    let use: QuotaUse = { roles: simulation.quota?.roles ?? [], consumed: new Map(), kept: [] };
    for (const [tier, kinds] of Map.groupBy(fixed, ({ chargedTier }) => chargedTier)) {
      const resources = sumOf(kinds.map(this.#heldBy));
      use = withTask(use, { role, tier, resources, revocable: {}, jobUid: undefined }, 1);
    }
    return quotaVeto(use, group, LIMIT_CHECKS) !== undefined;
  }

  /** True if fixed tasks leave too little of each agent that the task may use. */
  fillAgents(subject: Subject, search: AgentSearch): boolean {
    const { group, context, changes } = subject;
    const stopsLower = stopsLowerTiers(subject);
    const roomOf = stopsLower ? this.#besideProduction : this.#besideAll;
    const withSpare = this.#kindsWithSpare(group);
    const isPeer = (kind: TaskKind): boolean =>
      ruleFor(group, kind.rank) === EVICTION_RULES.higherPriority || withSpare.includes(kind);
    const hasPeers = this.#kindsIn(group.role).some(isPeer);
    const roomOn = (here: WithStock) =>
      hasPeers ? add(roomOf(here), this.#sumOn(here.stock, isPeer)) : roomOf(here);
    const own = this.#index.tasksOfJob(group.jobUid).filter(({ deleting }) => !deleting);
    const values = countedValues(context, own);
    const counts = Map.groupBy(values, (value) => value);
    const countOf = (name: string, value: string) => counts.get(`${name}=${value}`)?.length ?? 0;
    return !search.finds({
      log: changes.tasks,
      passes: (here) =>
        fits(group.resources, totalFor(here.agent, group.role)) &&
        fits(group.resources, roomOn(here)) &&
        !brokenConstraint(group.constraints, here.agent.attributes, countOf) &&
        fitsWhenEmpty(here.agent, context),
      stamp: () => `${stopsLower} ${withSpare.length} ${values.join()}`,
      bound: hasPeers ? undefined : { needed: group.resources, roomOf },
    });
  }

  /** Returns the kinds with a spare task whose room the group may take because it is essential or grows. */
  #kindsWithSpare(group: TaskGroup): readonly TaskKind[] {
    const essentials = new Essentials(this.#index.quorums);
    if (essentials.lackedBy(group) === 0 && !essentials.isGrowing(group)) return [];
    return this.#kindsIn(group.role).filter(
      ({ rank, classes }) =>
        arePeers(group, rank) &&
        [...classes.values()].some((each) => !isEssential(lowestGradeIn(each))),
    );
  }

  #kindsIn(role: string): readonly TaskKind[] {
    return kindsByBranch(this.#index.kinds()).get(role) ?? [];
  }

  #roomBeside(isFixed: (kind: TaskKind) => boolean): (here: WithStock) => Resources {
    return memoize(({ agent, stock }) =>
      subtract(add(agent.total, resourcesOf(agent.withheld ?? [])), this.#sumOn(stock, isFixed)),
    );
  }

  #sumOn({ entries }: Stock, counts: (kind: TaskKind) => boolean): Resources {
    const staying = entries.filter(({ kind, task }) => counts(kind) && !this.#ends(task));
    return sumOf(staying.map(({ running }) => running.resources));
  }
}

/** True if the task may stop tasks below the tier `production` in other roles. */
const stopsLowerTiers = ({ group, sources }: Subject): boolean =>
  group.tier === 'production' || hasReclaim(sources.snapshot().snapshot.roles);
