import { attached } from '../../../common/model/attached.ts';
import { equalJson } from '../../../common/model/hash.ts';
import { type RolePath, rolePath } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import { memoize } from '../../../common/model/memo.ts';
import {
  add,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  shortfall,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import type { RoleConsumption, RoleSpec } from '../allocator/types.ts';
import type { World } from '../runtime/world.ts';
import { jobOfPod } from '../tasks/jobOfPod.ts';
import { type TaskView, taskViewOf } from '../tasks/taskView.ts';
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
  /** The amounts that are kept in each pool. */
  readonly inPools?: readonly PoolAmounts[] | undefined;
}

interface PoolAmounts {
  readonly name: string;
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
  let book = books.get(world.serviceJobs);
  if (book === undefined) books.set(world.serviceJobs, (book = new RollbackBook(world)));
  return book.list();
}

const books = new WeakMap<World['serviceJobs'], RollbackBook>();

interface RunningUpdate {
  /** Its `resources` are those that the job had at the start of the update. */
  readonly start: RollbackQuota;
  /** The running sum of the job's tasks that have not ended. */
  readonly used: Resources;
  readonly quota: RollbackQuota | undefined;
}

/** Keeps the rollback quota of each update current as jobs and Pods change. */
class RollbackBook {
  readonly #world: RollbackQuotaSources;
  /** The keys are the uids of the jobs. */
  readonly #updates = new Map<string | undefined, RunningUpdate>();
  #listed: { readonly roles: unknown; readonly quotas: readonly RollbackQuota[] } | undefined;

  constructor(world: RollbackQuotaSources) {
    this.#world = world;
    world.pods.track((before, after) => {
      if (this.#updates.size === 0) return;
      const [former, present] = [this.#chargeOf(before), this.#chargeOf(after)];
      if (equalJson(former, present)) return;
      if (former !== undefined) this.#charge(former, subtract);
      if (present !== undefined) this.#charge(present, add);
    });
    world.serviceJobs.track((before, after) => {
      const start = after && startOf(after);
      if (start !== undefined) this.#begin(start);
      else if (this.#updates.delete(before?.metadata.uid)) this.#listed = undefined;
    });
  }

  list(): readonly RollbackQuota[] {
    if (this.#updates.size === 0) return NO_QUOTAS;
    const { specs } = roleTableOf(this.#world.roles.list(), this.#world.quotas.list());
    if (this.#listed?.roles === specs) return this.#listed.quotas;
    const bound = rolesWithQuota(specs);
    const quotas: RollbackQuota[] = [];
    for (const { quota } of this.#updates.values())
      if (quota && pathAndAncestors(quota.role).some((path) => bound.has(path))) quotas.push(quota);
    this.#listed = { roles: specs, quotas: quotas.length === 0 ? NO_QUOTAS : quotas };
    return this.#listed.quotas;
  }

  #begin(start: RollbackQuota): void {
    if (equalJson(this.#updates.get(start.jobUid)?.start, start)) return;
    this.#set(start, sumOf(this.#world.pods.byIndex('jobUid', start.jobUid).map(usedBy)));
  }

  #chargeOf(pod: Pod | undefined): Charge | undefined {
    const jobUid = pod && jobOfPod(pod)?.uid;
    return pod && this.#updates.has(jobUid) ? { jobUid, resources: usedBy(pod) } : undefined;
  }

  #charge({ jobUid, resources }: Charge, combine: typeof add): void {
    const update = this.#updates.get(jobUid);
    if (update !== undefined) this.#set(update.start, combine(update.used, resources));
  }

  #set(start: RollbackQuota, used: Resources): void {
    const resources = shortfall(start.resources, used);
    const quota = isEmpty(resources) ? undefined : { ...start, resources };
    if (!equalJson(quota, this.#updates.get(start.jobUid)?.quota)) this.#listed = undefined;
    this.#updates.set(start.jobUid, { start, used, quota });
  }
}

type Charge = Pick<TaskView, 'jobUid' | 'resources'>;

const NO_QUOTAS: readonly RollbackQuota[] = [];

function usedBy(pod: Pod): Resources {
  const { terminal, resources } = taskViewOf(pod);
  return terminal ? NO_RESOURCES : resources;
}

/** The last result of `withoutCharged`. All jobs that read one snapshot share it. */
const uncharged = attached<GatheredSnapshot, Record<'kept' | 'rest', readonly RollbackQuota[]>>();

/**
 * Reduces each rollback quota by the holds and launches of its job, which the snapshot already
 * charges to the role.
 */
export function withoutCharged(
  kept: readonly RollbackQuota[],
  gathered: GatheredSnapshot,
): readonly RollbackQuota[] {
  const { promised } = gathered;
  if (kept.length === 0 || promised === undefined) return kept;
  const last = uncharged.get(gathered);
  if (last?.kept === kept) return last.rest;
  const byJob = Map.groupBy(promised(), ({ jobKey }) => jobKey);
  const rest = kept.flatMap((room) => {
    const charged = byJob.get(`ServiceJob/${room.job}`)?.map((promise) => promise.resources) ?? [];
    const resources = shortfall(room.resources, sumOf(charged));
    return isEmpty(resources) ? [] : { ...room, resources };
  });
  uncharged.set(gathered, { kept, rest });
  return rest;
}

const rolesWithQuota = memoize(
  (specs: readonly RoleSpec[]) => new Set<string>(specs.filter(hasQuota).map(({ path }) => path)),
);

const hasQuota = ({ limits, guarantees }: RoleSpec): boolean =>
  Object.keys(limits).length > 0 || !isEmpty(guarantees);

/** Returns what the job had when its update began, or undefined if no update is running. */
function startOf({ metadata, spec, status }: ServiceJobObject): RollbackQuota | undefined {
  const { held, state, finishedAt } = status?.update ?? {};
  const isOver = finishedAt !== undefined || state === 'FAILED' || state === 'ABORTED';
  if (held === undefined || isOver || metadata.deletionTimestamp !== undefined) return undefined;
  const { uid: jobUid = '', namespace = '', name } = metadata;
  const { tier = 'preemptible', priority = 0 } = spec;
  const rank = { role: rolePath(spec.role), tier, priority };
  return { ...rank, jobUid, job: `${namespace}/${name}`, resources: parseResources(held) };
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
