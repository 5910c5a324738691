import { causesOf, storedSkip } from '../../../../common/explain/storedPhrases.ts';
import { findCause } from '../../../../common/model/causes/storedWaitCause.ts';
import { resultRecordedAt } from '../../../../common/model/resultRecordedAt.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import { DEFAULT_LONG_WAIT_SECONDS } from '../../../../common/schema/crd/notifications.ts';
import { STUCK_REASONS } from '../../tasks/rules/podState.ts';
import type { Outbox, Receiver, Subject, UnsentNotification } from '../types.ts';

export interface EventFacts {
  readonly subject: Subject;
  readonly receivers: readonly Receiver[];
  readonly nowMs: number;
}

interface NewEvent extends Omit<UnsentNotification, 'id' | 'to'> {
  /** Distinguishes the event from the subject's other events of this type. */
  readonly occurrence: string | number;
  /** The receivers for which the event is new, whether or not they ask for its type. */
  readonly audience: readonly Receiver[];
}

interface Finding {
  readonly events?: readonly NewEvent[];
  /** The fields that mark these events as handled. An undefined value removes the mark. */
  readonly marks?: Outbox;
  readonly wakeAtMs?: number;
}

type EventRule = (facts: EventFacts, handled: Outbox) => Finding;

const presentAt = (receivers: readonly Receiver[], at: string): readonly Receiver[] =>
  receivers.filter(({ since }) => since <= at);

const failedRun: EventRule = ({ subject: { status = {} }, receivers }, handled) => {
  const { result, finishedAt: at, after, conditions } = status;
  // The failure of a parent has its own notification. A parent that is too late has none.
  const isConsequence =
    after?.state === 'Skipped' && after.parents.some(({ state }) => state === 'Failed');
  const isSuspension = storedSkip(after)?.code === 'Suspended';
  if (result !== 'Failed' || isConsequence || isSuspension || at === undefined) return {};
  const recordedAt = resultRecordedAt(status) ?? at;
  const audience = presentAt(receivers, recordedAt);
  if (at === handled.failedAt || audience.length === 0) return {};
  const message = conditions?.find(({ type }) => type === 'Succeeded')?.message ?? 'the job failed';
  return {
    events: [{ event: 'RunFailed', occurrence: at, at: recordedAt, message, audience }],
    marks: { failedAt: at },
  };
};

/** Minimum interval between two notifications of skipped times of one CronJob. */
const SKIPPED_INTERVAL_MS = 3_600_000;

/** Sums up the times that a schedule has skipped. A follower has a run for each skip instead. */
const skippedTimes: EventRule = ({ subject: { spec, status = {} }, receivers, nowMs }, handled) => {
  const { skipped = 0, lastSkip } = status;
  const count = skipped - (handled.skipped ?? 0);
  if (count === 0) return {};
  if (count < 0 || lastSkip === undefined || spec.schedule === undefined)
    return { marks: { skipped } };
  const { at, cause } = lastSkip;
  const audience = presentAt(receivers, at).filter((receiver) => asksFor(receiver, 'RunSkipped'));
  if (audience.length === 0) return { marks: { skipped } };
  const wakeAtMs =
    handled.skippedAt === undefined ? 0 : parseTime(handled.skippedAt) + SKIPPED_INTERVAL_MS;
  if (nowMs < wakeAtMs) return { wakeAtMs };
  const what =
    count === 1
      ? 'a scheduled time was skipped'
      : `${count} scheduled times were skipped, the last`;
  const message = `${what} because ${cause}`;
  return {
    events: [{ event: 'RunSkipped', occurrence: `${skipped} ${at}`, at, message, count, audience }],
    marks: { skipped, skippedAt: isoTime(nowMs) },
  };
};

const UPDATE_EVENTS: Readonly<Record<string, NewEvent['event']>> = {
  ROLLING_BACK: 'RollBack',
  ROLL_BACK_PAUSED: 'RollBack',
  ROLLED_BACK: 'RollBack',
  FAILED: 'UpdateFailed',
};

/** Reads the history of updates, because the next update may already have replaced the state. */
const failedUpdates: EventRule = ({ subject: { status }, receivers }, { updateAt = '' }) => {
  const history = status?.update?.events?.toReversed() ?? [];
  const events = history.flatMap(({ at, revision, state, message }, index) => {
    const [event, before] = [UPDATE_EVENTS[state], history[index - 1]];
    // The start of the oldest rollback may have left the history.
    const isSequel =
      before === undefined
        ? state === 'ROLLED_BACK'
        : before.revision === revision && UPDATE_EVENTS[before.state] === event;
    const audience = presentAt(receivers, at);
    if (event === undefined || isSequel || at <= updateAt || audience.length === 0) return [];
    const text = `${revision === undefined ? '' : `revision ${revision}: `}${message ?? state}`;
    return { event, occurrence: `${revision} ${at}`, at, message: text, audience };
  });
  const last = events.at(-1);
  return last === undefined ? {} : { events, marks: { updateAt: last.at } };
};

/** Tasks are evicted one by one, so a notification waits this long for further victims. */
const COLLECT_MS = 3_000;
/** In a long storm all listed records are always recent, so this number ends the collecting. */
const MAX_COLLECTED = 100;
/** Minimum interval between two notifications of preemptions of one workload. */
const PREEMPTED_INTERVAL_MS = 30_000;

/**
 * Sums up the preemptions since the last notification, also those that have left
 * `status.preempted`.
 */
const preemptions: EventRule = ({ subject: { status = {} }, receivers, nowMs }, handled) => {
  const { preempted: records = [], result } = status;
  const last = records.at(-1);
  const total = last?.number ?? records.length;
  // An entry is withdrawn if its Pod was spared.
  if (total < (handled.preempted ?? 0)) return { marks: { preempted: total } };
  if (last === undefined || total === handled.preempted) return {};
  const unhandled = total - (handled.preempted ?? 0);
  const listed = records.slice(-unhandled);
  const recent = listed.filter(({ at }) => presentAt(receivers, at).length > 0);
  if (recent[0] === undefined) return { marks: { preempted: total } };
  const wakeAtMs = Math.max(
    unhandled >= MAX_COLLECTED ? 0 : parseTime(recent[0].at) + COLLECT_MS,
    handled.preemptedAt === undefined ? 0 : parseTime(handled.preemptedAt) + PREEMPTED_INTERVAL_MS,
  );
  if (result === undefined && nowMs < wakeAtMs) return { wakeAtMs };
  const count = recent.length < listed.length ? recent.length : unhandled;
  const { at, pod, by, rule } = last;
  const what =
    count === 1 ? `Pod ${pod} was preempted` : `${count} Pods were preempted, last ${pod}`;
  const [message, audience] = [`${what} by ${by} (${rule})`, presentAt(receivers, at)];
  return {
    events: [{ event: 'Preempted', occurrence: `${total} ${at}`, at, message, count, audience }],
    marks: { preempted: total, preemptedAt: isoTime(nowMs) },
  };
};

/** True if instances are pending only because `spec.parallelism` lets them run in turns. */
function isTakingTurns({ spec: { parallelism }, status }: Subject): boolean {
  if (parallelism === undefined) return false;
  const { assigned = 0, starting = 0, running = 0, killing = 0 } = status?.counts ?? {};
  return (
    assigned + starting + running + killing >= parallelism ||
    findCause(causesOf(status?.pending), 'WaitsForTurn') !== undefined
  );
}

/** These faults keep a job from running, although it has no pending instance. */
const BLOCKING = new Set([...STUCK_REASONS, 'ParentNotFound', 'InvalidParent', 'DependencyCycle']);

/** A scheduled time that is not handled for this long shows that its run cannot be created. */
const OVERDUE_MS = 60_000;

const overdueAtMs = ({ status }: Subject): number =>
  status?.nextScheduleTime === undefined
    ? Infinity
    : parseTime(status.nextScheduleTime) + OVERDUE_MS;

/** Describes the fault that blocks the subject. For a CronJob, every fault counts. */
function blockageOf({ subject, nowMs }: EventFacts): string | undefined {
  const { kind, spec, status: { conditions = [], nextScheduleTime } = {} } = subject;
  const main = conditions.filter(({ type }) => type === 'Ready' || type === 'Succeeded');
  if (kind !== 'CronJob') return main.find(({ reason }) => BLOCKING.has(reason))?.message;
  if (spec.suspend === true) return undefined;
  const fault = main.find(({ status }) => status === 'False');
  if (fault !== undefined || nowMs < overdueAtMs(subject)) return fault?.message;
  return `its start at ${nextScheduleTime} is overdue; the operator's log has the cause`;
}

/** A condition keeps its time when only its reason changes, so the start needs its own mark. */
const blockageStart: EventRule = (facts, { blockedSince = isoTime(facts.nowMs) }) => {
  if (blockageOf(facts) !== undefined) return { marks: { blockedSince } };
  const wakeAtMs = overdueAtMs(facts.subject);
  return { marks: { blockedSince: undefined }, ...(wakeAtMs > facts.nowMs && { wakeAtMs }) };
};

function currentWait(facts: EventFacts, { blockedSince }: Outbox) {
  const { subject } = facts;
  const pending = subject.status?.pending;
  if (pending?.since !== undefined && !isTakingTurns(subject)) {
    const { since, instances: count, summary } = pending;
    const message = `${count} ${count === 1 ? 'instance is' : 'instances are'} pending, and the wait began at ${since}: ${summary}`;
    return { since, count, message };
  }
  const blockage = blockageOf(facts);
  if (blockage === undefined || blockedSince === undefined) return undefined;
  const message = `the job has been blocked since ${blockedSince}: ${blockage}`;
  return { since: blockedSince, message };
}

/** A wait that still lasts is not history, so a receiver that is added during it is notified. */
const longWait: EventRule = (facts, handled) => {
  const { receivers, nowMs } = facts;
  const wait = currentWait(facts, handled);
  if (wait === undefined) return {};
  const { since, ...content } = wait;
  const isNotified = ({ key }: Receiver): boolean =>
    handled.waitSince === since && handled.waitTo?.includes(key) === true;
  const dueMs = ({ spec }: Receiver): number =>
    parseTime(since) + (spec.longWaitSeconds ?? DEFAULT_LONG_WAIT_SECONDS) * 1000;
  const open = receivers.filter(
    (receiver) => asksFor(receiver, 'LongWait') && !isNotified(receiver),
  );
  const audience = open.filter((receiver) => dueMs(receiver) <= nowMs);
  const wakeAtMs = Math.min(...open.map(dueMs).filter((ms) => ms > nowMs));
  if (audience.length === 0) return { wakeAtMs };
  const waitTo = [...receivers.filter(isNotified), ...audience].map(({ key }) => key);
  return {
    events: [{ event: 'LongWait', occurrence: since, at: isoTime(nowMs), ...content, audience }],
    marks: { waitSince: since, waitTo },
    wakeAtMs,
  };
};

export const asksFor = ({ spec }: Receiver, event: NewEvent['event']): boolean =>
  spec.events?.includes(event) ?? true;

/** Each rule finds one sort of event in a stored status. */
export const EVENT_RULES: readonly EventRule[] = [
  preemptions,
  blockageStart,
  longWait,
  failedUpdates,
  failedRun,
  skippedTimes,
];
