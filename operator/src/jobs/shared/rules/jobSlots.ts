import { backOffMs } from '../../../../../common/model/backOff.ts';
import {
  decodeIndexRanges,
  encodeIndexRanges,
  IndexRanges,
} from '../../../../../common/model/indexRanges.ts';
import type { PendingSlot } from '../../../../../common/model/job.ts';
import { lazy } from '../../../../../common/model/memo.ts';
import { isTerminal } from '../../../../../common/model/taskState.ts';
import { isFlap } from './flapping.ts';
import { releaseAtMs } from './slotRelease.ts';
import {
  type Ended,
  hasInstance,
  isStopping,
  type Slot,
  type SlotPod,
  type SlotsInput,
} from './slots.ts';

export type KillWhy =
  | 'OtherJob'
  | 'Duplicate'
  | 'Surplus'
  | 'JobStopping'
  | 'Lost'
  | 'InstanceDone';

export interface SlotsDecision {
  /** Slots that need a Pod, in ascending order of instance. */
  readonly pending: readonly PendingSlot[];
  /** The number of further slots that need a Pod, once their ended Pod is gone. */
  readonly vacating: number;
  readonly kill: readonly { readonly pod: SlotPod; readonly why: KillWhy }[];
  /** Terminated Pods to delete immediately, removing their finalizer. */
  readonly release: readonly SlotPod[];
  /**
   * All finished instances, recorded or newly seen, as index ranges (`completion` jobs only).
   * Record this before releasing Pods.
   */
  readonly finished: string;
  /** All permanently failed instances, as index ranges (`completion` jobs only). */
  readonly failed: string;
  /** When to decide again if no event arrives. If absent, no timer is needed. */
  readonly nextWakeMs?: number;
}

/**
 * Decides which Pods a job's slots need, which Pods to kill, and which dead Pods to delete.
 *
 * A Pod's name is derived from job, instance and generation, so a second create of the same Pod
 * fails with AlreadyExists, however late it arrives. The rules are:
 * 1. At most one live Pod per instance: none is created while another Pod of the instance may still
 *    run.
 * 2. A replacement gets the instance's highest known generation plus one. So two processes with the
 *    same view choose the same name, and a process with an older view chooses a name that is taken.
 * 3. A dead Pod's finalizer keeps the Pod's name taken until `releaseAtMs`. If the Pod is deleted
 *    without a successor, its generation may be reused, so its slot is filled only after the Pod is
 *    gone. A Pod that has another finalizer gets its successor first.
 * 4. Instances that are not in `replicas` are killed, highest number first.
 * 5. An instance should never have two live Pods. If it does, the lowest generation that is not
 *    being deleted stays, because it came first and every process makes the same choice.
 * 6. `completion`: an instance that finished, or failed more than `maxRetries` times, never runs
 *    again. Its Pod is deleted only after that result is recorded; otherwise a restarted operator
 *    would run the instance again.
 */
export function decideSlots(input: SlotsInput): SlotsDecision {
  const own = input.pods.filter((pod) => pod.jobUidHash === input.jobUidHash);
  const ended = endedInstances(input, own);
  const isWanted = (instance: number): boolean =>
    !isStopping(input) &&
    hasInstance(input, instance) &&
    !ended.finished.has(instance) &&
    !ended.failed.has(instance);
  const slots = slotsOf(own);
  const releases = input.pods
    .filter((pod) => isTerminal(pod.state))
    .map((pod) => ({
      pod,
      atMs: releaseAtMs(input, pod, slots.get(pod.instance), ended),
    }));
  const release = releases
    .filter(({ atMs }) => atMs !== undefined && atMs <= input.nowMs)
    .map(({ pod }) => pod);
  const vacated = new Set(
    release
      .filter((pod) => slots.get(pod.instance)?.pods.at(-1) === pod)
      .map((pod) => pod.instance),
  );
  const pending = pendingSlots(
    input,
    { slots, ended },
    (instance) => isWanted(instance) && !vacated.has(instance),
  );
  const wakes = [
    ...pending.flatMap((slot) => slot.notBeforeMs ?? []),
    ...releases.flatMap(({ atMs }) => atMs ?? []),
  ].filter((atMs) => atMs > input.nowMs);
  return {
    pending,
    vacating: [...vacated].filter(isWanted).length,
    kill: killsOf(input, slots, isWanted),
    release,
    finished: ended.finished.text,
    failed: encodeIndexRanges(ended.failed),
    ...(wakes.length === 0 ? {} : { nextWakeMs: Math.min(...wakes) }),
  };
}

function numbersOf({ replicas }: SlotsInput, { finished }: Ended): Iterable<number> {
  return typeof replicas === 'number'
    ? finished.missing(replicas)
    : [...replicas].toSorted((left, right) => left - right);
}

function slotsOf(own: readonly SlotPod[]): ReadonlyMap<number, Slot> {
  const slots = new Map<number, Slot>();
  for (const [instance, pods] of Map.groupBy(own, (pod) => pod.instance))
    slots.set(instance, {
      instance,
      pods:
        pods.length === 1
          ? pods
          : pods.toSorted((left, right) => left.generation - right.generation),
    });
  return slots;
}

function endedInstances({ restart }: SlotsInput, own: readonly SlotPod[]): Ended {
  if (restart.kind === 'service')
    return { finished: new IndexRanges(), failed: new Set(), recorded: new IndexRanges() };
  const seen = own.filter(({ state }) => state === 'FINISHED').map(({ instance }) => instance);
  const finished = new IndexRanges(restart.finished, encodeIndexRanges(seen));
  const failed = new Set(decodeIndexRanges(restart.failed));
  for (const pod of own)
    if (pod.state === 'FAILED' && pod.failures + 1 > restart.maxRetries) failed.add(pod.instance);
  // `maxRetries` may have been lowered after the failed Pod was deleted.
  const withPod = lazy(() => new Set(own.map(({ instance }) => instance)));
  for (const [instance, failures] of restart.failures ?? [])
    if (failures > restart.maxRetries && !withPod().has(instance)) failed.add(instance);
  // An instance with both a finished and a failed attempt counts as finished.
  for (const instance of failed) if (finished.has(instance)) failed.delete(instance);
  return { finished, failed, recorded: new IndexRanges(restart.finished, restart.failed) };
}

function pendingSlots(
  input: SlotsInput,
  { slots, ended }: { readonly slots: ReadonlyMap<number, Slot>; readonly ended: Ended },
  isWanted: (instance: number) => boolean,
): readonly PendingSlot[] {
  if (isStopping(input)) return [];
  const { restart, others } = input;
  let occupied = others?.size ?? 0;
  const vacant: number[] = [];
  for (const { instance, pods } of slots.values()) {
    if (!hasInstance(input, instance)) continue;
    if (pods.some((pod) => !isTerminal(pod.state))) occupied++;
    else if (isWanted(instance)) vacant.push(instance);
  }
  let free = (restart.kind === 'service' ? Infinity : (restart.parallelism ?? Infinity)) - occupied;
  const unused: number[] = [];
  for (const instance of numbersOf(input, ended)) {
    if (unused.length >= free) break;
    if (!others?.has(instance) && !slots.has(instance) && isWanted(instance)) unused.push(instance);
  }
  const coming = highestComing(input);
  const open = [...vacant, ...unused]
    .sort((left, right) => left - right)
    .map((instance) => {
      const last = slots.get(instance)?.pods.at(-1);
      return replacementFor(input, { instance, coming: coming.get(instance), last });
    });
  // Throttled slots do not count against the parallelism. They are evaluated again when their
  // back-off ends.
  return open.filter((slot) => slot.notBeforeMs !== undefined || free-- > 0);
}

/** The highest generation being created, by instance. */
function highestComing({ coming = [] }: SlotsInput): ReadonlyMap<number, number> {
  const highest = new Map<number, number>();
  for (const { instance, generation } of coming)
    highest.set(instance, Math.max(generation, highest.get(instance) ?? 0));
  return highest;
}

interface OpenSlot {
  readonly instance: number;
  readonly coming: number | undefined;
  readonly last: SlotPod | undefined;
}

/** Returns the counts of an instance that outlast its Pods. */
function countsOf({ restart, otherTemplates }: SlotsInput, instance: number) {
  if (restart.kind === 'completion')
    return { flaps: 0, failures: restart.failures?.get(instance) ?? 0 };
  const flaps = otherTemplates?.has(instance) ? 0 : (restart.flaps?.get(instance) ?? 0);
  return { flaps, failures: 0 };
}

function replacementFor(input: SlotsInput, { instance, coming, last }: OpenSlot): PendingSlot {
  // Reuse the generation of a Pod that is being created. A different name would result in two Pods.
  const generation = Math.max((last?.generation ?? -1) + 1, coming ?? 0);
  const counted = countsOf(input, instance);
  if (last === undefined) return { instance, generation, ...counted };
  const { terminalAtMs: endedAtMs = input.nowMs, clockAheadMs = 0 } = last;
  const templateHash = input.otherTemplates?.get(instance) ?? input.templateHash;
  const isForgiven =
    last.isReplaced === true ||
    last.templateHash !== templateHash ||
    last.createdAtMs <= (input.restedAtMs ?? -1);
  // A node that died before the task started has not rejected it.
  const flapped =
    !isForgiven &&
    last.mayStillRun !== true &&
    isTerminal(last.state) &&
    isFlap(
      {
        state: last.state,
        endedAtMs,
        ...(last.startedAtMs === undefined ? {} : { startedAtMs: last.startedAtMs }),
      },
      input.backoff,
    );
  const flaps = flapped ? Math.max(last.flaps + 1, counted.flaps) : 0;
  // An update gives the instance a new start, whether or not the old Pod still exists.
  const failures = last.isReplaced
    ? 0
    : Math.max(last.failures + (last.state === 'FAILED' ? 1 : 0), counted.failures);
  // A failed attempt of a run-to-completion job is retried with back-off, regardless of how long it
  // ran.
  const isRetry = !isForgiven && input.restart.kind === 'completion' && last.state === 'FAILED';
  const chain = isRetry ? Math.max(flaps, failures) : flaps;
  // A node whose clock is ahead must not delay the instance. A late kubelet looks like one, so only
  // an end in the future is corrected.
  const aheadMs = endedAtMs > input.nowMs ? clockAheadMs : 0;
  const backOffEndMs = Math.min(endedAtMs - aheadMs, input.nowMs) + backOffMs(input.backoff, chain);
  // Sidecars still hold the instance's resources, ports and volumes.
  const notBeforeMs = Math.max(backOffEndMs, last.lingersUntilMs ?? 0);
  const waitsForSidecars = notBeforeMs > Math.max(backOffEndMs, input.nowMs);
  return {
    instance,
    generation,
    ...(notBeforeMs > input.nowMs ? { notBeforeMs } : {}),
    ...(waitsForSidecars ? { waitsForSidecars } : {}),
    flaps,
    failures,
  };
}

function killsOf(
  input: SlotsInput,
  slots: ReadonlyMap<number, Slot>,
  isWanted: (instance: number) => boolean,
): SlotsDecision['kill'] {
  const kill: { readonly pod: SlotPod; readonly why: KillWhy }[] = [];
  for (const pod of input.pods)
    if (pod.jobUidHash !== input.jobUidHash && !isTerminal(pod.state) && !pod.deleting)
      kill.push({ pod, why: 'OtherJob' });
  const highestFirst = [...slots.values()]
    .filter(
      ({ instance, pods }) => pods.length > 1 || pods[0]?.state === 'LOST' || !isWanted(instance),
    )
    .toSorted((left, right) => right.instance - left.instance);
  for (const { instance, pods } of highestFirst) {
    const why = isWanted(instance) ? undefined : unwantedWhy(input, instance);
    const staying = pods.filter((pod) => !isTerminal(pod.state) && !pod.deleting);
    for (const pod of why === undefined ? staying.slice(1) : staying)
      kill.push({ pod, why: why ?? 'Duplicate' });
    for (const pod of pods)
      if (pod.state === 'LOST' && pod.mayStillRun === true && !pod.deleting)
        kill.push({ pod, why: 'Lost' });
  }
  return kill;
}

function unwantedWhy(input: SlotsInput, instance: number): KillWhy {
  if (isStopping(input)) return 'JobStopping';
  return hasInstance(input, instance) ? 'InstanceDone' : 'Surplus';
}
