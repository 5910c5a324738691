import { hasReclaim } from '../../allocator/sharingAt.ts';
import { holdKey, isWhole } from '../../capacity/hold.ts';
import { rollbackQuotasIn } from '../../capacity/rollbackQuota.ts';
import type { Refusals } from '../../placement/preemption/budgets.ts';
import { pendingGroupOf } from '../workload.ts';
import type { PreemptionSources } from './gatherPreemption.ts';
import { leavingTasks } from './gatherPreemption.ts';

/** Numbers that increase when an input of the preemption decisions changes. */
export interface ClusterVersion {
  /** Increases when an agent or a namespace changes. */
  readonly agents: number;
  readonly all: number;
}

/**
 * Detects changes between passes, so that no search is repeated while the cluster stays the same.
 */
export class VersionWatch {
  readonly #sources: PreemptionSources;
  #podChanges = 0;
  #agents: readonly unknown[] = [];
  #rest: readonly unknown[] = [];
  #version: ClusterVersion = { agents: 0, all: 0 };

  constructor(sources: PreemptionSources) {
    this.#sources = sources;
    sources.world.pods.subscribeToChanges(() => {
      this.#podChanges += 1;
    });
  }

  read(refusedEvictions: Refusals): ClusterVersion {
    const { world, workloads, index, clock, holds, shares } = this.#sources;
    const snapshot = shares.refresh();
    const agents = [world.namespaces.list(), snapshot.agents];
    const requests = holds.requests();
    const rest = [
      this.#podChanges,
      index.size,
      world.budgets.list(),
      snapshot.roles,
      workloads.version,
      JSON.stringify(rollbackQuotasIn(world)),
      leavingTasks(world, clock.nowMs()).length,
      ...requests.flatMap((request) => [
        `${holdKey(request)}@${request.agent}`,
        request.purpose.covers,
        request.purpose.unchecked,
        workloads.get(request.jobKey)?.isPendingKnown,
        !isWhole(request) && pendingGroupOf(workloads, request) === undefined,
      ]),
      holds.gaps,
      refusedEvictions,
      hasReclaim(snapshot.roles) && shares.now().entitlements,
      ...workloads.gathering().flatMap(({ object, pending }) => [object, pending.length]),
    ];
    const ofAgents = isSame(agents, this.#agents) ? 0 : 1;
    const ofAll = isSame(rest, this.#rest) ? ofAgents : 1;
    [this.#agents, this.#rest] = [agents, rest];
    this.#version = { agents: this.#version.agents + ofAgents, all: this.#version.all + ofAll };
    return this.#version;
  }
}

const isSame = (left: readonly unknown[], right: readonly unknown[]): boolean =>
  left.length === right.length && left.every((item, at) => item === right[at]);
