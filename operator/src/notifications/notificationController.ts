import { parseJobKey } from '../../../common/model/keys.ts';
import { reportedRoleOf } from '../../../common/model/reportedRole.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import * as kinds from '../../../common/schema/mezzoKinds.ts';
import type { Controller } from '../runtime/controller.ts';
import type { Recorder } from '../runtime/recorder.ts';
import { withCondition } from '../runtime/rules/conditions.ts';
import { writeStatus } from '../runtime/statusWriter.ts';
import type { WorkResult } from '../runtime/workQueue.ts';
import type { World } from '../runtime/world.ts';
import { Courier, type CourierOptions } from './courier.ts';
import { decideOutbox, type OutboxPlan } from './decideOutbox.ts';
import {
  decideReceiver,
  droppedNote,
  RECEIVERS_READY,
  receiversCondition,
} from './decideReceivers.ts';
import { notificationWatches } from './notificationWatches.ts';
import { cronJobOf, ownReceivers, receiversOf } from './receivers.ts';
import type { Notification, Owner, Subject, UnsentNotification } from './types.ts';

export interface NotificationOptions extends CourierOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly recorder: Recorder;
}

interface Context extends NotificationOptions {
  readonly courier: Courier;
}

const KINDS = {
  ServiceJob: { cache: 'serviceJobs', ref: kinds.SERVICE_JOBS },
  AdhocJob: { cache: 'adhocJobs', ref: kinds.ADHOC_JOBS },
  CronJob: { cache: 'cronJobs', ref: kinds.CRON_JOBS },
  PodSet: { cache: 'podSets', ref: kinds.POD_SETS },
  Role: { cache: 'roles', ref: kinds.ROLES },
} as const;

/**
 * Few enough that a storm of notifications leaves the API client's request slots to the scheduler.
 */
const CONCURRENCY = 2;
const CONFLICT_MS = 200;

/** Writes `status.notices` and `status.receivers`. Keys are `kind/namespace/name`. */
export function createNotificationController(options: NotificationOptions): Controller {
  const context = { ...options, courier: new Courier(options) };
  return {
    name: 'notice',
    concurrency: CONCURRENCY,
    watches: notificationWatches(options.world, context.courier),
    reconcile: (key) =>
      reconcile(context, key).catch((error: unknown) => {
        // Other controllers write the same statuses, so a conflict is no failure, and they go first.
        if (!isKubeError(error, 'conflict', 'notFound')) throw error;
        return { kind: 'requeueAfter', delayMs: CONFLICT_MS, restMs: CONFLICT_MS };
      }),
  };
}

const isSubject = (object: Owner | Subject): object is Subject => !('path' in object.spec);

async function reconcile(context: Context, key: string): Promise<WorkResult> {
  const { world, kube, clock, courier } = context;
  const { kind, namespace, name } = parseJobKey(key);
  const { cache, ref } = KINDS[kind as keyof typeof KINDS];
  const where = ref.namespaced ? { namespace, name } : { name };
  if (world[cache].isUnreadable(where)) return { kind: 'awaitChange' };
  const object: Owner | Subject | undefined = world[cache].get(where);
  const subject = object !== undefined && isSubject(object) ? object : undefined;
  const stored = subject?.status?.notices?.unsent ?? [];
  courier.forgetOutcomes(key, (to, id) =>
    stored.some((notification) => notification.id === id && notification.to.includes(to)),
  );
  if (object === undefined) return { kind: 'awaitChange' };
  const nowMs = clock.nowMs();
  const plan =
    subject &&
    decideOutbox(
      { subject, receivers: receiversOf(world, subject, nowMs), nowMs },
      courier.outcomeOf,
    );
  const own = planReceivers(context, object, nowMs);
  const fields = Object.entries({ ...object.status, ...own.status, notices: plan?.outbox });
  await writeStatus(
    kube,
    ref,
    object,
    Object.fromEntries(fields.filter(([, value]) => value !== undefined)),
  );
  own.onWritten();
  if (subject && plan) handOver(courier, subject, plan);
  const delayMs = (plan?.wakeAtMs ?? Infinity) - nowMs;
  return Number.isFinite(delayMs) ? { kind: 'requeueAfter', delayMs } : { kind: 'awaitChange' };
}

/** Notifications are sent only once they are stored, so a duplicate has the same id and content. */
function handOver(courier: Courier, subject: Subject, { outbox, overflow }: OutboxPlan): void {
  for (const { to, ...notification } of overflow)
    for (const key of to) courier.drop(key, notificationAbout(subject, notification));
  for (const { to, ...notification } of outbox?.unsent ?? [])
    for (const key of to) courier.send(key, notificationAbout(subject, notification));
  for (const { to, endsAt, ...notification } of outbox?.firing ?? [])
    for (const key of to)
      courier.repeat(key, { ...notificationAbout(subject, notification), endsAt });
}

function notificationAbout(
  subject: Subject,
  notification: Omit<UnsentNotification, 'to'>,
): Notification {
  const { kind = '', metadata, spec } = subject;
  const whole = spec.owner ?? cronJobOf(subject);
  return {
    ...notification,
    kind,
    namespace: metadata.namespace ?? '',
    name: metadata.name,
    role: reportedRoleOf(subject),
    ...(whole && { partOf: { kind: whole.kind, name: whole.name } }),
  };
}

/** Returns the status fields about the object's own receivers, and what follows their write. */
function planReceivers({ courier, recorder }: Context, owner: Owner | Subject, nowMs: number) {
  const { metadata, status: { receivers: before, conditions: former } = {} } = owner;
  const entries = ownReceivers(owner, nowMs).map((receiver) => {
    const stored = before?.find(({ name }) => name === receiver.spec.name);
    const report = courier.reportOf(receiver.key);
    return { stored, report, next: decideReceiver(receiver, stored, report) };
  });
  const receivers = entries.length === 0 ? undefined : entries.map(({ next }) => next);
  const conditions = receivers
    ? withCondition(former, receiversCondition(receivers), metadata.generation ?? 0, isoTime(nowMs))
    : former?.filter(({ type }) => type !== RECEIVERS_READY);
  const onWritten = (): void => {
    for (const {
      stored,
      report,
      next: { name, problem },
    } of entries) {
      report?.confirm();
      if (problem !== undefined && problem !== stored?.problem)
        recorder.event(owner, 'Warning', 'ReceiverFailing', `receiver ${name}: ${problem}`);
      if (report !== undefined && report.dropped > 0)
        recorder.event(owner, 'Warning', 'NoticesDropped', droppedNote(name, report.dropped));
    }
  };
  return { status: { receivers, conditions }, onWritten };
}
