import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { mustLeaveFirst } from '../../tasks/discovery.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import {
  countStates,
  decideCommon,
  faultCondition,
  findProblemTask,
} from '../shared/decideCommon.ts';
import { describeUnready } from '../shared/describeTask.ts';
import type { JobPlan, KillOrder } from '../shared/types.ts';
import { type WaitingInstances, whyWaiting } from '../shared/whyWaiting.ts';
import { askedHashOf, isPinned, isStopped } from './currentUpdate.ts';
import { decideRolling } from './decideRolling.ts';
import { extraForDrain } from './extraInstances.ts';
import { troubleOf } from './lostImage.ts';
import { decideInstanceNumbers, firstNumbers } from './rules/instanceNumbers.ts';
import { statusOf } from './serviceJobStatus.ts';
import { servicesCheckMs } from './servicesOf.ts';
import { givenUp, nextGivenUpMs } from './slowStops.ts';
import type { ServiceJobFacts } from './types.ts';
import { behindOf, surgeOf } from './updateInstances.ts';
import {
  configCause,
  pinText,
  refusalProblem,
  type UpdateBlocker,
  type UpdateProblem,
  updateProblem,
  whyHeld,
} from './updateMessages.ts';

type Status = ServiceJobFacts['status'];

/** The next steps for one ServiceJob. */
export function decideServiceJob(facts: ServiceJobFacts): JobPlan<Status> {
  const desired = facts.spec.instances ?? 1;
  const restedAt = restedAtOf(facts, desired);
  const forDrain = extraForDrain(facts);
  const instances = numbersOf(facts, desired + Math.max(surgeOf(facts), forDrain));
  const behind = behindOf(facts, instances);
  const common = decideCommon(facts, {
    replicas: new Set(instances),
    restart: { kind: 'service' },
    behind,
    restedAtMs: restedAt === undefined ? undefined : parseTime(restedAt),
  });
  const rolling = decideRolling(facts, {
    instances,
    live: common.live,
    pending: common.slots.pending,
    behind,
  });
  const cause = rolling.status && configCause(facts, rolling.status);
  const restarts: readonly KillOrder[] = rolling.restart.map((task) => ({
    task,
    intent: 'restart',
    why: cause ?? 'its template changed',
  }));
  const waiting: WaitingInstances = { slots: common.slots.pending };
  const throttled = waiting.slots.filter((slot) => slot.notBeforeMs !== undefined).length;
  const updatedHash = facts.refusal === undefined ? facts.templateHash : askedHashOf(facts);
  const counts = {
    desired,
    ...countStates(common.live),
    pending: waiting.slots.length - throttled,
    throttled,
    updated: common.live.filter((task) => task.templateHash === updatedHash).length,
  };
  const condition = readyCondition(facts, {
    counts,
    live: common.live,
    waiting,
    updateHeld: whyHeld(rolling.held, rolling.status),
    update: updateProblem(facts, rolling.status),
    cause,
    forDrain,
  });
  const status = statusOf(facts, {
    condition,
    counts,
    instances,
    restedAt,
    waiting,
    replicas: common.live.length,
    update: rolling.status,
    isProven: rolling.isProven,
  });
  const servicesDueMs = facts.discoverable && facts.nowMs + servicesCheckMs(facts.discoverable);
  const slowStopMs = nextGivenUpMs(facts);
  const wakes = [
    common.wakeAtMs,
    rolling.nextWakeMs,
    servicesDueMs,
    slowStopMs,
    facts.config?.nextCheckMs,
  ].filter((ms) => ms !== undefined);
  return {
    status,
    kills: [...common.kills, ...restarts].map((kill) => withServiceRemoval(facts, kill)),
    releases: common.releases,
    // The template of these instances is recorded before they start.
    demand: common.demand.filter(({ task }) => !rolling.catchUp.has(task.instance)),
    condition,
    wakeAtMs: wakes.length === 0 ? undefined : Math.min(...wakes),
  };
}

/** Removes an instance from its Services before it is stopped, so that clients notice in time. */
const withServiceRemoval = (facts: ServiceJobFacts, kill: KillOrder): KillOrder =>
  facts.spec.discovery?.enabled === true && !facts.stopping && mustLeaveFirst(kill.task.pod)
    ? { ...kill, leavesFirst: true }
    : kill;

function numbersOf(facts: ServiceJobFacts, desired: number): readonly number[] {
  const { spec, status, tasks, templateHash } = facts;
  if (spec.strictNumbers === true) return firstNumbers(desired);
  const live = tasks.filter((task) => !task.terminal);
  return decideInstanceNumbers({
    count: desired,
    before: decodeIndexRanges(status.numbers ?? ''),
    givenUp: givenUp(facts),
    live: live.map((task) => ({
      instance: task.instance,
      state: task.state.state,
      ready: task.readySinceMs !== undefined,
      extra: isStopped(facts) && task.templateHash === templateHash,
    })),
  });
}

/** Scaling a job to 0 and back resets its back-off. */
function restedAtOf({ status, nowMs }: ServiceJobFacts, desired: number): string | undefined {
  const isNew = desired === 0 && status.counts?.desired !== 0;
  return isNew ? isoTime(nowMs) : status.restedAt;
}

interface ReadinessInput {
  readonly counts: {
    readonly desired: number;
    readonly running: number;
    readonly pending: number;
    readonly updated: number;
  };
  readonly live: readonly TaskView[];
  readonly waiting: WaitingInstances;
  readonly updateHeld: UpdateBlocker | undefined;
  /** Why an update failed, and what to do. */
  readonly update: UpdateProblem | undefined;
  /** Reason why instances are replaced although the template is unchanged. */
  readonly cause: string | undefined;
  /** Extra instances during a drain. */
  readonly forDrain: number;
}

/** The condition shown by `kubectl get`: the first case that applies. */
function readyCondition(
  facts: ServiceJobFacts,
  { counts, live, waiting, updateHeld, update, cause, forDrain }: ReadinessInput,
): ConditionValue {
  const fault = faultCondition('Ready', facts);
  const refusal = refusalProblem(facts);
  if (fault !== undefined && refusal === undefined) return fault;
  const figures = `${counts.running} of ${counts.desired} instances run`;
  const not = (reason: string, standing: string): ConditionValue => ({
    type: 'Ready',
    status: 'False',
    reason,
    message: `${figures}${standing}`,
  });
  const { length: missing } = waiting.slots;
  const waits = missing === 0 ? '' : `, ${missing} wait: ${whyWaiting(facts, waiting)}`;
  if (refusal !== undefined) return not(refusal.reason, `${waits}; ${refusal.message}`);
  if (update !== undefined) return not(update.reason, `; ${update.message}`);
  const stuck = findProblemTask(facts.tasks);
  if (counts.running < counts.desired && stuck !== undefined)
    return not(
      stuck.terminal ? 'InstancesFailing' : stuck.state.reason,
      `${waits}; ${troubleOf(facts, stuck)}`,
    );
  // A pending extra instance of an update does not count as missing.
  if (missing > 0 && counts.running < counts.desired)
    return not(counts.pending > 0 ? 'InstancesPending' : 'InstancesThrottled', waits);
  // A deleted instance is also missing, but that does not count as an update.
  if (updateHeld !== undefined || live.some((task) => task.templateHash !== facts.templateHash)) {
    const updated = live.filter(
      (task) => task.state.state === 'RUNNING' && task.templateHash === facts.templateHash,
    ).length;
    const { exclusiveClaim: claim } = facts;
    const order =
      claim === undefined
        ? ''
        : `; each stops before its successor starts, as PersistentVolumeClaim ${claim} can be mounted on one agent only`;
    const target = isPinned(facts)
      ? `revision ${facts.spec.update?.revision}`
      : 'the newest template';
    const since = cause === undefined ? `with ${target}` : `since ${cause}`;
    const progress = `, ${updated} of them ${since}${describeUnready(live)}${order}`;
    return updateHeld === undefined
      ? not('Updating', progress)
      : not(updateHeld.reason, `${progress}; ${updateHeld.message}`);
  }
  if (counts.running < counts.desired) return not('InstancesStarting', describeUnready(live));
  const extra = forDrain === 0 ? '' : `; ${forDrain} extra while an agent is drained`;
  return {
    type: 'Ready',
    status: 'True',
    reason: 'AllInstancesRunning',
    message: `${figures}${pinText(facts) || extra}`,
  };
}
