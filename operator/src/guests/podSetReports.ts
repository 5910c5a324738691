import { MAX_SUMMARY } from '../../../common/explain/waits/describeWait.ts';
import { storeCauses } from '../../../common/explain/waits/storeCauses.ts';
import { ADMISSION_GATE, GUEST_SETTING, NO_AGENT } from '../../../common/model/guest.ts';
import { roundedPosition } from '../../../common/model/queuePosition.ts';
import { KUEUE_SETTING } from '../../../common/model/queues.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { hasOtherScheduler, settingOf } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { StatusPace } from '../runtime/statusPace.ts';
import type { WorkloadScheduler } from '../scheduler/queue/workloadScheduler.ts';
import { placesOf } from '../scheduler/records/accumulationRecords.ts';
import { admittedAsOf, hasAdmissionGate } from '../tasks/admittedAs.ts';
import { agentOfPod } from '../tasks/agentOfPod.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { isUnschedulable } from '../tasks/unschedulable.ts';
import { type ExplainSources, explainGated, withNearestRoles } from './explainGated.ts';
import { namespaceSettingsOf } from './guestBook.ts';
import type { GuestTools } from './guestTools.ts';
import { decideIgnoredSettings } from './owners/ignoredSettings.ts';
import { PodEvents } from './podEvents.ts';
import type { PodSetStatus } from './podSetObjects.ts';
import type { PodSetQueue } from './podSetQueues.ts';
import type { GuestPod } from './rules/members.ts';
import { isService } from './rules/needs.ts';
import { podGroupOf } from './rules/podGroups.ts';
import { whyUnreadable } from './rules/readings.ts';

export interface ReportOptions
  extends GuestTools,
    Pick<ExplainSources, 'snapshot' | 'coming' | 'preemption' | 'maxReports'> {
  readonly pace: StatusPace;
  readonly scheduler: Pick<WorkloadScheduler, 'rejectionOf' | 'positionOf'>;
}

type Options = ReportOptions & Pick<ExplainSources, 'whyRolloutWaits'>;

/** A Pod that has room is reported only after this time, and not while admissions are under way. */
const FITTING_PATIENCE_MS = 10_000;
/** A Pod is reported once another scheduler has not bound it for this long. */
export const OTHER_SCHEDULER_MS = 10_000;

/** Well-known programs wait at least this long for a Pod to start, so an earlier deletion is no time-out. */
const MIN_START_TIMEOUT_MS = 60_000;

const MAX_EQUAL_EVENTS = 50;

/**
 * Chooses the Pods that get an event, among those with the same message. One mistake in a template
 * refuses all its Pods, and all revocable Pods wait while no node lends, however many they are. So
 * only the first ones get the event. `mezzo job why` reads the reason of the others from the PodSet.
 */
function podsToNotify(pods: readonly GuestPod[]): readonly GuestPod[] {
  const { fault, tier } = pods[0]?.guest ?? {};
  return fault !== undefined || tier === 'revocable' ? pods.slice(0, MAX_EQUAL_EVENTS) : pods;
}

/**
 * Reports in events on the Pods of a PodSet why they do not run. `events.report` holds back repeats
 * within a topic, its third argument, and returns the time until the next repeat is due.
 */
export class PodSetReports {
  readonly events: PodEvents;
  readonly #options: Options;
  #lastLaunchingMs = Number.NEGATIVE_INFINITY;

  constructor(options: Options) {
    this.#options = options;
    this.events = new PodEvents(options);
  }

  /**
   * Gives the gated Pods events that say why they wait. Returns the first reason in the form of the
   * status; undefined if there is none to report yet. A busy cluster delays the first report by
   * `mergeMs`, unless a user waits for the answer (`isAsked`).
   * Output: `lastsMs` is set if the reason needs no polling. The next event is due after that time.
   */
  reportGated(queue: PodSetQueue, status: PodSetStatus, isAsked: boolean) {
    const { scheduler, clock, coming: launchingPods, pace } = this.#options;
    const [oldest] = queue.entries.values();
    if (oldest === undefined) return undefined;
    const nowMs = clock.nowMs();
    const isLaunching = launchingPods().length > 0;
    if (isLaunching) this.#lastLaunchingMs = nowMs;
    const reportsFitting =
      nowMs - Math.max(oldest.seenMs, this.#lastLaunchingMs) >= FITTING_PATIENCE_MS;
    const rejection = scheduler.rejectionOf(queue.key);
    const mergeMs = isAsked ? 0 : pace.mergeMs(queue.key);
    const all = explainGated({ ...this.#options, rejection, status, nowMs, mergeMs }, queue);
    const reported = all.filter(({ fits }) => fits !== true || reportsFitting);
    const [first] = reported;
    if (first === undefined) {
      pace.noteChange(queue.key);
      return undefined;
    }
    let nextEventMs = Number.POSITIVE_INFINITY;
    for (const explanation of reported)
      for (const pod of podsToNotify(explanation.pods)) {
        const repeatAfterMs = this.events.report(pod, explanation);
        nextEventMs = Math.min(nextEventMs, repeatAfterMs);
      }
    const { reason, message, causes, heldBack, pods } = first;
    // The status has one reason, so it names a Pod unless the reason holds for the whole owner.
    const isGeneral =
      reported.every((report) => report.message === message) &&
      controllerOf(oldest.pod) !== undefined;
    const summary = isGeneral ? message : `Pod ${pods[0]?.metadata.name}: ${message}`;
    const position = heldBack && scheduler.positionOf(queue.key);
    const pending = {
      instances: queue.entries.size,
      since: isoTime(oldest.sinceMs),
      summary: summary.slice(0, MAX_SUMMARY),
      causes: storeCauses(causes ?? [{ code: 'Fault', message }]),
      ...(heldBack && { heldBack: heldBack.map((row) => ({ ...row })) }),
      ...(position !== undefined && { position: roundedPosition(position) }),
    };
    const explained = reported.reduce((sum, each) => sum + each.pods.length, 0);
    const isLasting = explained === queue.entries.size && reported.every((each) => each.isLasting);
    const lastsMs = isLasting ? nextEventMs : undefined;
    return { reason, pending, lastsMs };
  }

  /** Warns the Pods of a gang whose size is unclear. They start all the same. */
  reportUnclearSize({ members }: PodSetQueue): void {
    const pods = [...members.gated, ...members.staying];
    const message = whySizeIsUnclear(pods);
    if (message === undefined) return;
    for (const pod of pods) this.events.report(pod, { reason: 'GangSizeUnclear', message }, 'size');
  }

  /** Reports the settings of Kueue that Mezzo does not follow, and returns the first message. */
  reportIgnoredSettings({ members: { gated } }: PodSetQueue): string | undefined {
    const settings = gated[0] && namespaceSettingsOf(this.#options.world, gated[0]);
    if (settings?.queues === undefined) return undefined;
    const ignored = decideIgnoredSettings(gated, { ...settings, queues: settings.queues });
    for (const { object, message } of ignored)
      this.events.report(object, { reason: 'KueueSettingIgnored', message }, 'kueue');
    return ignored[0]?.message;
  }

  reportUnstored({ members }: PodSetQueue, answer: string): void {
    const message = `Mezzo cannot store the Pod's PodSet, without which no gang starts and nothing is preempted; upgrade the CRDs and the operator's ClusterRole: ${answer}`;
    for (const pod of members.gated)
      this.events.report(pod, { reason: 'PodSetRefused', message }, 'store');
  }

  /** Reports that a Pod which was gated has lost its gate, unless Mezzo has admitted it. */
  reportGateRemoved(pod: Pod): void {
    if (hasAdmissionGate(pod) || admittedAsOf(pod) !== undefined) return;
    const message = `another client removed the gate ${ADMISSION_GATE}, so the Pod no longer waits for its role's share or limit`;
    this.#options.recorder.event(pod, 'Warning', 'GateRemoved', message);
  }

  /**
   * Reports that a gated Pod was deleted, unless its owner is a service or a Job. Those delete
   * waiting Pods whenever they scale down.
   */
  reportDeleted(pod: GuestPod): void {
    const nowMs = this.#options.clock.nowMs();
    const waitMs = nowMs - (timeOf(pod.metadata.creationTimestamp) ?? nowMs);
    const controller = controllerOf(pod);
    const scales = controller && (controller.kind === 'Job' || isService(pod));
    if (scales || waitMs < MIN_START_TIMEOUT_MS) return;
    const message = `the Pod was deleted after ${Math.round(waitMs / 1000)} s of waiting; if its creator gave up, raise its start timeout, or give role \`${pod.guest.role}\` a guarantee`;
    this.events.report(pod, { reason: 'DeletedWhileGated', message });
  }

  /** Reports what is wrong with the Pods that have no gate. */
  reportUngated({ members, unbound, gang }: PodSetQueue, { gathering }: PodSetStatus): void {
    const { world, clock } = this.#options;
    for (const pods of Map.groupBy(members.staying, ({ guest }) => guest.fault?.message).values()) {
      const { guest, metadata } = pods[0] as GuestPod;
      if (guest.fault === undefined) continue;
      const fault = withNearestRoles(world, metadata.namespace ?? '', guest.fault);
      const message = `the Pod counts as production in role \`${guest.role}\`, because ${fault.message}`;
      for (const pod of podsToNotify(pods)) this.events.report(pod, { ...fault, message });
    }
    for (const pod of members.staying) {
      const why = whyUnreadable(pod);
      if (why === undefined) continue;
      const message = `the Pod is treated as no member of a gang, because ${why}`;
      this.events.report(pod, { reason: 'OwnerUnreadable', message }, 'gang');
    }
    for (const pod of unbound) {
      const message = whyNotBound(pod, clock.nowMs());
      if (message !== undefined) this.events.report(pod, { reason: 'NotBound', message });
    }
    if (gang && gathering && gang.expected > 0 && clock.nowMs() >= gang.holdUntilMs) {
      const count = Math.min(gang.expected, placesOf(gathering).length);
      const message = `${count} of the expected members were not created by ${isoTime(gang.holdUntilMs)}, so their capacity is no longer reserved; expect fewer, or raise ${GUEST_SETTING.gangTimeout}`;
      this.events.report(gang.head, { reason: 'GangHoldExpired', message }, 'gang');
    }
  }
}

/** Returns a warning if the Pods of a PodSet name several sizes of their gang, or lack Kueue's. */
function whySizeIsUnclear(pods: readonly GuestPod[]): string | undefined {
  const gangs = pods.flatMap(({ guest }) => guest.gang ?? []);
  // The Pods of a PodGroup name no size, and may have been read at different times.
  if (pods.some(({ guest }) => guest.reading?.group?.kind === 'read')) return undefined;
  const lacksSize = (pod: GuestPod) =>
    settingOf(pod, KUEUE_SETTING.group) !== undefined &&
    settingOf(pod, KUEUE_SETTING.groupSize) === undefined;
  if (gangs.length === 0 && pods.some(lacksSize))
    return `the Pods start one by one, because they have ${KUEUE_SETTING.group} but no size; set ${KUEUE_SETTING.groupSize}`;
  const sizes = new Set(
    gangs.flatMap(({ size, parts, childResources }) => (parts || childResources ? [] : size)),
  );
  if (sizes.size < 2) return undefined;
  const list = [...sizes].sort((left, right) => left - right).join(', ');
  return `the members of the gang name different sizes (${list}), so too few may start; give all the same size`;
}

function whyNotBound(pod: GuestPod, nowMs: number): string | undefined {
  const { role, admittedAtMs = 0 } = pod.guest;
  const counts = `it counts in role \`${role}\``;
  if (hasOtherScheduler(pod))
    return nowMs < admittedAtMs + OTHER_SCHEDULER_MS
      ? undefined
      : `Mezzo has admitted the Pod, but its scheduler ${pod.spec.schedulerName} has not bound it; check that this scheduler runs; ${counts}, and has no reserved capacity`;
  if (podGroupOf(pod) && !isUnschedulable(pod) && nowMs >= admittedAtMs + OTHER_SCHEDULER_MS)
    return `Mezzo has admitted the Pod, but kube-scheduler waits until PodGroup ${podGroupOf(pod)} has its minimum of Pods, and none of them has a gate; ${counts}`;
  if (!isUnschedulable(pod) || agentOfPod(pod) !== NO_AGENT) return undefined;
  return `Mezzo has admitted the Pod, but kube-scheduler finds no node for it (see FailedScheduling); ${counts} while kube-scheduler keeps trying, and has given up its capacity`;
}

/** Describes the room that a started gang holds for members that do not exist yet. */
export function describeHold({ gang, pending }: PodSetQueue): string | undefined {
  const count = pending.filter(({ task }) => task.isExpected).length;
  if (gang === undefined || gang.isForming || count === 0) return undefined;
  return `capacity is reserved until ${isoTime(gang.holdUntilMs)} for ${count} expected ${count === 1 ? 'member' : 'members'} of the gang of Pod ${gang.head.metadata.name}`;
}
