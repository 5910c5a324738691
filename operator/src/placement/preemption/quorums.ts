/**
 * Counts how many running tasks of each class are essential, so that shares can cover those first.
 *
 * A *quorum* is the Pods of one service or disruption budget. Any of them may go, as long as the
 * `wanted` number stays. A *class* is a set of equal tasks. A task's `Stake` has the grade that it
 * has by itself, and its quorums.
 *
 * Example: a service wants 2 Pods, of which 1 is exempt, and runs 5 in one class. That class then
 * counts 1 exempt, 1 essential and 3 spare tasks, without saying which Pods these are.
 */

import {
  GRADE,
  type Grade,
  type GradeCounts,
  isEssential,
  withGraded,
} from '../../../../common/model/grade.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import { addCount, entryOf } from '../../../../common/model/memo.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { byPrecedence, type TaskClass } from '../../sharing/taskClasses.ts';
import { hasAdmissionGate } from '../../tasks/admittedAs.ts';
import type { OwnerTerms, Quorum, Stake } from '../../tasks/essential.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/** The running tasks of one class, whose counts by grade `Quorums` keeps current. */
export interface GradedClass extends TaskClass {
  readonly id: string;
  graded?: GradeCounts | undefined;
  /** How many of the class's quorums span several pools and can spare a member. */
  surpluses?: number | undefined;
}

/** A number of tasks of one class that have a grade because a quorum needs them. */
interface Allotment {
  readonly running: GradedClass;
  readonly grade: Grade;
  readonly count: number;
}

export class Members {
  readonly tasks = new Set<TaskView>();
  readonly byAgent = new Map<AgentId, number>();
  /** How many tasks are at each stage, or beyond it. */
  readonly reached = { launching: 0, launched: 0, serving: 0 };

  change(task: TaskView, by: 1 | -1): void {
    const isAdded = by === 1;
    if (this.tasks.has(task) === isAdded) return;
    this.tasks[isAdded ? 'add' : 'delete'](task);
    for (const stage of STAGES) if (hasReached(task, stage)) this.reached[stage] += by;
    addCount(this.byAgent, task.agent, by);
  }
}

/** The tasks of one quorum that are not being deleted. */
class QuorumMembers extends Members {
  /** For each class, the number of members that are not essential by themselves. */
  readonly byClass = new Map<GradedClass, number>();
  /** For a budget, the number of members in each service. */
  readonly services = new Map<string, number>();
  /** What the quorum has added to the counts of those classes. */
  allotted: readonly Allotment[] = [];
  /** The classes to whose `surpluses` it has added. */
  sparing: readonly GradedClass[] = [];
}

export const NO_MEMBERS = new Members();
const SPARE: Stake = { grade: GRADE.spare };
const NO_QUORUM = { wanted: 0, exempt: 0 };

export const quorumsOf = ({ budget, service }: Stake): readonly Quorum[] =>
  [budget, service].filter((quorum) => quorum !== undefined);

/** Returns the quorums that decide a task's grade: none if the task is essential by itself. */
export const gradingQuorumsOf = (stake: Stake): readonly Quorum[] =>
  isEssential(stake.grade) ? [] : quorumsOf(stake);

/** Whether a task counts as available in its service. */
export const isServing = (task: TaskView): boolean =>
  task.readySinceMs !== undefined && !task.deleting && !task.terminal;

/** The stages of a task, in order. While it is `launching`, its launch is unconfirmed and may fail. */
const STAGES = ['launching', 'launched', 'serving'] as const;
type Stage = (typeof STAGES)[number];

export function stageOf(task: TaskView): Stage {
  if (task.pod.metadata.uid === undefined || hasAdmissionGate(task.pod)) return 'launching';
  return isServing(task) ? 'serving' : 'launched';
}

export const hasReached = (task: TaskView, stage: Stage): boolean =>
  STAGES.indexOf(stageOf(task)) >= STAGES.indexOf(stage);

/**
 * Counts the members of each quorum, and the essential tasks of each class. It singles out no replica:
 * that replica would close its node to a large task, although any other could stay in its place.
 */
export class Quorums {
  /** Reads what a workload needs, for a service that has no member to ask. */
  readonly termsOf: ((jobKey: string) => OwnerTerms | undefined) | undefined;
  /** The keys of the services that roll out. */
  readonly rollingOut = new Set<string>();
  readonly #stakes = new Map<TaskView, Stake>();
  readonly #members = new Map<string, QuorumMembers>();
  readonly #changed = new Set<string>();

  constructor(termsOf?: Quorums['termsOf']) {
    this.termsOf = termsOf;
  }

  stakeOf(task: TaskView | undefined): Stake {
    return (task && this.#stakes.get(task)) ?? SPARE;
  }

  membersOf(key: string): Members {
    return this.#members.get(key) ?? NO_MEMBERS;
  }

  /** Returns the stake of any one member. */
  stakeIn(key: string): Stake {
    return this.stakeOf(this.#members.get(key)?.tasks.values().next().value);
  }

  /** Adds or removes a task that is not being deleted. Call `regrade` after the last change. */
  count(
    task: TaskView,
    { stake, running }: { readonly stake: Stake; readonly running?: GradedClass },
    by: 1 | -1,
  ): void {
    if (by === 1) this.#stakes.set(task, stake);
    else this.#stakes.delete(task);
    const grading = gradingQuorumsOf(stake);
    if (running && grading.length === 0)
      running.graded = withGraded(running.graded, stake.grade, by);
    for (const quorum of quorumsOf(stake)) {
      const members = entryOf(this.#members, quorum.key, () => new QuorumMembers());
      members.change(task, by);
      if (running && grading.length > 0) addCount(members.byClass, running, by);
      if (stake.service && quorum === stake.budget)
        addCount(members.services, stake.service.key, by);
      this.#changed.add(quorum.key);
    }
  }

  /** For each changed quorum, takes its old allotments out of the classes' counts, and adds new ones. */
  regrade(): void {
    for (const key of this.#changed) {
      const members = this.#members.get(key) as QuorumMembers;
      const stake = this.stakeIn(key);
      const quorum = quorumsOf(stake).find((each) => each.key === key) ?? NO_QUORUM;
      if (stake.isRollingOut && quorum === stake.service) this.rollingOut.add(key);
      else this.rollingOut.delete(key);
      addToClasses(members, -1);
      members.allotted = allot(quorum, members.byClass);
      const canSpareOne = members.tasks.size > quorum.wanted;
      const classes = canSpareOne ? [...members.byClass.keys()] : [];
      const spansPools = classes.some(({ pool }) => pool !== classes[0]?.pool);
      members.sparing = spansPools ? classes : [];
      addToClasses(members, 1);
      if (members.tasks.size === 0) this.#members.delete(key);
    }
    for (const key of this.#changed) this.#subtractServices(this.#members.get(key));
    this.#changed.clear();
  }

  /** If a budget needs 3 tasks of a class and a service 2, then 3 are needed, not 5. Subtracts the 2. */
  #subtractServices(budget: QuorumMembers | undefined): void {
    if (!budget?.services.size) return;
    const left = new Map<GradedClass, number>();
    for (const { running, count } of budget.allotted) addCount(left, running, count);
    const corrections = [...budget.services.keys()]
      .flatMap((key) => this.#members.get(key)?.allotted ?? [])
      .map(({ running, grade, count }) => {
        const twice = Math.min(count, left.get(running) ?? 0);
        addCount(left, running, -twice);
        return { running, grade, count: -twice };
      });
    addToClasses({ allotted: corrections, sparing: [] }, 1);
    budget.allotted = [...budget.allotted, ...corrections];
  }
}

/** Divides the tasks that a quorum wants among its classes, in their fixed order, the exempt ones first. */
function allot(quorum: typeof NO_QUORUM, byClass: ReadonlyMap<GradedClass, number>): Allotment[] {
  let allottedSoFar = 0;
  return [...byClass]
    .sort(([one], [other]) => byPrecedence(one, other) || comparePaths(one.id, other.id))
    .flatMap(([running, memberCount]) => {
      const count = Math.min(memberCount, quorum.wanted - allottedSoFar);
      const exempt = Math.min(count, Math.max(0, quorum.exempt - allottedSoFar));
      allottedSoFar += count;
      return [
        { running, grade: GRADE.exempt, count: exempt },
        { running, grade: GRADE.essential, count: count - exempt },
      ];
    });
}

/** Adds what a quorum has allotted to the counts of its classes (1), or takes it back (-1). */
function addToClasses(
  { allotted, sparing }: Pick<QuorumMembers, 'allotted' | 'sparing'>,
  by: 1 | -1,
): void {
  for (const running of sparing) running.surpluses = (running.surpluses ?? 0) + by;
  for (const { running, grade, count } of allotted)
    running.graded = withGraded(running.graded, grade, by * count);
}
