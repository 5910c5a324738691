import { filterByRows } from '../../../../common/model/changedRows.ts';
import { rolePath } from '../../../../common/model/ids.ts';
import type { Resources } from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { givenRoles, namedRoleOf } from '../../../../common/schema/givenRoles.ts';
import { QUOTAS, type QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import { gatherRoles, isNamedRoleChange } from '../../capacity/namespaceRoles.ts';
import type { QuotaLedger } from '../../capacity/quotaLedger.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import { taskTableOf } from '../../capacity/taskTable.ts';
import { reservedShares, type ShareSources } from '../../reservations/reservedShares.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import { type Controller, isSpecChange, watch } from '../../runtime/controller.ts';
import { objectName } from '../../runtime/objectIndex.ts';
import { agentsInMaintenance } from '../maintenance/windows.ts';
import { decideGuaranteeOccupied, withShareWarning } from './decideShareWarnings.ts';
import {
  isDecided,
  isHopeless,
  isUnjudged,
  type JudgeInput,
  judgeAlone,
  judgeQuotas,
  type QuotaVerdict,
} from './judgeQuotas.ts';
import { quotaStatus } from './quotaStatus.ts';
import {
  editsFirst,
  endRefreshes,
  nextRefresh,
  REFRESH_MS,
  type RefreshOptions,
  writeRefreshed,
} from './refreshes.ts';
import { clusterUse, type QuotaTotals } from './scopeUse.ts';

interface QuotaControllerOptions extends RefreshOptions, Pick<ShareSources, 'suspensions'> {
  /** Returns the current totals. Held room counts as consumed unless `withoutHolds` is true. */
  readonly totals: (withoutHolds: boolean) => QuotaTotals;
  readonly ledger: () => QuotaLedger;
}

/** Whether amounts that were in effect have changed or gone, so that a refused Quota may fit now. */
const changesAmounts = (event: CacheEvent<QuotaObject>): boolean =>
  event.kind === 'modified'
    ? event.previous.status?.inEffect !== undefined &&
      event.previous.status.inEffect.generation !== event.object.status?.inEffect?.generation
    : event.kind !== 'added';

const undecidedAmong = filterByRows<QuotaObject>(objectName, (quota) => !isDecided(quota));

/** False for a Quota that is shadowed or being deleted. */
const isApplied = ({ table }: JudgeInput, quota: QuotaObject): boolean =>
  table.quotaOf.get(rolePath(quota.spec.role)) === quota;

/** Judges Quotas and updates their status. An edit takes effect only once it is judged. */
export function createQuotaController(options: QuotaControllerOptions): Controller {
  const { world } = options;
  const edits = editsFirst(world.quotas);
  const accepted = new WeakSet<QuotaObject>();
  const withPools = () =>
    world.quotas.list().flatMap(({ metadata, spec }) => (spec.pools ? metadata.name : []));
  const undecided = () => undecidedAmong(world.quotas.list()).map(objectName);
  const over = (role: string) =>
    pathAndAncestors(role)
      .flatMap((path) => world.quotas.byIndex('role', path))
      .map(({ metadata }) => metadata.name);
  return {
    name: 'quota',
    ...edits,
    watches: [
      ...edits.watches,
      watch(world.quotas, (event) => (changesAmounts(event) ? undecided() : [])),
      // A Role must be recorded before it can be deleted, so these do not wait for the next refresh.
      watch(world.roles, (event) => (isSpecChange(event) ? over(event.object.spec.path) : [])),
      watch(world.namespaces, (event) =>
        event.kind === 'added' || isNamedRoleChange(event)
          ? givenRoles(
              gatherRoles(world),
              event.object.metadata.name,
              namedRoleOf(event.object),
            ).flatMap(over)
          : [],
      ),
      watch(world.pools, (event) => (isSpecChange(event) ? withPools() : [])),
    ],
    async reconcile(name) {
      const quota = world.quotas.get({ name });
      // The cache replaces an invalid Quota with a substitute. The substitute is enforced but gets
      // no status.
      if (quota === undefined || world.quotas.isUnreadable({ name }))
        return endRefreshes(options, QUOTAS, name);
      const isRefused = (await writeQuota(options, quota, accepted)) === 'refused';
      return isRefused ? { kind: 'requeueAfter', delayMs: REFRESH_MS } : nextRefresh(world);
    },
  };
}

async function writeQuota(
  options: QuotaControllerOptions,
  quota: QuotaObject,
  accepted: WeakSet<QuotaObject>,
): Promise<QuotaVerdict['kind'] | undefined> {
  const { world } = options;
  const figures = {
    table: roleTableOf(world.roles.list(), world.quotas.list()),
    ...clusterUse(options.totals(false)),
    accepted,
    ledger: options.ledger(),
    namespaces: world.namespaces.list(),
    poolObjects: world.pools.list(),
    reservedShares: (limits: Resources, pool?: string) =>
      reservedShares(
        {
          ...options,
          reservations: world.reservations.list(),
          inMaintenance: () => agentsInMaintenance(world, options.clock.nowMs()),
        },
        quota.spec.role,
        limits,
        pool,
      ),
    tierUse: taskTableOf(world.pods).sums.tiers,
  };
  const verdict = isApplied(figures, quota)
    ? (judgeAlone(figures, quota) ?? judgeWithOthers(options, figures, quota))
    : undefined;
  const [book, nowIso] = [options.shares(), isoTime(options.clock.nowMs())];
  const plain = quotaStatus(quota, figures, verdict, nowIso);
  const warning = book && verdict && decideGuaranteeOccupied(book, quota.spec.role);
  const status = book ? withShareWarning(plain, warning, nowIso) : plain;
  await writeRefreshed(options, QUOTAS, quota, status);
  return verdict?.kind;
}

/** Notes every Quota that is accepted on the way, so that new ones that came together are judged once. */
function judgeWithOthers(
  options: QuotaControllerOptions,
  input: JudgeInput & { readonly accepted: WeakSet<QuotaObject> },
  quota: QuotaObject,
): QuotaVerdict | undefined {
  // A new Quota applies until it is judged. A hold counts beside its victims on other agents, so
  // it could get the Quota refused, although the preemption keeps the role within the limit.
  const use = isUnjudged(quota) && clusterUse(options.totals(true));
  const rivals = undecidedAmong(options.world.quotas.list()).filter(
    (each) => each === quota || (isApplied(input, each) && !isHopeless(input, each)),
  );
  const quotaOf = new Map(rivals.map((each) => [rolePath(each.spec.role), each]));
  const verdicts = judgeQuotas({ ...input, ...use, table: { ...input.table, quotaOf } });
  for (const each of rivals)
    if (verdicts.get(each.metadata.name)?.kind === 'inEffect') input.accepted.add(each);
  return verdicts.get(quota.metadata.name);
}
