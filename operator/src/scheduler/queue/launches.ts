import { type AgentId, taskId } from '../../../../common/model/ids.ts';
import { isWritten, type PendingTask, type TaskGroup } from '../../../../common/model/job.ts';
import { AGENT_GATE } from '../../../../common/model/labels.ts';
import { isEmpty, subtract } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import type { LaunchRequest } from '../../offers/types.ts';
import type { World } from '../../runtime/world.ts';
import { byTierAndPriority } from '../../sharing/rank.ts';
import { isGated } from '../../tasks/agentOfPod.ts';
import { CONCURRENT_CREATIONS } from '../../tasks/launcher.ts';
import { joinRevocable, taskViewOf } from '../../tasks/taskView.ts';
import { keysOf, namespaceOf, taskKey } from '../taskKey.ts';
import type { StartTimes } from './startTimes.ts';

export interface LaunchOptions {
  readonly clock: Clock;
  readonly starts: StartTimes;
}

interface Launch {
  readonly task: PendingTask;
  readonly agent: AgentId;
  /** When the task became ready to start. `succeed()` measures the task's wait from this time. */
  readonly sinceMs: number | undefined;
}

/**
 * Maximum number of launches in flight (begun, but without a Pod in the cache yet). With a higher
 * limit, many workloads would start slowly side by side, each would update its status many times,
 * and an urgent task would wait behind all of them.
 */
const MAX_IN_FLIGHT = 500;
const RESUME_AT = MAX_IN_FLIGHT / 2;
export const MAX_WAIT_MS = 2_000;

const MAX_NAMESPACES = 1_000;
const REFUSAL_TTL_MS = 10 * 60_000;

/** The launches in flight of one namespace. */
interface NamespaceLaunches {
  count: number;
  /** When the first of these launches began, or one last succeeded. */
  progressMs: number;
}

/**
 * Tracks the launches in flight. A launch is *in flight* from the moment its task is placed
 * until its Pod is in the cache or the launch has failed.
 *
 * At `MAX_IN_FLIGHT`, launches *pause* until only `RESUME_AT` are left, or `MAX_WAIT_MS` has passed.
 * A group that outranks the one which began the pause may launch whenever there is `capacity`.
 *
 * A namespace is *stalled* if it has `CONCURRENT_CREATIONS` launches, and none has succeeded for
 * `MAX_WAIT_MS`, as when its admission webhook hangs. Its launches then use up no `capacity`.
 * Healthy namespaces share one limit, because a limit for each would override the order of turns.
 */
export class Launches {
  readonly #options: LaunchOptions;
  readonly #inFlight = new Map<string, Launch>();
  /** The launches in flight, by `taskKey`. */
  readonly inFlight: ReadonlyMap<string, Launch> = this.#inFlight;
  readonly #byNamespace = new Map<string, NamespaceLaunches>();
  /** The namespaces in which the API server has refused a Pod because it sets `nodeName`. */
  readonly #refusingNodeNames: ExpiringCache<true>;
  /** The group whose launch began the pause. Unset once the launches have fallen to `RESUME_AT`. */
  #pausedBy: TaskGroup | undefined;
  #lastFullMs = 0;

  constructor(options: LaunchOptions) {
    this.#options = options;
    this.#refusingNodeNames = new ExpiringCache(options.clock, MAX_NAMESPACES);
  }

  /** The number of further launches that may begin now, apart from a pause. */
  get capacity(): number {
    let free = MAX_IN_FLIGHT;
    for (const launches of this.#byNamespace.values())
      if (!this.#isStalled(launches)) free -= launches.count;
    return Math.max(0, free);
  }

  /** Ends the pause if it is over, and returns the lines that may launch a task now. */
  admit<Line extends { readonly group: TaskGroup }>(lines: readonly Line[]): readonly Line[] {
    const { capacity } = this;
    if (capacity === 0) return [];
    const inFlight = MAX_IN_FLIGHT - capacity;
    if (inFlight <= RESUME_AT) this.#pausedBy = undefined;
    const wasFullLately = this.#options.clock.monotonicMs() - this.#lastFullMs < MAX_WAIT_MS;
    if (wasFullLately) return lines.filter(({ group }) => !this.isCutOff(group));
    return lines.filter(({ group }) => !this.#isHeldBackByStall(group));
  }

  /** True if the group's own namespace is stalled, or the pause applies to it. Ignores the pause's age. */
  isCutOff(group: TaskGroup): boolean {
    if (this.#isHeldBackByStall(group)) return true;
    if (this.#pausedBy === undefined) return false;
    const hasHigherRank = byTierAndPriority(group, this.#pausedBy) < 0;
    return !hasHigherRank;
  }

  begin(task: PendingTask, agent: AgentId, pod: Pod): LaunchRequest {
    this.#inFlight.set(taskKey(task), { task, agent, sinceMs: this.#options.starts.sinceOf(task) });
    const namespace = namespaceOf(task.group.jobKey);
    const { count = 0, progressMs = this.#options.clock.monotonicMs() } =
      this.#byNamespace.get(namespace) ?? {};
    this.#byNamespace.set(namespace, { count: count + 1, progressMs });
    if (this.capacity === 0) {
      this.#pausedBy ??= task.group;
      this.#lastFullMs = this.#options.clock.monotonicMs();
    }
    return this.#requestFor(task, pod);
  }

  /** Ends the launch of a task whose Pod now exists, and records how long the task has waited. */
  succeed(key: string): void {
    const launch = this.#inFlight.get(key);
    if (launch?.sinceMs !== undefined) this.#options.starts.assign(launch.task, launch.sinceMs);
    this.end(key, this.#options.clock.monotonicMs());
  }

  /** Ends the launch, if it is in flight. `succeededMs` is unset unless it has succeeded. */
  end(key: string, succeededMs?: number): void {
    const launch = this.#inFlight.get(key);
    if (launch === undefined) return;
    this.#inFlight.delete(key);
    const namespace = namespaceOf(launch.task.group.jobKey);
    const launches = this.#byNamespace.get(namespace) as NamespaceLaunches;
    launches.progressMs = succeededMs ?? launches.progressMs;
    launches.count -= 1;
    if (launches.count === 0) this.#byNamespace.delete(namespace);
  }

  /** Lets kube-scheduler bind the next Pods of the namespace. */
  noteNodeNameRefusal(namespace: string): void {
    this.#refusingNodeNames.set(namespace, true, REFUSAL_TTL_MS);
  }

  /**
   * Adds a scheduling gate to the Pod if its namespace refuses `nodeName`. A gated Pod is created
   * without `nodeName`, and kube-scheduler binds it later.
   */
  #maybeGate(pod: Pod): Pod {
    const allowsNodeName = this.#refusingNodeNames.get(pod.metadata.namespace ?? '') === undefined;
    if (allowsNodeName || isGated(pod) || pod.guest !== undefined) return pod;
    return { ...pod, spec: { ...pod.spec, schedulingGates: [{ name: AGENT_GATE }] } };
  }

  #isStalled({ count, progressMs }: NamespaceLaunches): boolean {
    return (
      count >= CONCURRENT_CREATIONS && this.#options.clock.monotonicMs() - progressMs >= MAX_WAIT_MS
    );
  }

  /** A stalled namespace gets further launches only while few are in flight. */
  #isHeldBackByStall({ jobKey }: TaskGroup): boolean {
    if (this.#inFlight.size <= RESUME_AT) return false;
    const launches = this.#byNamespace.get(namespaceOf(jobKey));
    return launches !== undefined && this.#isStalled(launches);
  }

  #requestFor(task: PendingTask, built: Pod): LaunchRequest {
    const { resources, revocable, constraints } = task.group;
    const pod = this.#maybeGate(built);
    const asBuilt = taskViewOf(pod);
    // The task's size includes what admission will add to the Pod, such as a sidecar. For a revocable
    // task, that addition is revocable too.
    const added = joinRevocable(
      subtract(resources, asBuilt.resources),
      subtract(revocable, asBuilt.revocable),
    );
    // If kube-scheduler binds the Pod, it may choose another node. It does not know the constraints
    // that the user wrote in the workload, so these pin the task to its agent. Mezzo's own rules do
    // not: it enforces those of claims, and `pinPlaced` has made node affinity of those on pools.
    const isOnlyHere = constraints.some(
      (rule) => isWritten(rule) && !rule.isPoolList && !rule.isPoolWait && !rule.ofGang,
    );
    const more = isEmpty(added) ? {} : { added };
    return { task: taskId(taskKey(task)), resources, revocable, pod, isOnlyHere, ...more };
  }
}

/** True once the task's Pod is in the cache. A guest's Pod exists already, and must have stopped waiting. */
export function isLaunched({ pods }: Pick<World, 'pods'>, task: PendingTask): boolean {
  const pod = pods.get(keysOf(task).pod);
  if (task.gatedUid === undefined) return pod !== undefined;
  return pod?.guest?.isWaiting !== true || pod.metadata.uid !== task.gatedUid;
}
