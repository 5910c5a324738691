import {
  type AgentId,
  agentId,
  type FrameworkId,
  JOBS_FRAMEWORK,
} from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import type { InverseAnswerRow } from '../allocator/inverseOfferBook.ts';
import type { ShareTree } from '../allocator/shareTree.ts';
import type {
  AllocationPlan,
  AllocatorFramework,
  ClusterTotals,
  RoleSpec,
} from '../allocator/types.ts';
import type { HoldTarget } from '../capacity/hold.ts';
import { slotsLeft } from '../capacity/podSlots.ts';
import type { QuotaLedger } from '../capacity/quotaLedger.ts';
import { type AgentFigures, type GatheredSnapshot, openHoldsNow } from '../capacity/snapshot.ts';
import { taskTableOf } from '../capacity/taskTable.ts';
import type { UsageHistory } from '../capacity/usageHistory.ts';
import { CachedCluster } from '../placement/gather/seenCluster.ts';
import type { TaskView } from '../tasks/taskView.ts';
import type { AgentCache } from './agents/agentCache.ts';
import type { CycleParts } from './cycleParts.ts';
import { decideOfferReasons, ownReasons, type RoleReasons } from './decideOfferReasons.ts';
import type { LimitSums } from './limitSums.ts';
import type { Offer } from './types.ts';

/**
 * Read-only access to the allocation cycle's state for the rest of the operator. No method changes
 * an offer.
 */
export class AllocationState {
  /** The use of each limit, without holds and offers. */
  readonly limits: LimitSums;
  readonly suspensions: Pick<CycleParts['suspensions'], 'on' | 'changes'>;
  readonly #parts: CycleParts;

  constructor(parts: CycleParts) {
    this.limits = parts.limits;
    this.suspensions = parts.suspensions;
    this.#parts = parts;
  }

  /** The current state as the allocator sees it. */
  snapshot(): GatheredSnapshot {
    return this.#parts.snapshot();
  }

  /** Number of cycles since the process started. Each change that may alter an allocation brings one. */
  cycles(): number {
    return this.#parts.cycles;
  }

  /** The sums of `snapshot`. It reads only the agents that have changed. */
  totals(): ClusterTotals {
    this.#parts.agentCache.update();
    return this.lastTotals();
  }

  /** The quota that is promised now. It also brings the Reservations in `limits` up to date. */
  quotaLedger(): QuotaLedger {
    this.#parts.agentCache.update();
    return this.#parts.promises.lastLedger();
  }

  /** The current capacity and allocations of each agent. */
  records(): AgentCache['records'] {
    this.#parts.agentCache.update();
    return this.#parts.agentCache.records;
  }

  /** Like `records`, but they may lack the newest changes. */
  lastRecords(): AgentCache['records'] {
    return this.#parts.agentCache.records;
  }

  /** The sums over `lastRecords`. */
  lastTotals(): ClusterTotals {
    return this.#parts.agentCache.totals(this.roles());
  }

  /** The roles of `snapshot`, without reading any agent. */
  roles(): readonly RoleSpec[] {
    return this.#parts.roles();
  }

  /** The tasks of an agent as last read. The list stays the same array until it changes. */
  tasksOn(agent: AgentId): readonly TaskView[] {
    return this.#parts.agentCache.records.get(agent)?.ledger.tasks ?? [];
  }

  offers(): readonly Offer[] {
    return this.#parts.outstanding.all();
  }

  /** Like `offers`, with the room that the present round has set aside in place of offers. */
  offersAndParts(): readonly Pick<Offer, 'framework' | 'role' | 'agent' | 'resources'>[] {
    return [...this.offers(), ...this.#parts.divided.parts()];
  }

  offersOf(framework: FrameworkId): Iterable<Offer> {
    return this.#parts.outstanding.of(framework).values();
  }

  offeredBeside(offer: Offer): Resources {
    return this.#parts.outstanding.offeredBeside(offer);
  }

  /** Returns the allocator's view of a framework; undefined if it is not connected. */
  member(framework: FrameworkId): AllocatorFramework | undefined {
    return this.#parts.members([framework])[0];
  }

  /** The Pod slots that are free as of the last `snapshot`. It reads no Pod. */
  podSlots(): { left(agent: AgentId): number } {
    const { options, agentCache } = this.#parts;
    return {
      left: (agent) => slotsLeft(options.world, agent, agentCache.records.get(agent)?.ledger),
    };
  }

  cluster(): CachedCluster {
    const { world, launcher } = this.#parts.options;
    return new CachedCluster(world, () => launcher.assumed());
  }

  /** Returns the capacity and allocations of one node; cheaper than `snapshot`. */
  agent(node: Node): AgentFigures {
    const offers = [...this.#parts.outstanding.onAgent(agentId(node.metadata.name))];
    return { ...this.#parts.agentCache.figures(node), offers };
  }

  /**
   * Returns the cached capacity and allocations of an agent; undefined if the agent has no node.
   */
  lastFigures(id: AgentId): AgentFigures | undefined {
    const { facts, ledger } = this.#parts.agentCache.records.get(id) ?? {};
    const agent = facts?.agent;
    if (agent === undefined || ledger === undefined) return undefined;
    return { agent, ledger, offers: [...this.#parts.outstanding.onAgent(id)] };
  }

  /**
   * Calls `follower` for each agent immediately, and again whenever an agent's cached record
   * changes. Returns a function that unsubscribes. The follower must only note which agent changed.
   */
  followAgents(follower: (agent: AgentId) => void): () => void {
    return this.#parts.agentCache.follow(follower);
  }

  /** Calls `watcher` whenever the result of `agent` or `lastFigures` may change. */
  watchAgents(watcher: (agent: AgentId) => void): void {
    this.#parts.agentCache.watch(watcher);
  }

  /** The Pods that are being created or admitted. */
  launches(): readonly Pod[] {
    return this.#parts.options.launcher.assumed();
  }

  /** Returns the holds whose instance is not running yet. */
  unspent<Target extends HoldTarget>(holds: readonly Target[]): readonly Target[] {
    const { world, launcher } = this.#parts.options;
    return holds.length === 0 ? holds : openHoldsNow(world, launcher.assumed(), holds);
  }

  /** The shares by which the last cycle ordered the roles, including the offers that it made. */
  shareTree(pool?: string): ShareTree {
    return this.#parts.updater.allocator.shareTree(pool);
  }

  /** The average use of each role in each pool, and what each job holds and has held recently. */
  usageHistory(): UsageHistory {
    return this.#parts.usageHistory;
  }

  /** The plan of the last cycle; undefined before the first. */
  lastPlan(): AllocationPlan | undefined {
    return this.#parts.updater.allocator.plan();
  }

  /**
   * Returns, for each role, why a framework gets no further offers; undefined if the framework is
   * not connected. Scans every agent.
   */
  whyNoOffers(framework: FrameworkId): readonly RoleReasons[] | undefined {
    if (framework === JOBS_FRAMEWORK) {
      const { sums } = taskTableOf(this.#parts.options.world.pods);
      const running = [...sums.roles.keys()].filter((role) =>
        [...sums.jobsIn(role).keys()].some((key) => !key.startsWith('Framework/')),
      );
      return [...new Set([...running, ...(this.#parts.scheduler?.roles() ?? [])])].map(ownReasons);
    }
    const { connected, updater, backOffs, options } = this.#parts;
    const known = connected.rolesFor(framework);
    if (known === undefined) return undefined;
    const nowMs = options.clock.nowMs();
    return decideOfferReasons({
      ...known,
      framework,
      heldBack: updater.allocator.whyNot(framework),
      offers: this.offers(),
      backOffMs: backOffs.leftMs(framework, options.clock.monotonicMs()),
      filterMs: (role) => (updater.allocator.lastExpiryMs(framework, role) ?? 0) - nowMs,
    });
  }

  /** The answers of frameworks to inverse offers. */
  inverseAnswers(): readonly InverseAnswerRow[] {
    return this.#parts.inverse.answers();
  }
}
