import { type RolePath, rolePath } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import {
  add,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  shortfall,
  sumOf,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import type { RoleConsumption, RoleSpec } from '../allocator/types.ts';
import { filterOnce } from '../runtime/filterOnce.ts';
import type { World } from '../runtime/world.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { roleTableOf } from './roleTable.ts';
import type { GatheredSnapshot } from './snapshot.ts';

/** The part of a role's quota that an update keeps free, so that the job can still roll back. */
export interface RollbackQuota {
  readonly jobUid: string;
  /** `namespace/name`. */
  readonly job: string;
  readonly role: RolePath;
  readonly tier: Tier;
  readonly priority: number;
  readonly resources: Resources;
}

/** The caches from which `RollbackQuota` is computed. */
export type RollbackQuotaSources = Pick<World, 'serviceJobs' | 'pods' | 'roles' | 'quotas'>;

/**
 * Returns the rollback quota of each running update. It is the job's resources at the start of the
 * update minus its current resources. Jobs in roles without a quota have none.
 * Source: Aurora `QuotaManager`, which charges an update for the larger of its old and new
 * resources.
 */
export function rollbackQuotasIn(world: RollbackQuotaSources): readonly RollbackQuota[] {
  const updating = updatingAmong(world.serviceJobs.list());
  if (updating.length === 0) return [];
  const { specs } = roleTableOf(world.roles.list(), world.quotas.list());
  const bound = new Set(specs.filter(hasQuota).map((spec): string => spec.path));
  if (bound.size === 0) return [];
  return updating.flatMap((job) => {
    const held = heldBefore(job);
    if (held === undefined || !pathAndAncestors(job.spec.role).some((path) => bound.has(path)))
      return [];
    const { uid = '', namespace = '', name } = job.metadata;
    const { tier = 'preemptible', priority = 0 } = job.spec;
    const tasks = world.pods.byIndex('jobUid', uid).map(taskViewOf);
    const now = sumOf(tasks.filter((task) => !task.terminal).map((task) => task.resources));
    const resources = shortfall(held, now);
    return isEmpty(resources)
      ? []
      : [
          {
            jobUid: uid,
            job: `${namespace}/${name}`,
            role: rolePath(job.spec.role),
            tier,
            priority,
            resources,
          },
        ];
  });
}

/**
 * Reduces each rollback quota by the holds and launches of its job, which the snapshot already
 * charges to the role.
 */
export function withoutCharged(
  kept: readonly RollbackQuota[],
  { promised }: GatheredSnapshot,
): readonly RollbackQuota[] {
  if (kept.length === 0 || promised === undefined) return kept;
  const byJob = Map.groupBy(promised(), ({ jobKey }) => jobKey);
  return kept.flatMap((room) => {
    const charged = byJob.get(`ServiceJob/${room.job}`)?.map((promise) => promise.resources) ?? [];
    const resources = shortfall(room.resources, sumOf(charged));
    return isEmpty(resources) ? [] : { ...room, resources };
  });
}

const updatingAmong = filterOnce((job: ServiceJobObject) => heldBefore(job) !== undefined);

const hasQuota = ({ limits, guarantees }: RoleSpec): boolean =>
  Object.keys(limits).length > 0 || !isEmpty(guarantees);

function heldBefore({ metadata, status }: ServiceJobObject): Resources | undefined {
  const { held, state, finishedAt } = status?.update ?? {};
  const isOver = finishedAt !== undefined || state === 'FAILED' || state === 'ABORTED';
  return held === undefined || isOver || metadata.deletionTimestamp !== undefined
    ? undefined
    : parseResources(held);
}

/** Returns the consumption of the roles with the rollback quotas counted as consumed. */
export function withRollbackQuotas(
  tree: RoleConsumption,
  kept: readonly RollbackQuota[],
): RoleConsumption {
  if (kept.length === 0) return tree;
  const consumed = new Map(tree.consumed);
  for (const { role, resources } of kept)
    for (const path of pathAndAncestors(role))
      consumed.set(path, add(consumed.get(path) ?? NO_RESOURCES, resources));
  return { ...tree, consumed };
}
