import type { Tier } from '../../../../common/model/job.ts';
import { entryOf, memoizePair } from '../../../../common/model/memo.ts';
import { add, NO_RESOURCES, resourcesOf } from '../../../../common/model/resources.ts';
import { decideAccess } from '../../../../common/schema/roleAccess.ts';
import type { Charge } from '../../allocator/types.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import { findOverrun, type LimitUse, totalChargeOf } from '../../capacity/limits.ts';
import { gatherTenancy } from '../../capacity/namespaceRoles.ts';
import { allowsTier } from '../../capacity/rolePermissions.ts';
import { gatherRoleTable } from '../../capacity/roleTable.ts';
import { taskTableOf } from '../../capacity/taskTable.ts';
import type { World } from '../../runtime/world.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { WorkloadSources } from '../records/preemptionRecords.ts';
import type { Workloads } from '../workload.ts';

/** A job has changed its tier to `tier`. `sample` is one of its tasks that started in another tier. */
interface Change {
  readonly sample: TaskView;
  readonly tier: Tier;
  isGranted: boolean;
}

/**
 * Decides whether running tasks get the changed tier of their job, so that an edit cannot protect
 * more tasks than a role's limits allow. They get it while they could all start in that tier: their
 * role allows it and, for `production`, they fit in its limits beside the tasks that have it. The
 * change that was seen first goes first.
 *
 * Example: a role may use 10 CPUs in `production`, and uses 6. A job with 8 CPUs of preemptible tasks
 * changes to `production`. Its running tasks stay preemptible.
 */
class TierChanges {
  readonly #world: World;
  readonly #workloads: Workloads;
  readonly #changes = new Map<string, Change>();
  /** The tasks that were granted `production`. The running sums still count them in their former tier. */
  #raised: Charge[] = [];
  /** Increases when an answer of `grants` no longer holds. */
  version = 0;

  constructor(world: World, workloads: Workloads) {
    this.#world = world;
    this.#workloads = workloads;
  }

  grants(task: TaskView, tier: Tier): boolean {
    const key = `${task.jobUid} ${task.role} ${tier}`;
    return entryOf(this.#changes, key, () => ({
      sample: task,
      tier,
      isGranted: this.#tryToGrant(task, tier, this.#tasksLike(task)),
    })).isGranted;
  }

  /** Decides all changes again, and forgets those that are complete or taken back. */
  refresh(): void {
    this.#raised = [];
    for (const [key, change] of this.#changes) {
      const { sample, tier, isGranted } = change;
      const isWanted = this.#workloads.get(sample.jobKey ?? '')?.tier === tier;
      const tasks = isWanted ? this.#tasksLike(sample) : [];
      if (tasks.length === 0) this.#changes.delete(key);
      change.isGranted = tasks.length > 0 && this.#tryToGrant(sample, tier, tasks);
      if (change.isGranted !== isGranted) this.version += 1;
    }
  }

  #tasksLike({ jobUid = '', role, tier }: TaskView): readonly TaskView[] {
    return this.#world.pods
      .byIndex('jobUid', jobUid)
      .flatMap((pod) => liveTaskOf(pod) ?? [])
      .filter((task) => task.role === role && task.tier === tier);
  }

  #tryToGrant({ role, pod }: TaskView, tier: Tier, tasks: readonly TaskView[]): boolean {
    const { roleOf, specs } = gatherRoleTable(this.#world);
    if (!allowsTier(roleOf.get(role), tier)) return false;
    if (tier !== 'production') return true;
    // A namespace that may use the role only by an allowance cannot raise its tier.
    const { namespace = '' } = pod.metadata;
    if (decideAccess(gatherTenancy(this.#world), namespace, role) === 'closed') return false;
    const resources = resourcesOf(tasks);
    // Only the limits of tiers must be checked, because the role's total use stays the same.
    // Resources that are marked as `reserved` count only in those limits.
    const charge = { role, tier, resources, reserved: resources };
    const { tiers } = taskTableOf(this.#world.pods).sums;
    const use: LimitUse = {
      roles: specs,
      used: (limit) =>
        add(tiers.get(limit.role)?.[tier] ?? NO_RESOURCES, totalChargeOf(this.#raised, limit)),
      isOverCommitted: () => false,
    };
    if (findOverrun(use, charge) !== undefined) return false;
    this.#raised.push(charge);
    return true;
  }
}

const byWorld = memoizePair(
  (world: World, workloads: Workloads) => new TierChanges(world, workloads),
);

/** Returns the one instance of a leader. */
export const tierChangesOf = ({ world, workloads }: WorkloadSources): TierChanges =>
  byWorld(world, workloads);
