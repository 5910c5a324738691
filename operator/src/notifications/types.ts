import type { z } from 'zod';
import type * as schema from '../../../common/schema/crd/notifications.ts';
import type {
  AdhocJobObject,
  CronJobObject,
  PodSetObject,
  RoleObject,
  ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';

export type ReceiverSpec = z.infer<typeof schema.ReceiverSpec>;
export type ReceiverStatus = z.infer<typeof schema.ReceiverStatus>;
export type Outbox = z.infer<typeof schema.Outbox>;
export type UnsentNotification = z.infer<typeof schema.UnsentNotification>;

/** An object that may name receivers. */
export type Owner = ServiceJobObject | AdhocJobObject | CronJobObject | RoleObject;

/** A workload or CronJob that notifications are about. Each kind has a part of these fields. */
export interface Subject extends Pick<PodSetObject, 'kind' | 'metadata'> {
  readonly spec: (
    | Pick<AdhocJobObject['spec'], 'role'>
    | Pick<CronJobObject['spec'], 'jobTemplate'>
  ) &
    Pick<AdhocJobObject['spec'], 'notify' | 'parallelism'> &
    Pick<CronJobObject['spec'], 'schedule' | 'suspend'> &
    Partial<Pick<PodSetObject['spec'], 'owner'>>;
  readonly status?:
    | (Omit<NonNullable<AdhocJobObject['status']>, 'gang'> &
        Pick<NonNullable<ServiceJobObject['status']>, 'update'> &
        Pick<NonNullable<CronJobObject['status']>, 'skipped' | 'lastSkip' | 'nextScheduleTime'>)
    | undefined;
}

export interface Receiver {
  /** `kind/namespace/name/receiver`. */
  readonly key: string;
  readonly spec: ReceiverSpec;
  /** Events before this time are not sent. */
  readonly since: string;
}

/** A notification as Mezzo's format carries it. Field names are API. */
export interface Notification extends Omit<UnsentNotification, 'to'> {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly role: string;
  /** The CronJob of a run, or the workload of a PodSet. */
  readonly partOf?: { readonly kind: string; readonly name: string };
  /** Set only on the repeat of an alert. */
  readonly endsAt?: string;
}

/** Where a request goes. Both fields may be secret. */
export interface Address {
  readonly url: string;
  /** Value of the header `Authorization`. */
  readonly authorization?: string | undefined;
}

/** Why a request was not accepted. */
export interface Failure {
  /** A text for the status, without the address. */
  readonly problem: string;
  /** The pause that the server asks for. */
  readonly pauseMs?: number;
  /** True if a single notification in the request may be the cause. */
  readonly isRefusal?: boolean;
}

export type Outcome = 'delivered' | 'dropped';

/** What this process knows about a receiver. */
export interface ReceiverReport {
  readonly problem: string | undefined;
  readonly deliveredAt: string | undefined;
  /** Dropped notifications that the owner's status does not count yet. */
  readonly dropped: number;
}
