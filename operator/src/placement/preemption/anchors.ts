import type { TaskGroup } from '../../../../common/model/job.ts';
import { selects } from '../../../../common/model/labelSelector.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { groupPlacement } from '../groupPlacement.ts';
import type { PlacementRules } from '../podRules/placementRules.ts';
import { termMatchesPod } from '../podRules/podCounter.ts';
import type { SeenCluster, SeenPod } from '../podRules/seen.ts';
import { seenPodOf } from '../seenPod.ts';

/** Whether the agents that a task may use depend on where other Pods run. */
export const followsPods = ({ placement }: TaskGroup): boolean =>
  placement !== undefined && placement.podAffinity.length + placement.spread.length > 0;

/** A task that does not exist yet, and the agent on which it is planned. */
interface PlannedTask {
  readonly group: TaskGroup;
  readonly agent: { readonly id: string };
}

/**
 * Finds anchors. An *anchor* is a running task that a planned task needs for its Pod affinity or
 * topology spread. An anchor is never a victim: without the anchor the planned task could not
 * start, and the victims of the planned task would have been evicted for nothing.
 */
export class Anchors {
  readonly #cluster: SeenCluster;
  readonly #rulesOf: (group: TaskGroup) => PlacementRules | undefined;
  /** The planned tasks that have affinity or spread rules, by job key. */
  readonly #byJob = new Map<string, Set<PlannedTask>>();
  readonly #withAffinity = new Set<PlannedTask>();

  /**
   * `rulesOf` returns a group's placement rules. These rules must see the cluster as the forecast
   * does: with the planned tasks, and without the victims.
   */
  constructor(cluster: SeenCluster, rulesOf: (group: TaskGroup) => PlacementRules | undefined) {
    this.#cluster = cluster;
    this.#rulesOf = rulesOf;
  }

  /** Adds a planned task (1), or removes it (-1). */
  change(planned: PlannedTask, by: 1 | -1): void {
    const { jobKey, placement } = planned.group;
    if (!followsPods(planned.group)) return;
    const method = by === 1 ? 'add' : 'delete';
    entryOf(this.#byJob, jobKey, () => new Set())[method](planned);
    if (placement?.podAffinity.length) this.#withAffinity[method](planned);
  }

  /** Whether a search for the group's victims must check for anchors. */
  mayExistFor(group: TaskGroup): boolean {
    return this.#withAffinity.size > 0 || followsPods(group);
  }

  /** Whether the group's Pod affinity or spread rules select the task, wherever the task runs. */
  countsFor(task: TaskView, { placement }: TaskGroup): boolean {
    if (placement === undefined) return false;
    const pod = seenPodOf(task.pod).placement;
    return (
      placement.podAffinity.some((term) => termMatchesPod(term, pod, this.#cluster)) ||
      (pod.namespace === placement.namespace &&
        placement.spread.some(({ selector }) => selects(selector, pod.labels)))
    );
  }

  /**
   * Whether `task` is an anchor. `searching` is the task group that is looking for victims.
   * - For planned tasks of the searching job, the check is exact. It evaluates their placement
   *   rules as if `task` were gone.
   * - For planned tasks of other jobs, the check is cautious, because the forecast no longer
   *   updates their rules. It returns true if `task` matches a planned task's affinity term and
   *   both tasks are in the same topology domain.
   * Assumes: `task` is running and has not been chosen as a victim.
   */
  has(task: TaskView, searching: TaskGroup): boolean {
    for (const planned of this.#withAffinity)
      if (planned.group.jobKey !== searching.jobKey && this.#matchesAffinity(task, planned))
        return true;
    const own = this.#byJob.get(searching.jobKey);
    if (!own?.size || !this.countsFor(task, searching)) return false;
    const rules = this.#rulesOf(searching);
    if (rules === undefined) return false;
    return [...own].some((planned) => breaksWithout(seenPodOf(task.pod), planned, rules));
  }

  #matchesAffinity(task: TaskView, { group, agent }: PlannedTask): boolean {
    const cluster = this.#cluster;
    return (group.placement?.podAffinity ?? []).some(
      (term) =>
        termMatchesPod(term, seenPodOf(task.pod).placement, cluster) &&
        cluster.node(agent.id)?.labels[term.topologyKey] ===
          cluster.node(task.agent)?.labels[term.topologyKey],
    );
  }
}

/**
 * Whether the planned task passes its placement rules now, but would fail them without `pod`.
 * `rules` is changed during the check and then restored.
 */
function breaksWithout(pod: SeenPod, { group, agent }: PlannedTask, rules: PlacementRules) {
  const placement = groupPlacement(group);
  const itself = { node: agent.id, leaving: false, isNominated: true, placement };
  rules.change(itself, -1);
  const passesNow = rules.podFault(agent.id) === undefined;
  rules.change(pod, -1);
  const passesWithout = rules.podFault(agent.id) === undefined;
  rules.change(pod, 1);
  rules.change(itself, 1);
  return passesNow && !passesWithout;
}
