// An update can make a ServiceJob smaller, say from 10 CPUs to 6. If other work took the freed 4
// CPUs of quota, the job could not roll back. So those 4 CPUs stay reserved until the update ends.
// `status.update.held` records the 10, and this file subtracts what the job uses now.

import { equalJson } from '../../../common/model/hash.ts';
import { rolePath } from '../../../common/model/ids.ts';
import { jobKeyOf, type TaskGroup } from '../../../common/model/job.ts';
import { entryOf, memoize } from '../../../common/model/memo.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import { reportedRoleOf } from '../../../common/model/reportedRole.ts';
import {
  add,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  resourcesOf,
  shortfall,
  subtract,
  sumOf,
  sumsByKey,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { JobObject, ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { formatResources, parseResources } from '../../../common/schema/quantity.ts';
import { rolesIn } from '../allocator/poolRoles.ts';
import { hasClusterQuota } from '../allocator/quotaCheck.ts';
import type { RoleSpec } from '../allocator/types.ts';
import type { World } from '../runtime/world.ts';
import { jobOfPod } from '../tasks/jobOfPod.ts';
import { type TaskView, taskViewOf } from '../tasks/taskView.ts';
import { isInOtherPool, poolOfAgentOrDefault } from './poolBook.ts';
import { gatherRoleTable } from './roleTable.ts';

/** The part of a role's quota that an update keeps free, so that the job can still roll back. */
export interface RollbackQuota
  extends Pick<TaskGroup, 'jobUid' | 'jobKey' | 'role' | 'tier' | 'priority' | 'resources'> {
  readonly inPools?: readonly PoolAmounts[] | undefined;
}

interface PoolAmounts {
  readonly name: string;
  readonly resources: Resources;
}

type RollbackQuotaSources = Pick<World, 'serviceJobs' | 'pods' | 'nodes' | 'roles' | 'quotas'>;

/**
 * Returns the rollback quota of each running update. Jobs in roles without a quota have none.
 * Source: Aurora `QuotaManager`, which charges an update for the larger of its old and new size.
 */
export function rollbackQuotasIn(world: RollbackQuotaSources): readonly RollbackQuota[] {
  return entryOf(books, world.serviceJobs, () => new RollbackBook(world)).list();
}

const books = new WeakMap<World['serviceJobs'], RollbackBook>();

type ByPool = ReadonlyMap<string, Resources>;

interface RunningUpdate {
  /** Its `resources` are those that the job had at the start of the update. */
  readonly start: RollbackQuota;
  /** The running sum of the job's tasks that have not ended, by pool. */
  readonly used: ByPool;
  /** `start` less `used`; undefined if nothing is left. */
  readonly quota: RollbackQuota | undefined;
}

/** Keeps the rollback quota of each update current as jobs and Pods change. */
class RollbackBook {
  readonly #world: RollbackQuotaSources;
  /** The keys are the uids of the jobs. */
  readonly #updates = new Map<string | undefined, RunningUpdate>();
  #cachedList: { readonly roles: unknown; readonly quotas: readonly RollbackQuota[] } | undefined;
  /** True if a node has changed its pool, so that the tasks must be added up again. */
  #hasPoolChanged = false;

  constructor(world: RollbackQuotaSources) {
    this.#world = world;
    world.pods.track((before, after) => {
      if (this.#updates.size === 0) return;
      const former = this.#chargeOf(before);
      const present = this.#chargeOf(after);
      if (equalJson(former, present)) return;
      if (former !== undefined) this.#charge(former, subtract);
      if (present !== undefined) this.#charge(present, add);
    });
    world.nodes.track((before, after) => {
      this.#hasPoolChanged ||= this.#updates.size > 0 && isInOtherPool(before, after);
    });
    world.serviceJobs.track((before, after) => {
      const start = after && quotaAtStartOf(after);
      if (start === undefined) {
        if (this.#updates.delete(before?.metadata.uid)) this.#cachedList = undefined;
      } else if (!equalJson(this.#updates.get(start.jobUid)?.start, start)) this.#recount(start);
    });
  }

  list(): readonly RollbackQuota[] {
    if (this.#updates.size === 0) return NO_QUOTAS;
    if (this.#hasPoolChanged) for (const { start } of this.#updates.values()) this.#recount(start);
    this.#hasPoolChanged = false;
    const { specs } = gatherRoleTable(this.#world);
    if (this.#cachedList?.roles === specs) return this.#cachedList.quotas;
    const quotas = [...this.#updates.values()].flatMap(
      ({ quota }) => (quota && whereRoleHasQuota(quota, specs)) ?? [],
    );
    this.#cachedList = { roles: specs, quotas: quotas.length === 0 ? NO_QUOTAS : quotas };
    return this.#cachedList.quotas;
  }

  #recount(start: RollbackQuota): void {
    const pods = this.#world.pods.byIndex('jobUid', start.jobUid);
    const used = pods.map((pod) => this.#usedBy(pod));
    this.#set(start, sumsByKey(used.map(({ name, resources }) => [name, resources])));
  }

  #usedBy(pod: Pod): PoolAmounts {
    const { terminal, resources, agent } = taskViewOf(pod);
    return {
      name: poolOfAgentOrDefault(this.#world.nodes, agent),
      resources: terminal ? NO_RESOURCES : resources,
    };
  }

  #chargeOf(pod: Pod | undefined): Charge | undefined {
    const jobUid = pod && jobOfPod(pod)?.uid;
    return pod && this.#updates.has(jobUid) ? { jobUid, ...this.#usedBy(pod) } : undefined;
  }

  #charge({ jobUid, name, resources }: Charge, combine: typeof add): void {
    const update = this.#updates.get(jobUid);
    if (update === undefined) return;
    const sum = combine(update.used.get(name) ?? NO_RESOURCES, resources);
    this.#set(update.start, new Map(update.used).set(name, sum));
  }

  #set(start: RollbackQuota, used: ByPool): void {
    const quota = reducedBy(start, used);
    if (!equalJson(quota, this.#updates.get(start.jobUid)?.quota)) this.#cachedList = undefined;
    this.#updates.set(start.jobUid, { start, used, quota });
  }
}

type Charge = Pick<TaskView, 'jobUid'> & PoolAmounts;

const NO_QUOTAS: readonly RollbackQuota[] = [];

/** Drops the pools in which nothing is kept. Returns undefined if nothing is kept at all. */
function unlessEmpty({ inPools: parts = [], ...quota }: RollbackQuota): RollbackQuota | undefined {
  const inPools = parts.filter(({ resources }) => !isEmpty(resources));
  if (inPools.length > 0) return { ...quota, inPools };
  return isEmpty(quota.resources) ? undefined : quota;
}

const reducedBy = (quota: RollbackQuota, used: ByPool): RollbackQuota | undefined =>
  unlessEmpty({
    ...quota,
    resources: shortfall(quota.resources, sumOf([...used.values()])),
    inPools: quota.inPools?.map(({ name, resources }) => ({
      name,
      resources: shortfall(resources, used.get(name) ?? NO_RESOURCES),
    })),
  });

/** Keeps the amounts of the cluster, and of each pool, only if the job's role has a quota there. */
function whereRoleHasQuota(
  quota: RollbackQuota,
  specs: readonly RoleSpec[],
): RollbackQuota | undefined {
  const hasQuotaAmong = (roles: readonly RoleSpec[]): boolean =>
    pathAndAncestors(quota.role).some((path) => rolesWithQuota(roles).has(path));
  return unlessEmpty({
    ...quota,
    resources: hasQuotaAmong(specs) ? quota.resources : NO_RESOURCES,
    // `rolesIn` presents a pool as a cluster of its own, so the same test serves for it.
    inPools: quota.inPools?.filter(({ name }) => hasQuotaAmong(rolesIn(specs, name))),
  });
}

const rolesWithQuota = memoize(
  (specs: readonly RoleSpec[]) =>
    new Set<string>(specs.filter(hasClusterQuota).map(({ path }) => path)),
);

/** Returns what the job had when its update began, or undefined if no update is running. */
function quotaAtStartOf({ metadata, spec, status }: ServiceJobObject): RollbackQuota | undefined {
  const { held, state, finishedAt } = status?.update ?? {};
  const isOver = finishedAt !== undefined || state === 'FAILED' || state === 'ABORTED';
  if (held === undefined || isOver || metadata.deletionTimestamp !== undefined) return undefined;
  const { uid: jobUid = '', namespace = '', name } = metadata;
  const { tier = 'preemptible', priority = 0 } = spec;
  const rank = { role: rolePath(reportedRoleOf({ spec, status })), tier, priority };
  return {
    ...rank,
    jobUid,
    jobKey: jobKeyOf('ServiceJob', namespace, name),
    resources: parseResources(held),
    inPools: heldInPoolsOf(status?.update),
  };
}

export function heldInPoolsOf(
  update: NonNullable<ServiceJobObject['status']>['update'],
): readonly PoolAmounts[] {
  if (update?.held === undefined) return [];
  const parts = update.heldInPools ?? [{ name: DEFAULT_POOL.name, resources: update.held }];
  return parts.map(({ name, resources }) => ({ name, resources: parseResources(resources) }));
}

/**
 * Returns the job's `status.update` with `held` lowered by the tasks that reclaim evicts. Their
 * quota goes to another role, so it must not become rollback quota when they end. Returns undefined
 * if nothing changes.
 */
export function withoutQuotaOf(
  { nodes }: Pick<World, 'nodes'>,
  { status = {} }: JobObject,
  tasks: readonly Pick<TaskView, 'agent' | 'resources'>[],
) {
  const update = 'update' in status ? status.update : undefined;
  if (update?.held === undefined || tasks.length === 0) return undefined;
  const less = (held: typeof update.held, lost = tasks) =>
    formatResources(subtract(parseResources(held), resourcesOf(lost)));
  const byPool = Map.groupBy(tasks, ({ agent }): string => poolOfAgentOrDefault(nodes, agent));
  const heldInPools = update.heldInPools?.map((part) =>
    byPool.has(part.name)
      ? { ...part, resources: less(part.resources, byPool.get(part.name)) }
      : part,
  );
  return { update: { ...update, held: less(update.held), ...(heldInPools && { heldInPools }) } };
}
