import { ABOVE_LIMIT } from '../../../common/model/guest.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { isKubeError } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { isProtectedStateful } from '../../../common/schema/stateSigns.ts';
import { liveTaskOf } from '../capacity/ledger.ts';
import type { CacheEvent } from '../runtime/cache.ts';
import { type Controller, type Watch, watch } from '../runtime/controller.ts';
import { missingRight } from '../runtime/missingRight.ts';
import { tryEach } from '../runtime/tryEach.ts';
import type { WorkResult } from '../runtime/workQueue.ts';
import { hasNode, ignoredAgentOf } from '../tasks/agentOfPod.ts';
import { untrack } from '../tasks/jobTracking.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { killTask } from '../tasks/taskWrites.ts';
import { decideOverruns, fitsLimits } from './decideOverruns.ts';
import { namespaceSettingsOf } from './guestBook.ts';
import type { MissedAgents } from './missedAgents.ts';
import { blockedPodOf, isRefusal, Refusals, refusalFor } from './refusals.ts';
import { Repayment, type RepaymentOptions } from './repayment.ts';
import { createdMsOf, type GuestPod, isGuestPod } from './rules/members.ts';
import { isIrreplaceable } from './rules/nominations.ts';
import { awaitsOwner } from './rules/readings.ts';
import {
  avoidsGate,
  hasGrown,
  hasStarted,
  isBoundWhileWaiting,
  isHeldToLimits,
  isRelabelled,
} from './rules/unchecked.ts';

interface Options extends RepaymentOptions {
  readonly ownNamespace: string;
  readonly missed: MissedAgents;
}

/** A Pod that has added to its role's use without a check. It is forgotten once it fits or has ended. */
interface Suspect {
  readonly pod: Pod;
  readonly before?: TaskView;
  /** What the Pod did, as a predicate. */
  readonly cause: string;
  /** When to try to stop it; infinity once it is stopping. */
  dueMs?: number;
  isReported?: boolean;
  repayment?: Repayment;
}

/** Limits span namespaces, so one reconcile judges all suspects. */
const KEY = 'all';
const BOUND_LATE = 'was bound while it waited for quota';
const BOUND_ELSEWHERE = 'was bound to a node that Mezzo had not chosen';
const RESIZED = 'was resized';
const CHECK_MS = 5_000;
const REST_MS = 50;
const STOPS_AT_ONCE = 16;
/** A stopping Pod still holds its resources, and its author chooses its grace period. */
export const MAX_GRACE_SECONDS = 30;
/** A controller is let in again after this time, because its template may have become smaller. */
export const REFUSAL_MS = 600_000;
/**
 * If a controller creates Pods this long after its refusal, the chart's policy is missing. Each
 * such Pod then stays for a while, so that its replacements make no hot loop.
 */
const WITHOUT_POLICY = { afterMs: 2_000, pauseMs: 60_000 };

/**
 * Stops the Pods that pass a limit by avoiding the gate, by being bound to another node, or by
 * growing in place. For a protected Pod it stops others of the same role.
 */
export class TakeBackController implements Controller {
  readonly name = 'takeBack';
  readonly concurrency = 1;
  readonly watches: readonly Watch[];
  readonly #options: Options;
  readonly #refusals: Refusals;
  /** By Pod uid, in the order of their changes. */
  readonly #suspects = new Map<string, Suspect>();

  constructor(options: Options) {
    const { pods, podSets } = options.world;
    this.#options = options;
    this.#refusals = new Refusals(options);
    this.watches = [
      // Stored Pods that have started may be older than their limit, or their namespace's label.
      watch(pods, (event) =>
        event.kind === 'added' && !hasStarted(event.object) ? this.#seeStart(event.object) : [],
      ),
      watch({ subscribe: (handler) => pods.subscribeToChanges(handler) }, this.#seeChange),
      watch(podSets, ({ kind, object }) => (kind === 'added' ? this.#seeRefusal(object) : [])),
    ];
  }

  async reconcile(): Promise<WorkResult> {
    const growths = [...this.#suspects].flatMap(([uid, suspect]) => {
      const after = this.#taskOf(suspect.pod);
      if (after === undefined) this.#suspects.delete(uid);
      else if (awaitsOwner(after.pod)) return [];
      return after === undefined ? [] : [{ uid, suspect, before: suspect.before, after }];
    });
    const { spared = [], liable = [] } = Object.groupBy(growths, ({ suspect, after }) =>
      this.#isSpared(after, suspect) ? 'spared' : 'liable',
    );
    const overruns = decideOverruns(this.#options.consumption(), liable);
    for (const growth of liable) if (!overruns.has(growth)) this.#suspects.delete(growth.uid);
    await tryEach(
      [...overruns],
      ([{ suspect, after }, overrun]) => this.#takeBack(suspect, after, overrun),
      STOPS_AT_ONCE,
    );
    const evicted = liable.filter(({ suspect }) => suspect.dueMs === Number.POSITIVE_INFINITY);
    const stopped = new Set(evicted.map(({ uid }) => uid));
    for (const { uid, suspect, ...growth } of spared) {
      suspect.repayment ??= new Repayment(this.#options, suspect.cause);
      if (await suspect.repayment.advance(growth, stopped)) this.#suspects.delete(uid);
    }
    await this.#refusals.lift();
    return this.#suspects.size + this.#refusals.size === 0
      ? { kind: 'awaitChange', restMs: REST_MS }
      : { kind: 'requeueAfter', delayMs: CHECK_MS, restMs: REST_MS };
  }

  readonly #seeChange = (event: CacheEvent<Pod>): readonly string[] => {
    if (event.kind !== 'modified')
      return event.kind === 'added' ? this.#seeStart(event.object) : [];
    const { previous, object: pod } = event;
    if (hasNode(pod) && !hasNode(previous) && avoidsGate(pod)) return this.#seeStart(pod);
    if (isBoundWhileWaiting(previous, pod)) return this.#suspect({ pod, cause: BOUND_LATE });
    const before = liveTaskOf(previous);
    if (before === undefined) return [];
    const agent = ignoredAgentOf(previous, pod);
    if (agent !== undefined)
      return this.#suspect({ pod, before: { ...before, agent }, cause: BOUND_ELSEWHERE });
    if (hasGrown(previous, pod)) return this.#suspect({ pod, before, cause: RESIZED });
    return isRelabelled(previous, pod)
      ? this.#suspect({ pod, before, cause: 'was relabelled' })
      : [];
  };

  #seeStart(pod: Pod): readonly string[] {
    if (!avoidsGate(pod)) return [];
    return this.#suspect({ pod, cause: "did not pass Mezzo's gate" });
  }

  /** Resumes the evictions that a former leader could not make. */
  #seeRefusal(object: PodSetObject): readonly string[] {
    const { name = '', uid } = blockedPodOf(object) ?? {};
    const pod = this.#options.world.pods.get({ namespace: object.metadata.namespace ?? '', name });
    if (pod !== undefined && pod.metadata.uid === uid)
      this.#suspect({ pod, cause: 'was not checked against its limits' });
    return isRefusal(object) ? [KEY] : [];
  }

  #suspect(suspect: Suspect): readonly string[] {
    const { uid = '' } = suspect.pod.metadata;
    if (this.#taskOf(suspect.pod) === undefined) return [];
    if (!this.#suspects.has(uid)) this.#suspects.set(uid, suspect);
    return [KEY];
  }

  /** Returns the current task of a Pod; undefined if it has ended, or if limits do not stop it. */
  #taskOf({ metadata }: Pod): TaskView | undefined {
    const { world, ownNamespace } = this.#options;
    const pod = world.pods.get(metadata);
    if (pod === undefined || pod.metadata.uid !== metadata.uid) return undefined;
    const admits = metadata.namespace !== ownNamespace && namespaceSettingsOf(world, pod).admits;
    return isHeldToLimits(pod, admits) ? liveTaskOf(pod) : undefined;
  }

  /** A resize also spares a database that is never preempted anyway, such as one without a controller. */
  #isSpared({ pod, tier }: TaskView, { cause }: Suspect): boolean {
    if (pod.guest === undefined || tier === 'revocable') return false;
    if (cause === BOUND_ELSEWHERE && isIrreplaceable(pod as GuestPod)) return true;
    if (cause !== RESIZED) return pod.guest.isProtected === true;
    return isProtectedStateful(pod, namespaceSettingsOf(this.#options.world, pod).protectsStateful);
  }

  async #takeBack(suspect: Suspect, task: TaskView, overrun: string): Promise<void> {
    const { kube, clock, recorder } = this.#options;
    const { pod } = task;
    if (!hasNode(pod)) return;
    const why = `${suspect.cause} and ${overrun}`;
    if (suspect.dueMs === undefined && suspect.cause === BOUND_ELSEWHERE && suspect.before)
      this.#options.missed.add(suspect.before);
    suspect.dueMs ??= isGuestPod(pod) ? await this.#refuseReplacements(pod, task, why) : 0;
    if (clock.nowMs() < suspect.dueMs) return;
    const graceSeconds = Math.min(pod.spec.terminationGracePeriodSeconds ?? 30, MAX_GRACE_SECONDS);
    // The author of this Pod has done nothing wrong, so its Job must not count a failure.
    if (pod.guest && [BOUND_LATE, BOUND_ELSEWHERE].includes(suspect.cause))
      await untrack(kube, pod, clock.nowMs());
    if (isGuestPod(pod)) return this.#evict(suspect, pod, { why, graceSeconds });
    if (task.deleting) return;
    const order = { why: `its Pod ${why}`, nowMs: clock.nowMs(), graceSeconds };
    await killTask(kube, task, { ...order, intent: 'restart' });
    suspect.dueMs = Number.POSITIVE_INFINITY;
    recorder.event(pod, 'Warning', 'OverLimit', `the task is stopped, because ${order.why}`);
  }

  /** Keeps the Pod's controller from replacing it until it fits. Returns when to evict the Pod. */
  async #refuseReplacements(pod: GuestPod, task: TaskView, why: string): Promise<number> {
    const { clock, consumption } = this.#options;
    const answer = `Mezzo refuses this controller's Pods until they fit, because Pod ${pod.metadata.name} ${why}; stop other Pods of the role, or raise the Quota`;
    const refusal = avoidsGate(pod) ? refusalFor(pod, 'controller', answer) : undefined;
    if (refusal === undefined) return 0;
    const sinceMs = this.#refusals.sinceMs(refusal);
    if (sinceMs === undefined) {
      const isNeeded = (ageMs: number) => ageMs < REFUSAL_MS && !fitsLimits(consumption(), task);
      await this.#refusals.hold(refusal, isNeeded);
      return 0;
    }
    const lateMs = createdMsOf(pod) - sinceMs;
    return lateMs > WITHOUT_POLICY.afterMs ? clock.nowMs() + WITHOUT_POLICY.pauseMs : 0;
  }

  /** Budgets do not protect a Pod that is still Pending, so this makes no dry run first. */
  async #evict(
    suspect: Suspect,
    pod: GuestPod,
    { why, graceSeconds }: { readonly why: string; readonly graceSeconds: number },
  ): Promise<void> {
    const { kube, clock, recorder } = this.#options;
    const { uid = '', name } = pod.metadata;
    const note = `the Pod is evicted, because it ${why}; raise the Quota, or have an administrator annotate such a Pod with ${ABOVE_LIMIT}=true`;
    try {
      await kube.evict(keyOf(pod), { uid, gracePeriodSeconds: graceSeconds });
      suspect.dueMs = Number.POSITIVE_INFINITY;
      recorder.event(pod, 'Warning', 'OverLimit', note);
    } catch (error) {
      // The Pod may be gone before the next try.
      if (isKubeError(error, 'unknownOutcome')) recorder.event(pod, 'Warning', 'OverLimit', note);
      if (isKubeError(error, 'notFound', 'conflict')) return;
      if (!isKubeError(error, 'disruptionForbidden', 'forbidden', 'undecided')) throw error;
      suspect.dueMs = clock.nowMs() + CHECK_MS;
      if (suspect.isReported) return;
      suspect.isReported = true;
      const message = `the Pod ${why}, but cannot be evicted: ${missingRight(error.message)}`;
      recorder.event(pod, 'Warning', 'OverLimit', message);
      const answer = `Mezzo refuses Pods that avoid its gate in this namespace, because Pod ${name} ${why}, but cannot be evicted; delete that Pod, or raise the Quota`;
      const refusal = refusalFor(pod, 'namespace', answer);
      if (refusal) await this.#refusals.hold(refusal, () => this.#suspects.has(uid));
    }
  }
}
