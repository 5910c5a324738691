import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Notice, ReceiverSpec } from '../types.ts';

interface Format {
  /** Maximum number of notices in one request. */
  readonly batchSize: number;
  body(notices: readonly Notice[], nowMs: number): object;
}

const EVENTS = {
  RunFailed: { verb: 'failed', severity: 'warning' },
  RunSkipped: { verb: 'did not run', severity: 'warning' },
  RollBack: { verb: 'began a rollback', severity: 'warning' },
  UpdateFailed: { verb: 'failed to update', severity: 'warning' },
  Preempted: { verb: 'was preempted', severity: 'info' },
  LongWait: { verb: 'is waiting', severity: 'warning' },
} as const satisfies Record<Notice['event'], object>;

function summaryOf({ event, kind, namespace, name, partOf }: Notice): string {
  const whole = partOf === undefined ? '' : ` of ${partOf.kind} ${partOf.name}`;
  return `${kind} ${namespace}/${name}${whole} ${EVENTS[event].verb}`;
}

/** Escapes the characters of Slack's links and mentions, and keeps a notice on one line. */
const slackText = (text: string): string =>
  text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll(/\s+/g, ' ');

/** Slack truncates a message at 40,000 characters, and escaping can make a text five times longer. */
const MAX_SLACK_LINE = 1_800;

function slackLine(notice: Notice): string {
  const { role, at, message, id } = notice;
  const text = slackText(`${summaryOf(notice)} (role ${role}, ${at}): ${message}`);
  return `${text.slice(0, MAX_SLACK_LINE).toWellFormed()} [${id}]`;
}

/** An event has no end, so its alert fires for three of Alertmanager's default group intervals. */
export const ALERT_MS = 15 * 60_000;

function alertOf(notice: Notice, nowMs: number): object {
  const { id, event, at, kind, namespace, name, role, partOf, message } = notice;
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
    annotations: { summary: summaryOf(notice), description: message },
    startsAt: at,
    endsAt: notice.endsAt ?? isoTime(nowMs + ALERT_MS),
  };
}

export const FORMATS: Readonly<Record<NonNullable<ReceiverSpec['format']>, Format>> = {
  Mezzo: { batchSize: 50, body: (notices) => ({ version: 1, notices }) },
  Slack: {
    batchSize: 20,
    body: (notices) => ({
      text: notices.map(slackLine).join('\n'),
      mrkdwn: false,
      unfurl_links: false,
      unfurl_media: false,
    }),
  },
  Alertmanager: {
    batchSize: 50,
    body: (notices, nowMs) => notices.map((notice) => alertOf(notice, nowMs)),
  },
};
