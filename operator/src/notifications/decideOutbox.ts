import { shortHash } from '../../../common/model/hash.ts';
import { isoTime, parseTime } from '../../../common/model/timestamps.ts';
import { MAX_NOTIFICATION_LENGTH, MAX_UNSENT } from '../../../common/schema/crd/notifications.ts';
import { asksFor, EVENT_RULES, type EventFacts } from './rules/events.ts';
import { ALERT_MS } from './rules/formats.ts';
import type { Outbox, Outcome, UnsentNotification } from './types.ts';

export interface OutboxPlan {
  /** The next `status.notices`; undefined if there is nothing to store. */
  readonly outbox: Outbox | undefined;
  /** Notifications that are dropped because the outbox is full. */
  readonly overflow: readonly UnsentNotification[];
  /** When the next event is due, or infinity. */
  readonly wakeAtMs: number;
}

type OutcomeOf = (receiverKey: string, id: string) => Outcome | undefined;

/**
 * Removes the notifications that have an outcome or no receiver any more, and adds the new events.
 */
export function decideOutbox(facts: EventFacts, outcomeOf: OutcomeOf): OutboxPlan {
  const { subject, receivers } = facts;
  if (receivers.length === 0) return { outbox: undefined, overflow: [], wakeAtMs: Infinity };
  const {
    unsent: stored = [],
    dropped: droppedBefore = 0,
    firing: _firing,
    ...marks
  } = subject.status?.notices ?? {};
  const findings = EVENT_RULES.map((rule) => rule(facts, marks));
  for (const finding of findings) Object.assign(marks, finding.marks);
  const keys = new Set(receivers.map(({ key }) => key));
  const remaining = stored.map((notification) => ({
    ...notification,
    to: notification.to.filter(
      (key) => keys.has(key) && outcomeOf(key, notification.id) === undefined,
    ),
  }));
  const added = findings
    .flatMap(({ events = [] }) => events)
    .map(({ occurrence, audience, message, ...notification }) => ({
      id: `${subject.metadata.uid}-${shortHash(`${notification.event} ${occurrence}`, 10)}`,
      ...notification,
      message: message.slice(0, MAX_NOTIFICATION_LENGTH).toWellFormed(),
      to: audience
        .filter((receiver) => asksFor(receiver, notification.event))
        .map(({ key }) => key),
    }));
  const all = [...remaining, ...added].filter(({ to }) => to.length > 0);
  const overflow = all.toSorted(failuresLast).slice(0, Math.max(all.length - MAX_UNSENT, 0));
  const unsent = all.filter((notification) => !overflow.includes(notification));
  const dropped =
    droppedBefore +
    overflow.flatMap(({ to }) => to).length +
    stored.flatMap(({ id, to }) => to.filter((key) => outcomeOf(key, id) === 'dropped')).length;
  const firing = decideFiring(facts, outcomeOf);
  const outbox = {
    ...Object.fromEntries(Object.entries(marks).filter(([, mark]) => mark !== undefined)),
    ...(unsent.length > 0 && { unsent }),
    ...(firing.length > 0 && { firing }),
    ...(dropped > 0 && { dropped }),
  };
  return {
    outbox: Object.keys(outbox).length === 0 ? undefined : outbox,
    overflow,
    wakeAtMs: Math.min(
      ...findings.map(({ wakeAtMs = Infinity }) => wakeAtMs),
      ...firing.map(({ endsAt }) => parseTime(endsAt)),
    ),
  };
}

/** Keeps the notifications that Alertmanager has accepted until their alerts end. */
function decideFiring({ subject, receivers, nowMs }: EventFacts, outcomeOf: OutcomeOf) {
  const { unsent = [], firing = [] } = subject.status?.notices ?? {};
  const keys = new Set(
    receivers.filter(({ spec }) => spec.format === 'Alertmanager').map(({ key }) => key),
  );
  const accepted = unsent.map((notification) => ({
    ...notification,
    to: notification.to.filter((key) => outcomeOf(key, notification.id) === 'delivered'),
    endsAt: isoTime(nowMs + ALERT_MS),
  }));
  return [...firing, ...accepted]
    .map((alert) => ({ ...alert, to: alert.to.filter((key) => keys.has(key)) }))
    .filter(({ to, endsAt }) => to.length > 0 && parseTime(endsAt) > nowMs)
    .slice(-MAX_UNSENT);
}

const isFailure = ({ event }: UnsentNotification): boolean =>
  event !== 'Preempted' && event !== 'LongWait';

/** A series of preemptions must not displace the notification of a rollback. */
const failuresLast = (left: UnsentNotification, right: UnsentNotification): number =>
  Number(isFailure(left)) - Number(isFailure(right));
