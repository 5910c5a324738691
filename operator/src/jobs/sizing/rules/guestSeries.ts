import { ownerKeyOf } from '../../../../../common/model/ownerKey.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';

/** Guests that come from one template, and are therefore measured together. */
export interface GuestSeries {
  readonly key: string;
  /** True if the Pods run to an end. */
  readonly isRun: boolean;
}

/** The CronJob of Kubernetes appends the scheduled time, in minutes, to the names of its Jobs. */
const SCHEDULED_TIME = /-\d{8}$/;

/**
 * Returns the series of a guest. Returns undefined if the Pods of its owner may run different
 * programs, since no single request would then suit them.
 */
export function guestSeriesOf({ guest, metadata }: Pod): GuestSeries | undefined {
  if (guest === undefined || guest.tier === 'revocable') return undefined;
  const key = ownerKeyOf(metadata.namespace ?? '', guest.owner);
  switch (guest.owner.kind) {
    case 'Deployment':
    case 'StatefulSet':
    case 'DaemonSet':
    case 'ReplicaSet':
    case 'Rollout':
      return { key, isRun: false };
    case 'Job':
      return { key: key.replace(SCHEDULED_TIME, '-*'), isRun: true };
    case 'JobSet':
    case 'LeaderWorkerSet':
      return { key: `${key}:${guest.reading?.member?.part}`, isRun: guest.owner.kind === 'JobSet' };
    case 'SparkApplication':
      return metadata.labels?.['spark-role'] === 'executor' ? { key, isRun: true } : undefined;
    default:
      return undefined;
  }
}
