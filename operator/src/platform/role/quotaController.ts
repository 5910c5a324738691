import type { Resources } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { QUOTAS, type QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import { liveCapacity } from '../../capacity/agents.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import { taskTableOf } from '../../capacity/taskTable.ts';
import { reservedShares } from '../../reservations/reservedShares.ts';
import type { Controller } from '../../runtime/controller.ts';
import { rememberFor } from '../../runtime/rememberFor.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import { agentsInMaintenance } from '../maintenance/windows.ts';
import { decideGuaranteeOccupied, withShareWarning } from './decideShareWarnings.ts';
import { isDecided, judgeQuota, type QuotaVerdict } from './judgeQuotas.ts';
import { quotaStatus } from './quotaStatus.ts';
import {
  editsFirst,
  FIGURES_MS,
  nextRefresh,
  REFRESH_MS,
  type RefreshOptions,
} from './refreshes.ts';

interface QuotaControllerOptions extends RefreshOptions {
  /**
   * Returns the resources that each role and its sub-roles consume through tasks and reservations,
   * as quotas count them. Held room counts unless `withoutHolds` is true.
   */
  readonly consumed: (withoutHolds?: boolean) => ReadonlyMap<string, Resources>;
}

interface Totals extends Pick<QuotaControllerOptions, 'consumed'> {
  /** Total capacity of the live agents, used to detect guarantees that cannot be met. */
  readonly capacity: () => Resources;
}

interface Context extends RefreshOptions {
  /** The totals by which an edit is judged. */
  readonly current: Totals;
  /** The totals for display. Their capacity is older in a large cluster. */
  readonly shown: Totals;
}

const SHOWN_MS_PER_NODE = 1;

/**
 * Judges Quotas and updates their status. An edit takes effect only once it is judged, so Quotas do
 * not share the workers of Roles, which all wait while the tasks of a large cluster are added up.
 */
export function createQuotaController(options: QuotaControllerOptions): Controller {
  const { world, clock, consumed } = options;
  const capacity = rememberFor(clock, FIGURES_MS, () =>
    liveCapacity(world, agentsInMaintenance(world, clock.nowMs())),
  );
  const shownMs = () => world.nodes.size * SHOWN_MS_PER_NODE;
  const context: Context = {
    ...options,
    current: { consumed, capacity },
    shown: {
      consumed: rememberFor(clock, FIGURES_MS, consumed),
      capacity: rememberFor(clock, shownMs, capacity),
    },
  };
  return {
    name: 'quota',
    ...editsFirst(world.quotas),
    async reconcile(name) {
      const quota = world.quotas.get({ name });
      // The cache replaces an invalid Quota with a substitute. The substitute is enforced but gets
      // no status.
      if (quota === undefined || world.quotas.isUnreadable({ name }))
        return { kind: 'awaitChange' };
      const isRefused = (await writeQuota(context, quota)) === 'refused';
      return isRefused ? { kind: 'requeueAfter', delayMs: REFRESH_MS } : nextRefresh(world);
    },
  };
}

async function writeQuota(
  options: Context,
  quota: QuotaObject,
): Promise<QuotaVerdict['kind'] | undefined> {
  const { world } = options;
  const totals = isDecided(quota) ? options.shown : options.current;
  const figures = {
    table: roleTableOf(world.roles.list(), world.quotas.list()),
    // A new Quota applies until it is judged. A hold counts beside its victims on other agents, so
    // it could get the Quota refused, and so lift the limit that the preemption is keeping.
    consumed: totals.consumed(!isDecided(quota) && quota.status?.inEffect === undefined),
    capacity: totals.capacity(),
    reservedShares: (limits: Resources) => reservedShares(world, quota.spec.role, limits),
    tierUse: taskTableOf(world.pods).sums.tiers,
  };
  const verdict = judgeQuota(figures, quota);
  const [book, nowIso] = [options.shares(), isoTime(options.clock.nowMs())];
  const plain = quotaStatus(quota, figures, verdict, nowIso);
  const warning = book && verdict && decideGuaranteeOccupied(book, quota.spec.role);
  const status = book ? withShareWarning(plain, warning, nowIso) : plain;
  await writeStatus<QuotaObject>(options.kube, QUOTAS, quota, status);
  return verdict?.kind;
}
