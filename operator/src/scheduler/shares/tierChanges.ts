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

/** The running tasks that one job has in one role, and that started in another tier than it has now. */
interface Change {
  readonly sample: TaskView;
  readonly tier: Tier;
  isGranted: boolean;
}

/**
 * Decides whether running tasks get the changed tier of their job. They get it while they could all
 * start in that tier: their role allows it and, for `production`, they fit in its limits beside the
 * tasks that have it. The change that was seen first goes first.
 */
class TierChanges {
  readonly #world: World;
  readonly #workloads: Workloads;
  readonly #changes = new Map<string, Change>();
  /** The tasks that have got `production`. The sums count them in their former tier. */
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
      isGranted: this.#grant(task, tier, this.#tasksLike(task)),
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
      change.isGranted = tasks.length > 0 && this.#grant(sample, tier, tasks);
      if (change.isGranted !== isGranted) this.version += 1;
    }
  }

  #tasksLike({ jobUid = '', role, tier }: TaskView): readonly TaskView[] {
    return this.#world.pods
      .byIndex('jobUid', jobUid)
      .flatMap((pod) => liveTaskOf(pod) ?? [])
      .filter((task) => task.role === role && task.tier === tier);
  }

  #grant({ role, pod }: TaskView, tier: Tier, tasks: readonly TaskView[]): boolean {
    const { roleOf, specs } = gatherRoleTable(this.#world);
    if (!allowsTier(roleOf.get(role), tier)) return false;
    if (tier !== 'production') return true;
    // An allowance covers no higher tier.
    const { namespace = '' } = pod.metadata;
    if (decideAccess(gatherTenancy(this.#world), namespace, role) === 'closed') return false;
    const resources = resourcesOf(tasks);
    // Reserved resources count only in the limits of tiers, and no other use changes.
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
