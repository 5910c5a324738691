import type {
  EvictionBlocker,
  RefusingNodes,
  WaitCause,
} from '../../../../common/model/causes/waitCause.ts';
import { stableJson } from '../../../../common/model/hash.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { namesOf } from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { refusalOf } from './agentObstacle.ts';
import type { Candidates } from './candidates.ts';
import { type Failures, searchAgents } from './searchAgents.ts';
import { isAllowed } from './searchVictims.ts';

/** Why preemption has found no room for a task. */
export interface NoPlan {
  /**
   * - `blocked`: victims would make room, but they may not be evicted now.
   * - `noVictims`: the tasks that may be preempted do not make enough room.
   * - `noAgent`: no agent could run the task even when empty, so the agents must change.
   * - `waiting`: a gang waits until all its members have room, or a rule of reclaim protects the
   *   possible victims.
   */
  readonly kind: 'blocked' | 'noVictims' | 'noAgent' | 'waiting';
  readonly causes: readonly WaitCause[];
  /** A shorter form of `causes`, for a pending report that already lists the obstacles. */
  readonly briefly?: readonly WaitCause[];
  /** The role whose limit is too low for a gang's missing members together. */
  readonly limitOf?: string | undefined;
}

const MAX_BLOCKERS = 2;
const MAX_OBSTACLES = 3;

export interface FailedSearch {
  readonly candidates: Candidates;
  readonly failures: Failures;
}

/**
 * Explains why `searchAgents` has failed, in which case it returns a Map of the obstacles. If it
 * met a disruption budget, a refused eviction or an exempt task (`hasMetLimit`), it is repeated
 * without all three restrictions. If it then finds room, they are the cause.
 */
export function explainFailures(searches: readonly FailedSearch[]): NoPlan {
  const all: Failures = new Map();
  for (const { candidates, failures } of searches) {
    const found = candidates.hasMetLimit ? searchAgents(candidates.withoutBudgets()) : failures;
    const hasFailed = found instanceof Map;
    if (!hasFailed)
      return {
        kind: 'blocked',
        causes: [...whyBlocked(candidates, found.victims), ...guaranteeInTheWay(failures)],
      };
    for (const [key, { failure, agents }] of found)
      all.set(key, { failure, agents: agents + (all.get(key)?.agents ?? 0) });
  }
  return whyNoHelp(all);
}

/** Returns a cause if the room of the allowed victims would be kept free for a guarantee. */
function guaranteeInTheWay(failures: Failures): readonly WaitCause[] {
  const held = failures.values().find(({ failure }) => failure.veto.code === 'HeldForGuarantee');
  if (!held?.failure.veto.detail) return [];
  return [{ code: 'VictimsLeaveGuarantee', veto: refusalOf(held.failure).veto }];
}

/** `victims` would make room if no budget or exemption protected them. */
function whyBlocked(candidates: Candidates, victims: readonly TaskView[]): readonly WaitCause[] {
  const rules = namesOf(
    new Set(victims.flatMap((task) => candidates.rights.ruleWithoutExemptions(task) ?? [])),
  );
  const blockers = blockersOf(candidates, victims);
  if (blockers.length > 0)
    return blockers.map((blocker, at) => ({
      code: 'PreemptionBlocked',
      blocker,
      isFurther: at > 0,
      rules: at === blockers.length - 1 ? rules : [],
    }));
  // The disruption budgets allow all of these victims, yet the search with budgets failed. Either a
  // budget protects other members of a victim's gang, or that search reached its step limit.
  const [blocker] = victims.flatMap((task) => budgetOf(candidates, task) ?? []);
  return [{ code: 'NoVictimsInBudgets', blocker, rules }];
}

/** Looks for exhausted budgets, then for an exempt victim, and then for an exempt member of its gang. */
function blockersOf(
  candidates: Candidates,
  victims: readonly TaskView[],
): readonly EvictionBlocker[] {
  const { forecast } = candidates;
  const limits = { limitOf: (task: TaskView) => candidates.limitOf(task) };
  const blockers = victims
    .filter((task, at) => !isAllowed(limits, victims.slice(0, at), task))
    .flatMap((task) => budgetOf(candidates, task) ?? []);
  // A task's grade depends on the victims before it, so remove them one by one, and then undo that.
  for (const task of victims) {
    const exemption = blockers.length === 0 ? candidates.exemptionOf(task) : undefined;
    if (exemption !== undefined) blockers.push(exemption);
    forecast.toggle(task);
  }
  for (const _task of victims) forecast.undo();
  if (blockers.length > 0) {
    const distinct = new Map(blockers.map((blocker) => [stableJson(blocker), blocker]));
    return [...distinct.values()].slice(0, MAX_BLOCKERS);
  }
  return victims
    .flatMap(({ pod, jobUid }) => (pod.guest?.gang ? forecast.stayingOf(jobUid) : []))
    .flatMap((member) => candidates.exemptionOf(member) ?? [])
    .slice(0, 1);
}

function budgetOf(candidates: Candidates, task: TaskView): EvictionBlocker | undefined {
  const limit = candidates.limitOf(task);
  return limit && { kind: 'DisruptionBudget', message: limit.cause };
}

function whyNoHelp(failures: Failures): NoPlan {
  if (failures.size === 0) return { kind: 'noAgent', causes: [{ code: 'NoNodeEvenWhenEmpty' }] };
  const obstacles = [...failures]
    .toSorted(
      ([left, first], [right, other]) => other.agents - first.agents || comparePaths(left, right),
    )
    .slice(0, MAX_OBSTACLES)
    .map(([, { failure, agents }]): RefusingNodes => ({ ...refusalOf(failure), count: agents }));
  return { kind: 'noVictims', causes: [{ code: 'ObstaclesRemain', obstacles }] };
}
