import { ignoring } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isProtectedStateful } from '../../../common/schema/stateSigns.ts';
import { liveTaskOf } from '../capacity/ledger.ts';
import type { CacheEvent } from '../runtime/cache.ts';
import { type Controller, type Watch, watch } from '../runtime/controller.ts';
import { LeaderNote } from '../runtime/leaderNote.ts';
import { tryEach } from '../runtime/tryEach.ts';
import type { WorkResult } from '../runtime/workQueue.ts';
import { hasAdmissionGate } from '../tasks/admittedAs.ts';
import { hasNode, ignoredAgentOf } from '../tasks/agentOfPod.ts';
import { untrack } from '../tasks/jobTracking.ts';
import { killTask } from '../tasks/killTask.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { CheckedTimes } from './checkedTimes.ts';
import { decideMissedGate } from './decideMissedGate.ts';
import { fitsLimits, type Growth } from './decideOverruns.ts';
import { gatherRoleTasks, type RoleTaskSources } from './gatherRoleTasks.ts';
import { namespaceSettingsOf } from './guestBook.ts';
import type { MissedAgents } from './missedAgents.ts';
import { isRefusal, Refusals, refusalFor } from './refusals.ts';
import { Repayment, type RepaymentOptions } from './repayment.ts';
import { createdMsOf, type GuestPod, isGuestPod } from './rules/members.ts';
import { isIrreplaceable } from './rules/nominations.ts';
import { awaitsOwner } from './rules/readings.ts';
import {
  avoidsGate,
  hasGrown,
  isBoundWhileWaiting,
  isHeldToLimits,
  isRelabelled,
  isUnadmitted,
} from './rules/unchecked.ts';
import { chargedAs, firstDebts, StoredDebt, useOf } from './storedDebts.ts';

interface Options extends RepaymentOptions, RoleTaskSources {
  readonly ownNamespace: string;
  /** Remembers the nodes that Mezzo chose for a guest, but on which the guest did not start. */
  readonly missed: MissedAgents;
}

/** A Pod that has added to its role's use without a check. It is forgotten once it fits or has ended. */
interface Suspect {
  readonly pod: Pod;
  /** What the Pod was charged before it changed; unset if it was charged nothing. */
  readonly before?: TaskView;
  /** One of `CAUSE`. */
  readonly cause: string;
  /** When to try to stop the Pod, or `STOPPED`. Unset until it is found above a limit. */
  dueMs?: number;
  isReported?: boolean;
  /** Set if the Pod is protected, so that other Pods are evicted in its place. */
  repayment?: Repayment;
}

/** A suspect, with what its Pod was charged before and what it is charged now. */
interface SuspectGrowth extends Growth {
  readonly uid: string;
  readonly suspect: Suspect;
}

/** How a Pod got past the check. Messages put these words after "the Pod", and debts store them. */
const CAUSE = {
  ownNode: "did not pass Mezzo's gate",
  missedGate: "started while Mezzo's gate was out of service",
  boundLate: 'was bound while it waited for quota',
  boundElsewhere: 'was bound to a node that Mezzo had not chosen',
  resized: 'was resized',
  relabelled: 'was relabelled',
} as const;

/** The `dueMs` of a Pod that is stopping, and so needs no further try. */
const STOPPED = Number.POSITIVE_INFINITY;
/** The `dueMs` of a Pod that may be stopped at once. */
const AT_ONCE = 0;
/** Limits span namespaces, so one reconcile judges all suspects. */
const KEY = 'all';
const CHECK_MS = 5_000;
const REST_MS = 50;
const STOPS_AT_ONCE = 16;
/** A stopping Pod still holds its resources, and its author chooses its grace period. */
export const MAX_GRACE_SECONDS = 30;

/**
 * A Pod that sets its own node gets a grace period no longer than its age. Mezzo cannot refuse Pods
 * that have no controller, so a stream of them could otherwise do all its work in grace periods.
 */
function graceSecondsOf(pod: Pod, nowMs: number): number {
  const most = Math.min(pod.spec.terminationGracePeriodSeconds ?? 30, MAX_GRACE_SECONDS);
  if (!isGuestPod(pod) || !avoidsGate(pod)) return most;
  return Math.min(most, Math.max(1, Math.floor((nowMs - createdMsOf(pod)) / 1000)));
}

/**
 * A *refusal* makes the chart's admission policy reject the new Pods of a controller whose Pod was
 * evicted. It ends after this time, because the template may have become smaller.
 */
export const REFUSAL_MS = 600_000;
/**
 * If a controller creates Pods this long after its refusal, the chart's policy is missing. Each
 * such Pod then stays for a while, so that its replacements make no hot loop.
 */
const WITHOUT_POLICY = { afterMs: 2_000, pauseMs: 60_000 };

/**
 * Enforces limits on the Pods that got resources without the check of limits. `CAUSE` lists how.
 *
 * The watches note such Pods as *suspects*. A reconcile forgets those that fit within their limits,
 * and stops the others. A protected Pod, such as a database, is *spared*: it stays, and its role
 * has a *debt*, which it repays by losing other Pods.
 */
export class TakeBackController implements Controller {
  readonly name = 'takeBack';
  readonly concurrency = 1;
  readonly watches: readonly Watch[];
  readonly #options: Options;
  readonly #refusals: Refusals;
  /** Knows the Pods that were checked before, or are older than their namespace's label. */
  readonly #checked: CheckedTimes;
  /** Stores the debts for the next leader. */
  readonly #debts: LeaderNote<StoredDebt>;
  /** By Pod uid, in the order of their changes. */
  readonly #suspects = new Map<string, Suspect>();
  /** The Pods that have a node but no admission, until `#checked` has said which need a check. */
  readonly #unadmitted = new Map<string | undefined, Pod>();
  /** The uids of the unbound Pods whose gate was removed under this leader, so by an administrator. */
  readonly #letThrough = new Set<string | undefined>();
  #leadsSinceMs: number | undefined;

  constructor(options: Options) {
    const { pods, podSets, namespaces } = options.world;
    this.#options = options;
    this.#refusals = new Refusals(options);
    this.#checked = new CheckedTimes(options);
    this.#debts = new LeaderNote(options, 'debts', StoredDebt);
    this.watches = [
      watch(pods, ({ kind, object }) => (kind === 'added' ? this.#seeUnadmitted(object) : [])),
      watch({ subscribe: (handler) => pods.subscribeToChanges(handler) }, this.#seeChange),
      watch(podSets, ({ kind, object }) => (kind === 'added' && isRefusal(object) ? [KEY] : [])),
      watch(namespaces, () => [KEY]),
    ];
  }

  async reconcile(): Promise<WorkResult> {
    this.#leadsSinceMs ??= this.#options.clock.nowMs();
    await this.#checked.refresh();
    for (const debt of await this.#debts.inherit()) this.#inherit(debt);
    if (this.#checked.isLoaded) this.#suspectUnadmitted();
    try {
      await this.#judge();
    } finally {
      await this.#saveDebts();
    }
    await this.#refusals.lift();
    const suspected = Array.from(this.#suspects.values(), ({ pod }) => pod);
    await this.#checked.save([...suspected, ...this.#unadmitted.values()]);
    const isSaved = this.#checked.isSaved && this.#debts.isSaved;
    return this.#suspects.size + this.#refusals.size === 0 && isSaved
      ? { kind: 'awaitChange', restMs: REST_MS }
      : { kind: 'requeueAfter', delayMs: CHECK_MS, restMs: REST_MS };
  }

  #suspectUnadmitted(): void {
    for (const pod of this.#unadmitted.values()) {
      const needsCheck = this.#checked.note(pod);
      const wasLetThrough = this.#letThrough.delete(pod.metadata.uid);
      if (needsCheck && !wasLetThrough)
        this.#suspect({ pod, cause: avoidsGate(pod) ? CAUSE.ownNode : CAUSE.missedGate });
      this.#unadmitted.delete(pod.metadata.uid);
    }
  }

  #inherit({ pod: metadata, cause, before, repaid }: StoredDebt): void {
    const task = this.#taskOf({ metadata });
    if (task === undefined) return;
    const inherited = repaid.map((use) => chargedAs(task, use));
    this.#suspects.set(metadata.uid, {
      pod: task.pod,
      cause,
      ...(before && { before: chargedAs(task, before) }),
      repayment: new Repayment(this.#options, cause, inherited),
    });
  }

  #saveDebts(): Promise<void> {
    const debts = [...this.#suspects].flatMap(([uid, { pod, cause, before, repayment }]) => {
      if (repayment === undefined) return [];
      const { namespace = '', name } = pod.metadata;
      const repaid = repayment.repaid.map(useOf);
      return { pod: { namespace, name, uid }, cause, before: before && useOf(before), repaid };
    });
    return this.#debts.save(firstDebts(debts));
  }

  /** Forgets the suspects that have ended. Returns the others, unless their owner is unread. */
  #reviewSuspects(): readonly SuspectGrowth[] {
    const growths: SuspectGrowth[] = [];
    for (const [uid, suspect] of this.#suspects) {
      const after = this.#taskOf(suspect.pod);
      if (after === undefined) this.#suspects.delete(uid);
      else if (!awaitsOwner(after.pod))
        growths.push({ uid, suspect, before: suspect.before, after });
    }
    return growths;
  }

  async #judge(): Promise<void> {
    const growths = this.#reviewSuspects();
    if (growths.length === 0) return;
    const {
      spared = [],
      missed: fromOutage = [],
      others = [],
    } = Object.groupBy(growths, ({ suspect, after }) => {
      if (suspect.repayment || this.#isSpared(after, suspect)) return 'spared';
      return suspect.cause === CAUSE.missedGate ? 'missed' : 'others';
    });
    const consumption = this.#options.consumption();
    const tasksOf = gatherRoleTasks(this.#options);
    const { overruns, repaid } = decideMissedGate(
      consumption,
      { missed: fromOutage, others },
      tasksOf,
    );
    // 1. Forget the Pods that fit. `repaid` has the essential Pods that will fit only once spare
    // guests of their role are evicted. They are spared too.
    spared.push(...repaid);
    const judged = [...fromOutage, ...others];
    const exceeding = new Set([...overruns.keys(), ...repaid]);
    for (const growth of judged) if (!exceeding.has(growth)) this.#suspects.delete(growth.uid);
    // 2. Stop the Pods that exceed a limit.
    await tryEach(
      [...overruns],
      ([{ suspect, after }, overrun]) => this.#takeBack(suspect, after, overrun),
      STOPS_AT_ONCE,
    );
    // 3. Evict other Pods for each spared one, and forget it once its debt is settled.
    const evicted = judged.filter(({ suspect }) => suspect.dueMs === STOPPED);
    const stopped = new Set(evicted.map(({ uid }) => uid));
    for (const { uid, suspect, ...growth } of spared) {
      suspect.repayment ??= new Repayment(this.#options, suspect.cause);
      const isSettled = await suspect.repayment.advance(growth, stopped);
      if (isSettled) this.#suspects.delete(uid);
    }
  }

  readonly #seeChange = (event: CacheEvent<Pod>): readonly string[] => {
    const { kind, object: pod } = event;
    if (kind === 'deleted') this.#letThrough.delete(pod.metadata.uid);
    if (event.kind !== 'modified')
      return kind === 'added' && avoidsGate(pod)
        ? this.#suspect({ pod, cause: CAUSE.ownNode })
        : [];
    const { previous } = event;
    this.#options.missed.addIfMissed(previous, pod);
    if (hasAdmissionGate(previous) && pod.guest?.isUngated) this.#letThrough.add(pod.metadata.uid);
    return [
      ...(hasNode(previous) ? [] : this.#seeUnadmitted(pod)),
      ...this.#seeGrowth(previous, pod),
    ];
  };

  #seeGrowth(previous: Pod, pod: Pod): readonly string[] {
    if (isBoundWhileWaiting(previous, pod)) return this.#suspect({ pod, cause: CAUSE.boundLate });
    const before = liveTaskOf(previous);
    if (before === undefined) return [];
    const agent = ignoredAgentOf(previous, pod);
    if (agent !== undefined)
      return this.#suspect({ pod, before: { ...before, agent }, cause: CAUSE.boundElsewhere });
    if (hasGrown(previous, pod)) return this.#suspect({ pod, before, cause: CAUSE.resized });
    return isRelabelled(previous, pod) && (avoidsGate(pod) || this.#checked.isAfterLabel(pod))
      ? this.#suspect({ pod, before, cause: CAUSE.relabelled })
      : [];
  }

  #seeUnadmitted(pod: Pod): readonly string[] {
    if (!isUnadmitted(pod) || this.#taskOf(pod) === undefined) return [];
    this.#unadmitted.set(pod.metadata.uid, pod);
    return [KEY];
  }

  /** Notes a suspect. Like the `#see…` methods, it returns the keys that a watch should reconcile. */
  #suspect(suspect: Suspect): readonly string[] {
    const { uid = '' } = suspect.pod.metadata;
    if (this.#taskOf(suspect.pod) === undefined) return [];
    if (!this.#suspects.has(uid)) this.#suspects.set(uid, suspect);
    return [KEY];
  }

  /** Returns the current task of a Pod; undefined if it has ended, or if limits do not stop it. */
  #taskOf({ metadata }: Pick<Pod, 'metadata'>): TaskView | undefined {
    const { world, ownNamespace } = this.#options;
    const pod = world.pods.get(metadata);
    if (pod === undefined || pod.metadata.uid !== metadata.uid) return undefined;
    const admits = metadata.namespace !== ownNamespace && namespaceSettingsOf(world, pod).admits;
    return isHeldToLimits(pod, admits) ? liveTaskOf(pod) : undefined;
  }

  /**
   * True if the Pod stays above the limit, and other Pods of its role are evicted instead. After a
   * resize this holds for every protected database, also for one that is never preempted anyway.
   */
  #isSpared({ pod, tier }: TaskView, { cause }: Suspect): boolean {
    if (pod.guest === undefined || tier === 'revocable') return false;
    if (cause === CAUSE.boundElsewhere && isIrreplaceable(pod as GuestPod)) return true;
    if (cause !== CAUSE.resized) return pod.guest.isProtected === true;
    return isProtectedStateful(pod, namespaceSettingsOf(this.#options.world, pod).protectsStateful);
  }

  /** Stops a Pod once that is due. `overrun` is a clause that names the exceeded limit. */
  async #takeBack(suspect: Suspect, task: TaskView, overrun: string): Promise<void> {
    const { kube, clock } = this.#options;
    const { pod } = task;
    if (!hasNode(pod)) return;
    const why = `${suspect.cause} and ${overrun}`;
    // The Pod's replacement should avoid the node that kube-scheduler did not use.
    if (suspect.dueMs === undefined && suspect.cause === CAUSE.boundElsewhere && suspect.before)
      this.#options.missed.add(suspect.before);
    suspect.dueMs ??= isGuestPod(pod)
      ? await this.#refuseReplacements(suspect, task, why)
      : AT_ONCE;
    if (clock.nowMs() < suspect.dueMs) return;
    const graceSeconds = graceSecondsOf(pod, clock.nowMs());
    // The author of this Pod has done nothing wrong, so its Job must not count a failure.
    const isBlameless = suspect.cause === CAUSE.boundLate || suspect.cause === CAUSE.boundElsewhere;
    if (pod.guest && isBlameless) await untrack(kube, pod, clock.nowMs());
    if (isGuestPod(pod)) return this.#evict(suspect, task, { why, graceSeconds });
    if (task.deleting) return;
    const order = { why: `its Pod ${why}`, nowMs: clock.nowMs(), graceSeconds };
    await killTask(this.#options, task, { ...order, cause: 'taskOverLimit' });
    suspect.dueMs = STOPPED;
  }

  /** Keeps the Pod's controller from replacing it until it fits. Returns when to evict the Pod. */
  async #refuseReplacements({ cause }: Suspect, task: TaskView, why: string): Promise<number> {
    const { clock, consumption } = this.#options;
    const pod = task.pod as GuestPod;
    // If the gate has failed under this leader, the replacement would get none either.
    const gateFails = cause === CAUSE.missedGate && createdMsOf(pod) > (this.#leadsSinceMs ?? 0);
    const answer = `Mezzo refuses this controller's Pods until they fit, because Pod ${pod.metadata.name} ${why}; stop other Pods of the role, or raise the Quota`;
    const refusal = avoidsGate(pod) || gateFails ? refusalFor(pod, answer) : undefined;
    if (refusal === undefined) return AT_ONCE;
    const sinceMs = this.#refusals.sinceMs(refusal);
    if (sinceMs === undefined) {
      const isNeeded = (ageMs: number) => ageMs < REFUSAL_MS && !fitsLimits(consumption(), task);
      await this.#refusals.hold(refusal, isNeeded);
      return AT_ONCE;
    }
    const isPolicyMissing = createdMsOf(pod) - sinceMs > WITHOUT_POLICY.afterMs;
    return isPolicyMissing ? clock.nowMs() + WITHOUT_POLICY.pauseMs : AT_ONCE;
  }

  async #evict(
    suspect: Suspect,
    task: TaskView,
    { why, graceSeconds }: { readonly why: string; readonly graceSeconds: number },
  ): Promise<void> {
    const { clock, recorder } = this.#options;
    const cause = suspect.cause === CAUSE.missedGate ? 'outageExcess' : 'guestOverLimit';
    const order = { cause, why: `it ${why}`, nowMs: clock.nowMs(), graceSeconds } as const;
    const outcome = await killTask(this.#options, task, order).catch(ignoring('conflict'));
    if (outcome === undefined) return;
    if (outcome.kind === 'stopped') {
      suspect.dueMs = STOPPED;
      return;
    }
    suspect.dueMs = clock.nowMs() + CHECK_MS;
    const note = `the Pod ${why}, but cannot be evicted: ${outcome.message}; delete the Pod, or raise the Quota`;
    if (!suspect.isReported) recorder.event(task.pod, 'Warning', 'OverLimit', note);
    suspect.isReported = true;
  }
}
