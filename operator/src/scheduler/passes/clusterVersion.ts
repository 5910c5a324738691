import { hasReclaim } from '../../allocator/sharingAt.ts';
import { isSameList } from '../../capacity/changes.ts';
import { holdKey, isWhole } from '../../capacity/hold.ts';
import { tierChangesOf } from '../shares/tierChanges.ts';
import { pendingGroupOf } from '../workload.ts';
import { leavingTasks } from './gatherPreemption.ts';
import type { PlanTools } from './planTools.ts';

/**
 * Numbers the states of the cluster, so that a preemption pass repeats no search while nothing has
 * changed. Each input of a search must be in the list in `read`, or a change of it goes unnoticed.
 */
export class VersionWatch {
  readonly #sources: PlanTools;
  #podChanges = 0;
  #inputs: readonly unknown[] = [];
  #version = 0;

  constructor(sources: PlanTools) {
    this.#sources = sources;
    sources.world.pods.subscribeToChanges(() => {
      this.#podChanges += 1;
    });
  }

  /** Returns a number that increases when an input of the preemption decisions changes. */
  read(): number {
    const { world, workloads, index, clock, holds, shares, allocation } = this.#sources;
    const snapshot = shares.refresh();
    const requests = holds.requests();
    const inputs = [
      // The cluster and its policies. A list stays the same object until it changes.
      world.namespaces.list(),
      snapshot.agents,
      this.#podChanges,
      index.size,
      world.budgets.list(),
      snapshot.roles,
      workloads.version,
      tierChangesOf(this.#sources).version,
      // The quota that is set aside for coming tasks.
      allocation.snapshot().promises,
      // Time alone decides whether a terminating task ends soon, or is stuck.
      leavingTasks(world, clock.nowMs()).length,
      // Each hold: its place, its kind, and whether the needs of its instance are known.
      ...requests.flatMap((request) => [
        `${holdKey(request)}@${request.agent}`,
        request.victims.length,
        request.purpose.covers,
        request.purpose.unchecked,
        workloads.get(request.jobKey)?.isPendingKnown,
        !isWhole(request) && pendingGroupOf(workloads, request) === undefined,
      ]),
      // A framework may preempt again once a record is finished.
      ...workloads.preempting().flatMap(({ framework, object }) => (framework ? object : [])),
      this.#sources.refusedEvictions.current(),
      this.#sources.openPlans.version,
      hasReclaim(snapshot.roles) && shares.now().entitlements,
      // The large tasks and gangs for which room is kept.
      ...workloads.keepingRoom().flatMap(({ object, pending }) => [object, pending.length]),
    ];
    if (!isSameList(inputs, this.#inputs)) this.#version += 1;
    this.#inputs = inputs;
    return this.#version;
  }
}
