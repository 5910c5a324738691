import { parseKey } from '../../../common/model/keys.ts';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  CRON_JOBS,
  FRAMEWORKS,
  MAINTENANCE_WINDOWS,
  POD_SETS,
  POOLS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
  STAGES,
} from '../../../common/schema/mezzoKinds.ts';

export const KINDS = {
  ServiceJob: SERVICE_JOBS,
  CronJob: CRON_JOBS,
  AdhocJob: ADHOC_JOBS,
  PodSet: POD_SETS,
  Stage: STAGES,
  Role: ROLES,
  Quota: QUOTAS,
  Pool: POOLS,
  Reservation: RESERVATIONS,
  Framework: FRAMEWORKS,
  Agent: AGENTS,
  MaintenanceWindow: MAINTENANCE_WINDOWS,
} as const satisfies { readonly [kind: string]: ResourceRef };
export type Kind = keyof typeof KINDS;

export interface Place {
  readonly kind: Kind;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

/** API path of an object, or of all objects of a kind. */
export function kubePath({ kind, namespace, name }: Place): string {
  const { group, version, plural, namespaced } = KINDS[kind];
  const place = namespaced && namespace !== undefined ? `namespaces/${namespace}/` : '';
  return `apis/${group}/${version}/${place}${plural}${name === undefined ? '' : `/${name}`}`;
}

/** Returns the API path of a task's Pod. `task` is `namespace/name`. */
export function podPath(task: string): string {
  const { namespace, name } = parseKey(task);
  return `api/v1/namespaces/${namespace}/pods/${name}`;
}

/**
 * Returns the full resource name for kubectl, such as `servicejobs.mezzo.dev`. The short names
 * `role` and `cronjob` would refer to built-in kinds.
 */
export const kubectlKind = (kind: Kind): string => `${KINDS[kind].plural}.${KINDS[kind].group}`;
