import { type AgentId, agentId } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { lazy } from '../../../common/model/memo.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { min, subtract, sumOf } from '../../../common/model/resources.ts';
import type { AllocatorSnapshot } from '../../../operator/src/allocator/types.ts';
import type { Offer } from '../../../operator/src/offers/types.ts';
import { type AgentHost, failedCheck } from '../../../operator/src/placement/fitChecks.ts';
import { GuaranteeGuard } from '../../../operator/src/placement/guaranteeGuard.ts';
import { quotaVeto, requestOn } from '../../../operator/src/placement/quotaChecks.ts';
import type { Simulation } from '../../../operator/src/placement/simulation.ts';
import type { HoldRequest } from '../../../operator/src/scheduler/holds/holdBook.ts';
import {
  type ClusterSources,
  simulate,
} from '../../../operator/src/scheduler/obstacles/simulate.ts';
import { isLeaving, type TaskView, taskViewOf } from '../../../operator/src/tasks/taskView.ts';

export interface Commitments {
  /** Its snapshot already charges the launches, and the room that holds have so far. */
  readonly sources: ClusterSources;
  readonly offers: readonly Offer[];
  readonly requests: readonly HoldRequest[];
  readonly waiting: readonly PendingTask[];
  readonly podSlots: { left(agent: AgentId): number };
}

/** A claim is charged like a task that no guarantee can reclaim. */
const COMMITMENT = { jobUid: undefined, protectedBy: 'a claim' } as const;
const NO_AGENT = agentId('-');

/**
 * The room and quota that a group has whatever becomes of the charges of others. A task must fit
 * now, after all offers were accepted, and after the holds have also got the room of their victims.
 */
export class UncommittedRoom {
  readonly #commitments: Commitments;
  readonly #group: TaskGroup;
  readonly #isInPass: boolean;
  readonly #others: readonly HoldRequest[];
  readonly #snapshot: AllocatorSnapshot;
  readonly #states = [
    lazy(() => this.#now()),
    lazy(() => this.#withOffers()),
    lazy(() => this.#withHolds()),
  ];
  readonly #guard = lazy(() => {
    const victims = this.#others.flatMap((hold) =>
      this.#endingFor(hold).filter(({ role }) => role !== hold.role),
    );
    return new GuaranteeGuard({ snapshot: this.#snapshot, victims: [...new Set(victims)] });
  });

  /** A pass may use the job's own holds, and counts the room of all ending tasks to other holds. */
  constructor(commitments: Commitments, group: TaskGroup, decider: 'turn' | 'pass') {
    const { snapshot } = commitments.sources.snapshot();
    this.#commitments = commitments;
    this.#group = group;
    this.#isInPass = decider === 'pass';
    this.#others = commitments.requests.filter(({ jobKey }) => jobKey !== group.jobKey);
    const usesOwn = this.#isInPass && this.#others.length < commitments.requests.length;
    this.#snapshot = usesOwn ? withoutHoldsOf(snapshot, group) : snapshot;
  }

  /** Places one task on the agent, or returns false if it does not fit there. */
  take(agent: AgentId, group: TaskGroup): boolean {
    const fitsIn = (state: Simulation, host = state.hostOn(agent)): boolean =>
      host !== undefined &&
      !failedCheck(host, state.contextOf(group)) &&
      !quotaVeto(state.quota, requestOn(host, group)) &&
      this.#guard().allows(group, host);
    if (!this.#states.every((state) => fitsIn(state()))) return false;
    for (const [at, state] of this.#states.entries()) {
      const host = state().hostOn(agent) as AgentHost;
      if (at === 0) this.#guard().charge(group, host);
      state().place(group, host);
    }
    return true;
  }

  #now(): Simulation {
    const { sources, podSlots } = this.#commitments;
    // No hold has this holder, so each counts against the limits of its role and tier.
    return simulate(sources, this.#group, this.#snapshot, { holder: '', podSlots });
  }

  #withOffers(): Simulation {
    const state = this.#now();
    for (const offer of this.#commitments.offers) {
      // An offer may outlive its hold. The snapshot then no longer charges that part.
      const holds = this.#commitments.requests.filter(
        ({ agent, framework }) => agent === offer.agent && framework === offer.framework,
      );
      const held = min(offer.fromHold, sumOf(holds.map((hold) => hold.resources)));
      const resources = subtract(offer.resources, held);
      state.putBack({ ...offer, ...COMMITMENT, resources, tier: this.#group.tier });
    }
    return state;
  }

  #withHolds(): Simulation {
    const state = this.#withOffers();
    for (const hold of this.#others) {
      const { agent, role, jobKey, tier = this.#group.tier } = hold;
      const ending = sumOf(this.#endingFor(hold).map(({ resources }) => resources));
      const resources = min(hold.needs ?? hold.resources, ending);
      const pool = poolOf(state.hostOn(agent)?.agent).name;
      const awaited = {
        ...COMMITMENT,
        agent: NO_AGENT,
        pool,
        role,
        tier,
        resources,
        revocable: {},
      };
      const holder = this.#commitments.waiting.find(({ group }) => group.jobKey === jobKey);
      state.putBack(awaited);
      // A hold takes a Pod slot, and its waiting task counts for the rules of others.
      if (holder) state.nominate(holder.group, agent, 1);
      else state.putBack({ ...awaited, agent, resources: {} });
    }
    return state;
  }

  #endingFor({ agent, victims }: HoldRequest): readonly TaskView[] {
    if (!this.#isInPass) return victims;
    const tasks = this.#commitments.sources.world.pods.byIndex('node', agent).map(taskViewOf);
    return [...new Set([...victims, ...tasks.filter((task) => !task.terminal && isLeaving(task))])];
  }
}

function withoutHoldsOf(snapshot: AllocatorSnapshot, { jobKey }: TaskGroup): AllocatorSnapshot {
  const { sums: _outdated, allocations, ...rest } = snapshot;
  return { ...rest, allocations: allocations.filter(({ heldFor }) => heldFor !== jobKey) };
}
