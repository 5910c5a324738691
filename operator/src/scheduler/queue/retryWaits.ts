/**
 * Keeps a retry of batch work off the agents that `FailureBook` blames for its failures. A low rank for
 * those agents is not enough: on a full cluster a broken one alone has room, and uses up every retry.
 *
 * The retry waits only if another agent could hold it. The blame may be wrong, so it waits only for
 * `SPARE_WAIT_MS` while the job has further tries. The last try waits until its failure is forgotten.
 * The wait must cost no other task its room. So a retry that has passed over free room takes nothing
 * but free room from then on, even if another job has filled the agent since.
 *
 * Example: a production task fails twice on A at 10:00, and preemptible tasks fill B. If A has room
 * when the back-off ends, the retry waits for B. It may use A again at 10:03, or at 11:00 if it is the
 * last try. If A is full when the back-off ends, the retry would have preempted anyway, and does so on B.
 */

import { causesOf, type StoredWait } from '../../../../common/explain/storedPhrases.ts';
import { findCause } from '../../../../common/model/causes/storedWaitCause.ts';
import type { WaitCause } from '../../../../common/model/causes/waitCause.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { entryOf, memoize } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { fits, subtract } from '../../../../common/model/resources.ts';
import { consumptionIn, limitExcesses } from '../../allocator/quotaCheck.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { MEMORY_MS } from '../../capacity/failureBook.ts';
import type { Hold } from '../../capacity/hold.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { contextAlone, fitsWhenEmpty } from '../../placement/roomWhenEmpty.ts';
import type { RetriedFailure } from '../../runtime/world.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import type { Demand } from '../workload.ts';

export const SPARE_WAIT_MS = 180_000;
const IN_EACH_CYCLE = 0;

export interface RetryWait {
  readonly avoided: readonly AgentId[];
  readonly untilMs: number;
  /**
   * A retry is `backingOff` until it is due. It has `passedRoom` once it could have started on an
   * avoided agent. Only while it has `noRoom` may it preempt, reclaim or accumulate.
   */
  readonly state: 'backingOff' | 'noRoom' | 'passedRoom';
}

interface Options extends Pick<SchedulerTools, 'world' | 'workloads' | 'clock'> {
  readonly allocation: AllocationState;
  readonly holdsOf: (key: string) => readonly Hold[];
}

/** A workload with a pending retry. It is reviewed at `dueMs`, or if a `watched` agent changes. */
interface Entry {
  readonly pending: readonly Demand[];
  /** By the name of the Pod. */
  readonly waits: Map<string, RetryWait>;
  readonly watched: AgentId[];
  dueMs: number;
}

/** A new leader continues the waits from the remaining failed Pods and the stored causes. */
export class RetryWaits {
  readonly #options: Options;
  readonly #entries = new Map<string, Entry>();
  readonly #changed = new Set<AgentId>();

  constructor(options: Options) {
    this.#options = options;
    options.allocation.followAgents((agent) => this.#changed.add(agent));
  }

  /** Returns the pending tasks of a workload, with the agents that its retries avoid now. */
  apply(key: string, pending: readonly Demand[]): readonly Demand[] {
    const waits = this.#refresh(key, pending);
    if (waits.size === 0) return pending;
    return pending.map(({ task, ...demand }) => ({
      ...demand,
      task: { ...task, group: withRetryWait(task.group, waits.get(task.podName)) },
    }));
  }

  /** Returns the workloads whose waits have changed since `apply`. */
  review(): readonly string[] {
    const nowMs = this.#options.clock.nowMs();
    const due = [...this.#entries].filter(
      ([, { dueMs, watched }]) => dueMs <= nowMs || watched.some((id) => this.#changed.has(id)),
    );
    this.#changed.clear();
    return due.flatMap(([key, { pending, waits }]) =>
      equalJson([...waits], [...this.#refresh(key, pending)]) ? [] : key,
    );
  }

  /** Returns when the next wait ends, or infinity. */
  nextEndMs(): number {
    const waits = this.#entries.values().flatMap((entry) => entry.waits.values());
    return waits.reduce((first, { untilMs }) => Math.min(first, untilMs), Infinity);
  }

  /** Returns the wait for a report: the longest one. There is none while a first try is pending too. */
  waitOf(key: string): RetryWait | undefined {
    const { pending, waits } = this.#entries.get(key) ?? {};
    if (waits === undefined || waits.size !== pending?.length) return undefined;
    const all = [...waits.values()].sort((left, right) => right.untilMs - left.untilMs);
    return all.find(({ state }) => state !== 'backingOff') ?? all[0];
  }

  /** Replaces the workload's entry, and returns its waits. */
  #refresh(key: string, pending: readonly Demand[]): Entry['waits'] {
    const { world, workloads, clock, allocation } = this.#options;
    const formerWaits = this.#entries.get(key)?.waits;
    // Without waits in memory, as after a change of leader, the workload's status tells.
    const hadPassedRoom = (pod: string): boolean =>
      formerWaits?.size
        ? formerWaits.get(pod)?.state === 'passedRoom'
        : showsPassedRoom(workloads.get(key));
    const failures = (pending[0] && world.retriedOf?.(pending[0].task.group.jobUid)) ?? [];
    const retries = pending.filter((demand) => waitEndMs(demand, failures) > clock.nowMs());
    const entry = entryWithoutWaits(pending, failures);
    if (retries.length === 0) this.#entries.delete(key);
    else this.#entries.set(key, entry);

    const blamed = failures.filter(({ isAvoided }) => isAvoided);
    const failedOn = [...new Set(blamed.map(({ agent }) => agent))].sort();
    if (failedOn.length === 0) return entry.waits;
    for (const [group, alike] of Map.groupBy(retries, ({ task }) => task.group)) {
      const otherAgent = findOtherAgent(allocation, group, failedOn);
      if (otherAgent === undefined) continue;
      entry.watched.push(otherAgent);
      const lacks = failedOn.map((agent) => lackOn(allocation, group, agent));
      // Quota can come without a change of these agents.
      if (lacks.includes('quota')) entry.dueMs = IN_EACH_CYCLE;
      const facts = { failures, failedOn, hasRoom: lacks.includes('nothing'), hadPassedRoom };
      for (const demand of alike) this.#addWait(key, entry, demand, facts);
    }
    return entry.waits;
  }

  #addWait(key: string, entry: Entry, demand: Demand, facts: RetryFacts): void {
    const { clock, holdsOf } = this.#options;
    const { failures, failedOn, hasRoom, hadPassedRoom } = facts;
    const { task, notBeforeMs = 0 } = demand;
    const untilMs = waitEndMs(demand, failures);
    // The retry does not avoid an agent on which room is held for it.
    const heldOn = holdsOf(key).find(({ instance }) => instance === task.instance)?.agent;
    const hasPassedRoom = hadPassedRoom(task.podName) || (hasRoom && !heldOn);
    const isDue = notBeforeMs <= clock.nowMs();
    entry.dueMs = Math.min(entry.dueMs, untilMs, isDue ? Infinity : notBeforeMs);
    const stateOnceDue = hasPassedRoom ? 'passedRoom' : 'noRoom';
    entry.waits.set(task.podName, {
      avoided: failedOn.filter((agent) => agent !== heldOn),
      untilMs,
      state: isDue ? stateOnceDue : 'backingOff',
    });
  }
}

interface RetryFacts {
  readonly failures: readonly RetriedFailure[];
  readonly failedOn: readonly AgentId[];
  /** True if the retry could start on one of `failedOn` now. */
  readonly hasRoom: boolean;
  readonly hadPassedRoom: (podName: string) => boolean;
}

function entryWithoutWaits(pending: readonly Demand[], failures: readonly RetriedFailure[]): Entry {
  const dueMs = Math.min(...failures.map(({ untilMs }) => untilMs));
  // The end of any Pod on one of these agents may begin or end a wait.
  return { pending, waits: new Map(), watched: failures.map(({ agent }) => agent), dueMs };
}

/** Returns when a task stops avoiding agents, or 0 if it avoids none, as on a first try. */
function waitEndMs({ task, isLastTry }: Demand, failures: readonly RetriedFailure[]): number {
  const own = failures.findLast(({ instance }) => instance === task.instance);
  // In an Indexed Job, a Pod of another index may have taken the number of the failed Pod.
  const failure = own ?? failures.findLast(({ atMs }) => isLastTry && atMs <= task.sinceMs);
  if (failure === undefined || !mayAvoidAgents(task)) return 0;
  const sinceMs = Math.max(failure.atMs, task.sinceMs);
  return Math.min(failure.untilMs, sinceMs + (isLastTry ? MEMORY_MS : SPARE_WAIT_MS));
}

/** Returns an agent outside `failedOn` that could hold the task if no other task used room or quota. */
function findOtherAgent(
  state: AllocationState,
  group: TaskGroup,
  failedOn: readonly AgentId[],
): AgentId | undefined {
  const context = contextAlone(group, state.cluster());
  const unused = { roles: state.roles(), consumed: new Map(), pools: new Map() };
  const couldHold = (agent: AllocatorAgent): boolean =>
    fitsWhenEmpty(agent, context) &&
    fits(group.resources, roomFor(agent, group.role, []).resources) &&
    fits(group.revocable, agent.revocable) &&
    context.rules?.podFault(agent.id)?.code !== 'PodAffinity' &&
    !limitExcesses(consumptionIn(unused, poolOf(agent).name), group.role, group.resources).length;
  for (const [id, { facts }] of state.lastRecords())
    if (facts.agent && !failedOn.includes(id) && couldHold(facts.agent)) return id;
  return undefined;
}

/** Says what a task lacks to start on the agent now. Offered room counts as free. */
function lackOn(
  state: AllocationState,
  group: TaskGroup,
  id: AgentId,
): 'room' | 'quota' | 'nothing' {
  const { agent, allocations = [] } = state.lastRecords().get(id)?.facts ?? {};
  if (!agent || !fitsWhenEmpty(agent, contextAlone(group, state.cluster()))) return 'room';
  const taken = allocations.filter(({ kind }) => kind !== 'offer');
  const { resources, reserved } = roomFor(agent, group.role, taken);
  if (!fits(group.resources, resources)) return 'room';
  const { consumption } = state.lastTotals();
  const isAtLimit = [consumption, consumptionIn(consumption, poolOf(agent).name)].some(
    (use) => limitExcesses(use, group.role, subtract(group.resources, reserved)).length > 0,
  );
  return isAtLimit ? 'quota' : 'nothing';
}

/** A gang has rules of its own for failures, and `perAgent` leaves a task no choice. */
const mayAvoidAgents = ({ group }: Demand['task']): boolean =>
  group.gang === undefined && !group.constraints.some(({ perAgent }) => perAgent);

const ONLY_FREE_ROOM = {
  takesOnlyFreeRoom: true,
  neverPreempts: 'a retry evicts nothing in order to avoid a node',
} as const;

const groupsByWait = memoize((_group: TaskGroup) => new Map<string, TaskGroup>());

/** Adds the constraint of a wait. Retries with equal waits share one group object. */
export function withRetryWait(group: TaskGroup, wait: RetryWait | undefined): TaskGroup {
  if (wait === undefined) return group;
  const rule = { attribute: 'hostname', operator: 'NotIn', isRetryWait: true } as const;
  return entryOf(groupsByWait(group), `${wait.state} ${wait.avoided.join()}`, () => ({
    ...group,
    ...(wait.state !== 'noRoom' && ONLY_FREE_ROOM),
    constraints: [...group.constraints, { ...rule, values: wait.avoided }],
  }));
}

export const retryWaitCause = ({ untilMs, state }: RetryWait): WaitCause => ({
  code: 'RetryAvoidsNodes',
  untilMs,
  evictsNothing: state === 'passedRoom',
});

/** A new leader finds the state `passedRoom` in the stored cause of the wait. */
export function showsPassedRoom(workload: { readonly object: object } | undefined): boolean {
  const { status } = (workload?.object ?? {}) as { status?: { pending?: StoredWait } };
  return findCause(causesOf(status?.pending), 'RetryAvoidsNodes')?.evictsNothing === true;
}
