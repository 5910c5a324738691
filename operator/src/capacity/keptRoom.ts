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

/** Quota headroom that a job's update sets aside for a rollback. */
export interface KeptRoom {
  readonly jobUid: string;
  /** `namespace/name`. */
  readonly job: string;
  readonly role: RolePath;
  readonly tier: Tier;
  readonly priority: number;
  readonly resources: Resources;
}

/** The caches from which `KeptRoom` is computed. */
export type KeptRoomSources = Pick<World, 'serviceJobs' | 'pods' | 'roles' | 'quotas'>;

/**
 * Returns the quota headroom that running updates set aside. For each job, this is its resources at
 * the start of the update minus its current resources. Nothing is set aside in roles without a
 * quota.
 * Source: Aurora `QuotaManager`, which charges an update for the larger of its old and new
 * resources.
 */
export function keptForUpdates(world: KeptRoomSources): readonly KeptRoom[] {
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

/** Leaves out the headroom that a snapshot charges already, because successors were promised it. */
export function beyondPromised(
  kept: readonly KeptRoom[],
  { promised }: GatheredSnapshot,
): readonly KeptRoom[] {
  if (kept.length === 0 || promised === undefined) return kept;
  const byJob = Map.groupBy(promised(), ({ jobKey }) => jobKey);
  return kept.flatMap((room) => {
    const charged = byJob.get(`ServiceJob/${room.job}`)?.map((it) => it.resources) ?? [];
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

/** Returns the consumption with the headroom counted as consumed. */
export function withKeptRoom(tree: RoleConsumption, kept: readonly KeptRoom[]): RoleConsumption {
  if (kept.length === 0) return tree;
  const consumed = new Map(tree.consumed);
  for (const { role, resources } of kept)
    for (const path of pathAndAncestors(role))
      consumed.set(path, add(consumed.get(path) ?? NO_RESOURCES, resources));
  return { ...tree, consumed };
}
