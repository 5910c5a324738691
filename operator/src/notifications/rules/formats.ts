import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Notification, ReceiverSpec } from '../types.ts';

interface Format {
  /** Maximum number of notifications in one request. */
  readonly batchSize: number;
  body(notifications: readonly Notification[], nowMs: number): object;
}

const EVENTS = {
  RunFailed: { verb: 'failed', severity: 'warning' },
  RunSkipped: { verb: 'did not run', severity: 'warning' },
  RollBack: { verb: 'began a rollback', severity: 'warning' },
  UpdateFailed: { verb: 'failed to update', severity: 'warning' },
  Preempted: { verb: 'was preempted', severity: 'info' },
  LongWait: { verb: 'is waiting', severity: 'warning' },
} as const satisfies Record<Notification['event'], object>;

function summaryOf({ event, kind, namespace, name, partOf }: Notification): string {
  const whole = partOf === undefined ? '' : ` of ${partOf.kind} ${partOf.name}`;
  return `${kind} ${namespace}/${name}${whole} ${EVENTS[event].verb}`;
}

/** Escapes the characters of Slack's links and mentions, and keeps a notification on one line. */
const slackText = (text: string): string =>
  text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll(/\s+/g, ' ');

/** Slack truncates a message at 40,000 characters, and escaping can make a text five times longer. */
const MAX_SLACK_LINE = 1_800;

function slackLine(notification: Notification): string {
  const { role, at, message, id } = notification;
  const text = slackText(`${summaryOf(notification)} (role ${role}, ${at}): ${message}`);
  return `${text.slice(0, MAX_SLACK_LINE).toWellFormed()} [${id}]`;
}

/** An event has no end, so its alert fires for three of Alertmanager's default group intervals. */
export const ALERT_MS = 15 * 60_000;

function alertOf(notification: Notification, nowMs: number): object {
  const { id, event, at, kind, namespace, name, role, partOf, message } = notification;
  return {
    labels: {
      alertname: `Mezzo${event}`,
      severity: EVENTS[event].severity,
      namespace,
      kind,
      name,
      role,
      ...(partOf && { part_of: partOf.name }),
      notice_id: id,
    },
    annotations: { summary: summaryOf(notification), description: message },
    startsAt: at,
    endsAt: notification.endsAt ?? isoTime(nowMs + ALERT_MS),
  };
}

export const FORMATS: Readonly<Record<NonNullable<ReceiverSpec['format']>, Format>> = {
  Mezzo: { batchSize: 50, body: (notifications) => ({ version: 1, notices: notifications }) },
  Slack: {
    batchSize: 20,
    body: (notifications) => ({
      text: notifications.map(slackLine).join('\n'),
      mrkdwn: false,
      unfurl_links: false,
      unfurl_media: false,
    }),
  },
  Alertmanager: {
    batchSize: 50,
    body: (notifications, nowMs) =>
      notifications.map((notification) => alertOf(notification, nowMs)),
  },
};
