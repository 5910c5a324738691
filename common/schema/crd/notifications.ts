import { z } from 'zod';
import { count, objectName, patterned, seconds, text, time } from './fields.ts';
import { kube } from './kubeMeta.ts';

/** The receivers that a job or a role names, and the notifications that wait for them. */

const MAX_RECEIVERS = 4;
/** A run has its own receivers, those of its CronJob, and those of up to 16 roles. */
const MAX_RECIPIENTS = 18 * MAX_RECEIVERS;
export const MAX_UNSENT = 20;
export const MAX_NOTIFICATION_LENGTH = 1024;
export const DEFAULT_LONG_WAIT_SECONDS = 600;
export const WEBHOOK_SECRET_TYPE = 'mezzo.dev/webhook';

const NotificationEvent = z
  .enum(['RunFailed', 'RollBack', 'UpdateFailed', 'Preempted', 'LongWait', 'RunSkipped'])
  .describe('What happened. UpdateFailed is a failed update that is not rolled back.');

export const ReceiverSpec = z
  .object({
    name: patterned(
      {
        maxLength: 63,
        pattern: /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/,
        must: 'must be lower-case letters, digits and -, such as team-chat',
      },
      'Name by which the status refers to the receiver.',
    ),
    url: patterned(
      {
        maxLength: 1024,
        pattern: /^https?:\/\/[^\s@]+$/,
        must: 'must be an address such as https://hooks.example.com/web, without a user or password',
      },
      'URL that notifications are posted to. The chart value operator.noticeWebhooks must allow it.',
    ).optional(),
    secretName: objectName(
      `Secret of type ${WEBHOOK_SECRET_TYPE} that has the URL in its key url, and optionally a token, or a username and a password. For a job, the Secret is in the job's namespace. For a Role, it is in the operator's namespace.`,
    ).optional(),
    format: z
      .enum(['Mezzo', 'Slack', 'Alertmanager'])
      .optional()
      .meta(kube({ description: 'Format of the requests.', default: 'Mezzo' })),
    events: z
      .array(NotificationEvent)
      .min(1)
      .max(NotificationEvent.options.length)
      .optional()
      .meta(kube({ description: 'Events to send; all of them when left out.', list: 'set' })),
    longWaitSeconds: seconds(
      1,
      604_800,
      'How long instances are pending or blocked before LongWait is sent.',
    )
      .optional()
      .meta(kube({ default: DEFAULT_LONG_WAIT_SECONDS })),
  })
  .meta(
    kube({
      description: 'A webhook that receives notifications.',
      rules: [
        {
          rule: 'has(self.url) != has(self.secretName)',
          message: 'must have either url or secretName',
        },
        {
          rule: "!has(self.url) || !self.url.startsWith('https://hooks.slack.com/')",
          message: `is a credential of Slack, which every reader of this object would see; put it in a Secret of type ${WEBHOOK_SECRET_TYPE}, and set secretName`,
          fieldPath: '.url',
        },
      ],
    }),
  );

export const Notify = z
  .array(ReceiverSpec)
  .max(MAX_RECEIVERS)
  .optional()
  .meta(
    kube({
      description:
        'Webhooks that are notified of failed and skipped runs, rollbacks, preemptions and long waits. The webhooks of a CronJob cover its runs. Those of a Role cover the workloads of the role and its sub-roles.',
      list: { keys: ['name'] },
    }),
  );

export const ReceiverStatus = z.object({
  name: text(63, 'Name of the receiver.'),
  since: time('When the receiver was added. Earlier events are not sent.'),
  deliveredAt: time('When it last accepted notifications.').optional(),
  problem: text(2048, 'Why it cannot be notified.').optional(),
  dropped: count('Notifications that it will never get.').optional(),
});

export const Receivers = z
  .array(ReceiverStatus)
  .max(MAX_RECEIVERS)
  .optional()
  .meta(kube({ description: 'State of the receivers in spec.notify.', list: { keys: ['name'] } }));

const receiverKeys = (description: string) =>
  z
    .array(text(512, 'A receiver: kind/namespace/name/receiver.'))
    .max(MAX_RECIPIENTS)
    .meta(kube({ description, list: 'atomic' }));

export const UnsentNotification = z.object({
  id: text(128, 'Id of the notification, the same in every request.'),
  event: NotificationEvent,
  at: time('When it happened.'),
  message: text(MAX_NOTIFICATION_LENGTH, 'Human-readable details.'),
  count: count('Number of preempted tasks, pending instances or skipped times.').optional(),
  to: receiverKeys('Receivers that have not accepted it yet.'),
});

const FiringAlert = UnsentNotification.extend({
  to: receiverKeys('Receivers that have accepted it.'),
  endsAt: time('When the alert ends.'),
});

export const Outbox = z
  .object({
    unsent: z
      .array(UnsentNotification)
      .max(MAX_UNSENT)
      .optional()
      .meta(kube({ description: 'Notifications to deliver, oldest first.', list: 'atomic' })),
    firing: z
      .array(FiringAlert)
      .max(MAX_UNSENT)
      .optional()
      .meta(
        kube({ description: 'Notifications that are repeated for Alertmanager.', list: 'atomic' }),
      ),
    dropped: count('Notifications that were given up, counted once for each receiver.').optional(),
    failedAt: time('End of the last failed run that was handled.').optional(),
    updateAt: time('Time of the last rollback or failed update that was handled.').optional(),
    preempted: count('Number of the last entry of status.preempted that was handled.').optional(),
    preemptedAt: time('When preemptions last became a notification.').optional(),
    skipped: count("Value of a CronJob's status.skipped that was handled.").optional(),
    skippedAt: time('When skipped times last became a notification.').optional(),
    blockedSince: time('When Mezzo first saw the fault that blocks the job.').optional(),
    waitSince: time('Start of the last long wait that was handled.').optional(),
    waitTo: receiverKeys('Receivers for which that wait became a notification.').optional(),
  })
  .describe(
    'Notifications about this object. Set only if the object, its CronJob or a role has a receiver.',
  );
