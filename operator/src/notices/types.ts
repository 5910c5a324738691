import type { z } from 'zod';
import type * as schema from '../../../common/schema/crd/notices.ts';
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
export type UnsentNotice = z.infer<typeof schema.UnsentNotice>;

/** An object that may name receivers. */
export type Owner = ServiceJobObject | AdhocJobObject | CronJobObject | RoleObject;

/** A workload that notices are about. Each kind has a part of these fields. */
export interface Subject extends Pick<PodSetObject, 'kind' | 'metadata'> {
  readonly spec: Pick<AdhocJobObject['spec'], 'role' | 'notify' | 'parallelism'> &
    Partial<Pick<PodSetObject['spec'], 'owner'>>;
  readonly status?:
    | (Omit<NonNullable<AdhocJobObject['status']>, 'gang'> &
        Pick<NonNullable<ServiceJobObject['status']>, 'update'>)
    | undefined;
}

export interface Receiver {
  /** `kind/namespace/name/receiver`. */
  readonly key: string;
  readonly spec: ReceiverSpec;
  /** Events before this time are not sent. */
  readonly since: string;
}

/** A notice as Mezzo's format carries it. Field names are API. */
export interface Notice extends Omit<UnsentNotice, 'to'> {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly role: string;
  /** The CronJob of a run, or the workload of a PodSet. */
  readonly partOf?: { readonly kind: string; readonly name: string };
}

export type Outcome = 'delivered' | 'dropped';

/** What this process knows about a receiver. */
export interface ReceiverReport {
  readonly problem: string | undefined;
  readonly deliveredAt: string | undefined;
  /** Dropped notices that the owner's status does not count yet. */
  readonly dropped: number;
}
