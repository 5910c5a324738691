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
 * Spares a pass the search for room where none can succeed, because *fixed* tasks alone keep the
 * waiting task out. A task is fixed if it does not end by itself and no rule lets the waiting task
 * stop it. In doubt, a task is not fixed: budgets, shares and run times are ignored. Use an instance
 * for one pass.
 *
 * Example: production services use 7 of the 8 CPUs of each agent. A task of another role that needs 2
 * CPUs can neither evict them nor wait for their end.
 *
 * The `Subject` is the waiting task. A `TaskKind` is the running tasks with one role, tier and
 * priority, and a `Stock` those on one agent. *Lasting* tasks do not end by themselves.
 */
export class FixedTasks {
  readonly #index: TaskIndex;
  readonly #endsByItself: (task: TaskView) => boolean;
  readonly #roomBesideAll = this.#roomBeside(() => true);
  readonly #roomBesideProduction = this.#roomBeside(({ rank }) => rank.tier === 'production');
  readonly #lastingUseOf = memoize(({ tasks }: TaskKind) =>
    sumOf([...tasks].filter((task) => !this.#endsByItself(task)).map(({ resources }) => resources)),
  );

  constructor(index: TaskIndex, endsByItself: (task: TaskView) => boolean) {
    this.#index = index;
    this.#endsByItself = endsByItself;
  }

  /** True if fixed tasks leave too little of the limit that the task has reached. */
  fillLimit(subject: Subject): boolean {
    const { group, simulation } = subject;
    const role = quotaVeto(simulation.quota, group, LIMIT_CHECKS)?.limitOf;
    // The simulation has only the agents with reservations, in which the task may need no quota.
    const hasReservations = simulation.hosts.length > 0;
    if (role === undefined || hasReservations) return false;
    const withSpare = this.#kindsWithSpare(group);
    const mayStop = (rank: Rank): boolean =>
      ruleFor(group, rank) !== undefined ||
      (rank.tier !== 'production' && rank.role !== group.role && mayStopLowerTiers(subject));
    const fixed = this.#kindsIn(role).filter(
      (kind) => !mayStop(kind.rank) && !withSpare.includes(kind),
    );
    // Check the limit again, as if only the fixed tasks ran.
    let use: QuotaUse = { roles: simulation.quota?.roles ?? [], consumed: new Map(), kept: [] };
    for (const [tier, kinds] of Map.groupBy(fixed, ({ chargedTier }) => chargedTier)) {
      const resources = sumOf(kinds.map(this.#lastingUseOf));
      use = withTask(use, { role, tier, resources, revocable: {}, jobUid: undefined }, 1);
    }
    return quotaVeto(use, group, LIMIT_CHECKS) !== undefined;
  }

  /** True if fixed tasks leave too little of each agent that the task may use. */
  fillAgents(subject: Subject, search: AgentSearch): boolean {
    const { group, context, changes } = subject;
    // The most room that the task could get on an agent: first without its own role's victims, then with.
    const stopsLower = mayStopLowerTiers(subject);
    const baseRoomOn = stopsLower ? this.#roomBesideProduction : this.#roomBesideAll;
    const withSpare = this.#kindsWithSpare(group);
    const mayStopInOwnRole = (kind: TaskKind): boolean =>
      ruleFor(group, kind.rank) === EVICTION_RULES.higherPriority || withSpare.includes(kind);
    const hasVictimsInOwnRole = this.#kindsIn(group.role).some(mayStopInOwnRole);
    const mostRoomOn = (here: WithStock) =>
      hasVictimsInOwnRole
        ? add(baseRoomOn(here), this.#lastingUseOn(here.stock, mayStopInOwnRole))
        : baseRoomOn(here);

    // The job's own tasks stay, and count for its constraints of the form "at most N per value".
    const own = this.#index.tasksOfJob(group.jobUid).filter(({ deleting }) => !deleting);
    const values = countedValues(context, own);
    const counts = Map.groupBy(values, (value) => value);
    const countOf = (name: string, value: string) => counts.get(`${name}=${value}`)?.length ?? 0;

    const hasPossibleAgent = search.finds({
      log: changes.tasks,
      passes: (here) =>
        fits(group.resources, totalFor(here.agent, group.role)) &&
        fits(group.resources, mostRoomOn(here)) &&
        !brokenConstraint(group.constraints, here.agent.attributes, countOf) &&
        fitsWhenEmpty(here.agent, context),
      // These two only save work: agents that failed are tested again if they or the stamp change.
      stamp: () => `${stopsLower} ${withSpare.length} ${values.join()}`,
      bound: hasVictimsInOwnRole ? undefined : { needed: group.resources, roomOf: baseRoomOn },
    });
    return !hasPossibleAgent;
  }

  /**
   * Returns the kinds of the group's own rank that have a spare task. The group may take the room of
   * such a task only if its own task is essential, or if its service grows.
   */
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

  /** The room of an agent beside its fixed tasks. `withheld` is the room of suspended Reservations. */
  #roomBeside(isFixed: (kind: TaskKind) => boolean): (here: WithStock) => Resources {
    return memoize(({ agent, stock }) =>
      subtract(
        add(agent.total, resourcesOf(agent.withheld ?? [])),
        this.#lastingUseOn(stock, isFixed),
      ),
    );
  }

  #lastingUseOn({ entries }: Stock, counts: (kind: TaskKind) => boolean): Resources {
    const staying = entries.filter(({ kind, task }) => counts(kind) && !this.#endsByItself(task));
    return sumOf(staying.map(({ running }) => running.resources));
  }
}

/** True if the task may stop tasks below the tier `production` in other roles. */
const mayStopLowerTiers = ({ group, sources }: Subject): boolean =>
  group.tier === 'production' || hasReclaim(sources.snapshot().snapshot.roles);
