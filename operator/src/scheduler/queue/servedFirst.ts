/**
 * Free capacity goes to the role with the lowest share. So a role that is above its share would wait
 * for as long as another role has a backlog, and no drain or rollout of its services could end. Two
 * kinds of waiting task are therefore *served first*, before the other preemptible tasks of all roles:
 *
 * - the replacement of an essential task that a drain or a higher tier has evicted;
 * - the extra Pod of a rollout, while no other extra Pod of its role is younger than `minRunSeconds`.
 *
 * The *extra Pod* is the one that a rollout starts beyond its replicas, before it stops an old Pod.
 * A *service* is the key that all Pods of a Deployment or the like share, of whatever template.
 *
 * This is an order, and no right to evict. After `minRunSeconds`, another role may reclaim an extra Pod.
 * If that Pod was not ready, its template counts as *stuck*, and is no longer served first. So a broken
 * template costs the other roles one Pod, once.
 */

import { isEssential } from '../../../../common/model/grade.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import { fits } from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { DEFAULT_SHARING } from '../../../../common/model/sharing.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import { sharingAt } from '../../allocator/sharingAt.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import type { JobShares } from '../../placement/jobOrder.ts';
import { serviceOf, serviceOfGuest, stakeOf } from '../../tasks/essential.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { WorkloadSources } from '../records/preemptionRecords.ts';
import type { Workload } from '../workload.ts';
import { liveTasksOf } from './gatherJobShares.ts';
import type { StuckTemplates } from './stuckTemplates.ts';

export interface ServedFirstSources
  extends WorkloadSources,
    Pick<JobShares, 'isDrained' | 'lackedBy'> {
  readonly roles: readonly RoleSpec[];
  readonly rollingOut: ReadonlySet<string>;
  readonly launching: () => readonly TaskGroup[];
  readonly stuck: StuckTemplates;
  readonly nowMs: number;
}

/** Says which waiting tasks are served first. Use an instance for one round, pass or report. */
export class ServedFirst {
  readonly #sources: ServedFirstSources;
  /** The services of the tasks that have been placed since this instance was made. */
  readonly #placedServices: (string | undefined)[] = [];
  readonly #isFirstByGroup = new Map<TaskGroup, boolean>();

  constructor(sources: ServedFirstSources) {
    this.#sources = sources;
  }

  notePlaced(group: TaskGroup): void {
    if (serviceOf(group) === undefined) return;
    this.#placedServices.push(serviceOf(group));
    this.#isFirstByGroup.clear();
  }

  has(group: TaskGroup): boolean {
    if (!isCandidate(group)) return false;
    const isFirst = () =>
      this.#replacesEssential(group) ||
      (this.#isEligibleExtraPod(group) && !this.#rolloutAhead(group));
    return entryOf(this.#isFirstByGroup, group, isFirst);
  }

  /** Tells an evicted task or an extra Pod what it waits for, and how it can start sooner. */
  describe(group: TaskGroup, isGuaranteed: () => boolean): string | undefined {
    const guarantee = `give role ${group.role} a guarantee for its running Pods plus this one`;
    const advice = (...others: readonly string[]): string => {
      const remedies = isGuaranteed() ? others : [guarantee, ...others];
      return remedies.length === 0 ? '' : `; to start sooner, ${remedies.join(', or ')}`;
    };
    if (this.has(group)) return `it gets the next capacity that comes free${advice()}`;
    if (!isCandidate(group) || !this.isSurge(group)) return undefined;
    if (this.#isStuck(group))
      return `a new Pod was reclaimed before it became ready, so this one waits for its role's turn${advice('correct the template')}`;
    if (!this.#fitsOldPod(group))
      return `the new Pod is larger than an old one, so it waits for its role's turn${advice('let an old Pod stop first (maxUnavailable of a Deployment)')}`;
    const ahead = this.#isEligibleExtraPod(group) && this.#rolloutAhead(group);
    if (!ahead) return undefined;
    return `it gets capacity that comes free after the rollout of ${ahead.titleOf?.(0) ?? ahead.key} has had its extra Pod${advice()}`;
  }

  /**
   * Whether the group's next task replaces one that was preempted or drained, and is essential: its
   * service lacks essential tasks, or its own Pod is essential.
   */
  #replacesEssential(group: TaskGroup): boolean {
    const { world, workloads, isDrained, lackedBy } = this.#sources;
    const { pending = [] } = workloads.get(group.jobKey) ?? {};
    // `pending` and `lackedBy` still count the tasks that were placed in this round.
    const placed = this.#countPlaced(serviceOf(group));
    // After a drain, skip the replacements that have been placed already.
    const replacement = this.isPreempted(group)
      ? pending[0]
      : pending.filter(({ task }) => isDrained?.(task)).at(placed);
    if (replacement === undefined) return false;
    const lacksEssentials = (lackedBy?.(group) ?? 0) > placed;
    if (lacksEssentials) return true;
    const { namespace } = parseJobKey(group.jobKey);
    const pod = world.pods.get({ namespace, name: replacement.task.podName });
    return pod !== undefined && isEssential(stakeOf(taskViewOf(pod)).grade);
  }

  /** Whether a higher tier has evicted more of the service's tasks than have started since. */
  isPreempted(group: TaskGroup): boolean {
    const { world, workloads } = this.#sources;
    const service = serviceOf(group);
    if (service === undefined) return false;
    const startedSince = (at: string): number =>
      liveTasksOf(world, service).filter((task) => task.createdAtMs >= parseTime(at)).length +
      this.#countStarting(service);
    const { preempted = [] } = workloads.get(group.jobKey)?.records ?? {};
    const oldestFirst = preempted.filter(({ rule }) => rule === 'TierAboveVictims');
    return oldestFirst.some(({ at }, index) => {
      const evictedSince = oldestFirst.length - index;
      return startedSince(at) < evictedSince;
    });
  }

  /** Whether an extra Pod may go first. A larger one may not, or a rollout would be a way to grow. */
  #isEligibleExtraPod(group: TaskGroup): boolean {
    if (!this.isSurge(group) || this.#isStuck(group)) return false;
    return this.#fitsOldPod(group) && this.#minRunMsIn(group.role) > 0;
  }

  #isStuck({ jobKey }: TaskGroup): boolean {
    const workload = this.#sources.workloads.get(jobKey);
    const next = workload?.pending.find(({ task }) => !task.group.isOutdated);
    return workload !== undefined && next !== undefined && this.#sources.stuck.has(workload, next);
  }

  #fitsOldPod(group: TaskGroup): boolean {
    const live = liveTasksOf(this.#sources.world, serviceOf(group) as string);
    return live.some(({ resources }) => fits(group.resources, resources));
  }

  /** Whether the group's next task would be the extra Pod of a rollout. */
  isSurge(group: TaskGroup): boolean {
    const { world, workloads, rollingOut } = this.#sources;
    if (!rollingOut.has(group.jobKey) || group.isOutdated) return false;
    const live = liveTasksOf(world, serviceOf(group) as string);
    const sizeWithExtraPod = workloads.get(group.jobKey)?.rolloutSize?.();
    return live.length + this.#countStarting(serviceOf(group)) + 1 === sizeWithExtraPod;
  }

  /** Returns another rollout of the role whose extra Pod is young, is starting, or accumulates room. */
  #rolloutAhead(group: TaskGroup): Workload | undefined {
    const { world, workloads, rollingOut, nowMs } = this.#sources;
    const youngFromMs = nowMs - this.#minRunMsIn(group.role);
    const isAhead = ({ key, uid, records, rolloutSize }: Workload): boolean => {
      const [pod] = world.pods.byIndex('podSet', key);
      const service = (pod && serviceOfGuest(pod)) ?? uid;
      if (service === serviceOf(group)) return false;
      const live = liveTasksOf(world, service);
      const starting = this.#countStarting(service);
      const hasExtraPod = live.length + starting === rolloutSize?.();
      const isAccumulating = records.gathering !== undefined;
      if (!hasExtraPod) return isAccumulating;
      return starting > 0 || live.some(({ createdAtMs }) => createdAtMs > youngFromMs);
    };
    for (const key of rollingOut) {
      const other = workloads.get(key);
      if (other?.role === group.role && other.tier === group.tier && isAhead(other)) return other;
    }
    return undefined;
  }

  /** Returns how long a new Pod of the role is safe from every fair share. */
  #minRunMsIn(role: string): number {
    // The parent `undefined` is the top of the role tree.
    const times = [...pathAndAncestors(role).slice(1), undefined]
      .map((parent) => sharingAt(this.#sources.roles, parent))
      .flatMap(({ reclaim, minRunMs }) => (reclaim === 'FairShare' ? minRunMs : []));
    return times.length === 0 ? DEFAULT_SHARING.minRunMs : Math.min(...times);
  }

  #countPlaced(service: string | undefined): number {
    return this.#placedServices.filter((each) => each === service).length;
  }

  #countStarting(service: string | undefined): number {
    const launching = this.#sources.launching().filter((group) => serviceOf(group) === service);
    return launching.length + this.#countPlaced(service);
  }
}

/** Production goes first anyway, and a gang starts only in room that a pass holds for it. */
const isCandidate = (group: TaskGroup): boolean =>
  group.tier === 'preemptible' && group.gang === undefined && serviceOf(group) !== undefined;
