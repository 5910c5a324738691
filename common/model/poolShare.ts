import { isDevice, type Resources } from './resources.ts';

/** A role and its sub-roles in one pool. */
export interface PoolShare {
  readonly pool: string;
  /** The largest fraction of any one resource of the pool that their tasks hold. */
  readonly dominantSharePpm: number;
  readonly allocated: Resources;
  /** Resources that count against the limit: tasks and reservations. */
  readonly consumed: Resources;
  readonly guaranteed: Resources;
  /** The limits of the role's own Quota. A limit of 0 forbids the resource. */
  readonly limit: Resources;
  /** The entitlement and what is held beyond it. Absent until the leader knows the demand. */
  readonly entitlement?: Resources | undefined;
  readonly borrowed?: Resources | undefined;
}

type Shown = {
  readonly [Field in 'allocated' | 'entitlement' | 'guaranteed' | 'limit']?: object | undefined;
};

/** Returns the resources for a short table: the role's devices, or else CPU and memory; and all with a quota. */
export function mainResources({
  allocated,
  entitlement,
  guaranteed,
  limit,
}: Shown): readonly string[] {
  const ofQuota = Object.keys({ ...guaranteed, ...limit });
  const wanted = Object.keys({ ...allocated, ...entitlement });
  const devices = wanted.filter(isDevice);
  const usual = wanted.length === 0 && ofQuota.length > 0 ? [] : ['cpus', 'mem'];
  return [...new Set([...(devices.length > 0 ? devices : usual), ...ofQuota])];
}
