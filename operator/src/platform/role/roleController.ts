import { equalJson } from '../../../../common/model/hash.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { type Resources } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi, KubeObject } from '../../../../common/ports/kubeApi.ts';
import {
  QUOTAS,
  type QuotaObject,
  ROLES,
  type RoleObject,
} from '../../../../common/schema/mezzoKinds.ts';
import type { TierUse } from '../../allocator/tierCheck.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { liveCapacity } from '../../capacity/agents.ts';
import { liveTierUse } from '../../capacity/liveTierUse.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import type { RoleView } from '../../capacity/roleView.ts';
import type { CacheReader } from '../../runtime/cache.ts';
import { type Controller, isSpecChange, type Watch, watch } from '../../runtime/controller.ts';
import { filterOnce } from '../../runtime/filterOnce.ts';
import { rememberFor } from '../../runtime/rememberFor.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import type { World } from '../../runtime/world.ts';
import type { ShareBook } from '../../sharing/shareBook.ts';
import { agentsInMaintenance } from '../maintenance/windows.ts';
import {
  decideGuaranteeOccupied,
  decideUnlimitedProduction,
  withShareWarning,
} from './decideShareWarnings.ts';
import { isDecided, judgeQuota, type QuotaVerdict } from './judgeQuotas.ts';
import { quotaStatus } from './quotaStatus.ts';
import { roleStatus } from './roleStatus.ts';

export interface RoleControllerOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly roleViews: () => readonly RoleView[] | Promise<readonly RoleView[]>;
  /** Returns undefined while the waiting tasks are unknown. Statuses then keep their warnings. */
  readonly shares: () => ShareBook | undefined;
  /**
   * Returns the resources that each role and its sub-roles consume through tasks and reservations,
   * as quotas count them.
   */
  readonly consumed: () => ReadonlyMap<string, Resources>;
}

/** The options, plus cached totals that all statuses share for `FIGURES_MS`. */
interface Context extends Omit<RoleControllerOptions, 'roleViews'> {
  /** Returns views in which the policy of the given role is current. */
  readonly roleViews: (path: string) => Promise<readonly RoleView[]>;
  /** Like `consumed`, but never cached. Used for decisions, not for display. */
  readonly consumedNow: RoleControllerOptions['consumed'];
  /** Total capacity of the live agents, used to detect guarantees that cannot be met. */
  readonly capacity: () => Resources;
  /** Like `capacity`, but older in a large cluster. Used only for display. */
  readonly shownCapacity: () => Resources;
  readonly tierUse: () => TierUse;
}

/**
 * Interval between status updates. Updates are periodic because shares and consumption change with
 * every task. Metrics are current at every scrape.
 */
const REFRESH_MS = 5_000;
/** Maximum average of status updates per second. With many roles, the intervals grow. */
const CHECKS_PER_SECOND = 20;
/** Maximum number of Pods that are added up per second. With many Pods, the intervals grow too. */
const PODS_PER_SECOND = 2_000;

/** Maximum age of the cached totals that all statuses share. */
const FIGURES_MS = 500;
const VIEWS_MS_PER_POD = 0.3;
const CAPACITY_MS_PER_NODE = 1;

/** Updates the status of Role and Quota objects. Keys: `Role/<name>` and `Quota/<name>`. */
export function createRoleController(options: RoleControllerOptions): Controller {
  const { world, kube, clock } = options;
  const recent = <T>(compute: () => T) => rememberFor(clock, FIGURES_MS, compute);
  const capacity = recent(() => liveCapacity(world, agentsInMaintenance(world, clock.nowMs())));
  const context: Context = {
    world,
    kube,
    clock,
    roleViews: recentViews(options),
    consumed: recent(options.consumed),
    shares: options.shares,
    consumedNow: options.consumed,
    capacity,
    shownCapacity: rememberFor(clock, () => world.nodes.size * CAPACITY_MS_PER_NODE, capacity),
    tierUse: lazy(() => liveTierUse(world.pods)),
  };
  return {
    name: 'role',
    watches: [watchSpecs('Role', world.roles), watchSpecs('Quota', world.quotas)],
    // An edited Quota takes effect only once it is judged, so it must not wait for all refreshes.
    groupOf: (key) => (isEdited(world, key) ? 'edited' : 'refreshed'),
    async reconcile(key) {
      const [kind = '', name = ''] = key.split('/');
      // The cache replaces an invalid Quota with a substitute. The substitute is enforced but gets
      // no status.
      if (kind === 'Quota' && world.quotas.isUnreadable({ name })) return { kind: 'awaitChange' };
      const role = kind === 'Role' ? world.roles.get({ name }) : undefined;
      const quota = kind === 'Quota' ? world.quotas.get({ name }) : undefined;
      if (role === undefined && quota === undefined) return { kind: 'awaitChange' };
      if (role !== undefined) await writeRole(context, role);
      const isRefused = quota !== undefined && (await writeQuota(context, quota)) === 'refused';
      return {
        kind: 'requeueAfter',
        delayMs: isRefused
          ? REFRESH_MS
          : refreshMs(world.roles.size + world.quotas.size, world.pods.size),
      };
    },
  };
}

function isEdited({ roles, quotas }: World, key: string): boolean {
  const [kind, name = ''] = key.split('/');
  const { metadata, status } = (kind === 'Role' ? roles : quotas).get({ name }) ?? {};
  return status?.observedGeneration !== metadata?.generation;
}

/** The views add up all tasks, so with many Pods they are reused longer, unless the role has changed. */
function recentViews({ world, clock, roleViews }: RoleControllerOptions): Context['roleViews'] {
  let known:
    | { specs: readonly RoleSpec[]; views: ReturnType<typeof roleViews>; atMs?: number }
    | undefined;
  return async (path) => {
    const { specs } = roleTableOf(world.roles.list(), world.quotas.list());
    const policyIn = (all?: readonly RoleSpec[]) => all?.find((spec) => spec.path === path);
    const isCurrent = known?.specs === specs || equalJson(policyIn(known?.specs), policyIn(specs));
    const maxAgeMs = Math.max(FIGURES_MS, isCurrent ? world.pods.size * VIEWS_MS_PER_POD : 0);
    if (
      known === undefined ||
      (known.atMs !== undefined && clock.monotonicMs() - known.atMs >= maxAgeMs)
    )
      known = { specs, views: roleViews() };
    const used = known;
    try {
      return await used.views;
    } finally {
      used.atMs ??= clock.monotonicMs();
    }
  };
}

const watchSpecs = (kind: string, cache: CacheReader<KubeObject>): Watch =>
  watch(cache, (event) => (isSpecChange(event) ? [`${kind}/${event.object.metadata.name}`] : []));

/** Returns the interval at which the status of each Role and Quota is refreshed. */
export function refreshMs(statuses: number, pods: number): number {
  const seconds = Math.max(statuses / CHECKS_PER_SECOND, pods / PODS_PER_SECOND);
  return Math.max(REFRESH_MS, seconds * 1000);
}

async function writeRole(options: Context, role: RoleObject): Promise<void> {
  const views = await options.roleViews(role.spec.path);
  const { shadowed } = roleTableOf(options.world.roles.list(), options.world.quotas.list());
  const figures = {
    views,
    winner: shadowed.get(`Role/${role.metadata.name}`),
  };
  const [book, nowIso] = [options.shares(), isoTime(options.clock.nowMs())];
  const plain = roleStatus(role, figures, nowIso);
  const warning =
    book && figures.winner === undefined
      ? decideUnlimitedProduction(book, role.spec.path)
      : undefined;
  const status = book ? withShareWarning(plain, warning, nowIso) : plain;
  await writeStatus<RoleObject>(options.kube, ROLES, role, status);
}

const withTierLimits = filterOnce(({ spec }: QuotaObject) => spec.tierLimits !== undefined);

async function writeQuota(
  options: Context,
  quota: QuotaObject,
): Promise<QuotaVerdict['kind'] | undefined> {
  const { world } = options;
  const figures = {
    table: roleTableOf(options.world.roles.list(), options.world.quotas.list()),
    consumed: isDecided(quota) ? options.consumed() : options.consumedNow(),
    capacity: isDecided(quota) ? options.shownCapacity() : options.capacity(),
    ...(withTierLimits(world.quotas.list()).length > 0 ? { tierUse: options.tierUse() } : {}),
  };
  const verdict = judgeQuota(figures, quota);
  const [book, nowIso] = [options.shares(), isoTime(options.clock.nowMs())];
  const plain = quotaStatus(quota, figures, verdict, nowIso);
  const warning = book && verdict && decideGuaranteeOccupied(book, quota.spec.role);
  const status = book ? withShareWarning(plain, warning, nowIso) : plain;
  await writeStatus<QuotaObject>(options.kube, QUOTAS, quota, status);
  return verdict?.kind;
}
