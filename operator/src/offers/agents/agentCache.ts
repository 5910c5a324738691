import { equalJson } from '../../../../common/model/hash.ts';
import { type AgentId, agentId } from '../../../../common/model/ids.ts';
import { entryOf, removeFrom } from '../../../../common/model/memo.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import type { AgentObject } from '../../../../common/schema/mezzoKinds.ts';
import type { OutstandingOffer } from '../../allocator/offerBook.ts';
import type {
  AgentFacts,
  AgentReservation,
  Allocation,
  AllocatorAgent,
  ClusterTotals,
  RoleSpec,
} from '../../allocator/types.ts';
import {
  type AgentInput,
  allocatorAgentOf,
  isRecent,
  REVOCABLE_MAX_AGE_MS,
} from '../../capacity/agents.ts';
import { isSameList } from '../../capacity/changes.ts';
import { countTotals, NO_FACTS, needSameSums, totalsAfter } from '../../capacity/clusterTotals.ts';
import type { Hold } from '../../capacity/hold.ts';
import { hasEnded, isLaunchCached, type Ledger, ledgerOf } from '../../capacity/ledger.ts';
import { allocationsOn, openHoldsNow } from '../../capacity/snapshot.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import { Channel } from '../../runtime/controller.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import type { Launcher } from '../../tasks/launcher.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { SchedulingOptions } from '../schedulingOptions.ts';

export interface AgentCacheSources
  extends Pick<
    SchedulingOptions,
    'world' | 'holds' | 'reservations' | 'inMaintenance' | 'suspects'
  > {
  readonly launcher: Pick<Launcher, 'assumed'>;
  readonly clock: Pick<Clock, 'nowMs'>;
  /** The source must invalidate an agent whose entry changes. */
  readonly returnedOn?: (agent: AgentId) => AgentInput['returned'];
  readonly offersOn: (agent: AgentId) => Iterable<OutstandingOffer>;
}

/** The capacity and allocations of one agent. */
export interface AgentRecord {
  /** Stays the same object until something changes that matters to the allocator. */
  readonly facts: AgentFacts;
  /** A ledger that covers only this agent. */
  readonly ledger: Ledger;
  /** The record before `addOffers`, if it had no offers. It applies again when they all end. */
  readonly withoutOffers?: AgentRecord | undefined;
}

/**
 * The operator's cache of each agent's capacity and allocations. An agent is read again only after
 * a change.
 *
 * Events of Pods, Nodes and Agents invalidate a record, and so does the end of an offer
 * (`invalidateOffers`). For sources without events, `detectChanges` compares the current state with the
 * previous state: assumed Pods, holds, reservations, maintenance, suspect agents and estimates.
 * Does not: ever unsubscribe; it lives as long as the caches.
 */
export class AgentCache {
  /** Increases whenever a record changes. */
  version = 0;
  /** The open holds by agent, as of the last `detectChanges` or `updateHolds`. */
  holds: ReadonlyMap<string, readonly Hold[]> = new Map();
  readonly #sources: AgentCacheSources;
  readonly #records = new Map<AgentId, AgentRecord>();
  readonly records: ReadonlyMap<AgentId, AgentRecord> = this.#records;
  readonly #invalid = new Set<AgentId>();
  readonly #onlyOffers = new Set<AgentId>();
  #changed = new Set<AgentId>();
  #assumed = new Set<Pod>();
  readonly #assumedOn = new Map<string, Set<Pod>>();
  /** True if a Pod has changed since the holds were computed. */
  #areHoldsOld = false;
  /** The list from which `holds` was computed. Undefined once the assumed Pods have changed. */
  #listedHolds: readonly Hold[] | undefined;
  #reservations = new Map<string, readonly AgentReservation[]>();
  #maintained: ReadonlySet<string> = new Set();
  #suspects: ReadonlySet<string> = new Set();
  /** When the revocable estimate of each agent was made. */
  readonly #estimates = new Map<AgentId, number>();
  /** Time at which the next estimate expires or becomes valid. */
  #nextChangeMs = Number.POSITIVE_INFINITY;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #totals = countTotals([], []);
  /** The agents that changed since `#totals`, with the facts that it counts. */
  readonly #counted = new Map<AgentId, AgentFacts>();
  readonly #watchers = new Channel<AgentId>();
  /** They must read a record later, because it is not complete when they hear of it. */
  readonly #followers = new Channel<AgentId>();

  constructor(sources: AgentCacheSources) {
    this.#sources = sources;
    const { pods, nodes, agents } = sources.world;
    pods.subscribe((event) => {
      // If the outcome of a launch is unknown, its resources count again after its Pod is deleted.
      if (isAfterPodEnd(event) && sources.launcher.assumed().length === 0) return;
      this.#areHoldsOld = true;
      this.#invalidateName(agentOfPod(event.object));
      if (event.kind === 'modified') this.#invalidateName(agentOfPod(event.previous));
    });
    nodes.subscribe(({ object }) => this.#invalidateName(object.metadata.name));
    agents.subscribe((event) => {
      const { name } = event.object.metadata;
      if (this.#isRenewal(event)) this.#noteEstimate(agentId(name), event.object);
      else this.#invalidateName(name);
    });
  }

  /**
   * Calls the follower for each agent immediately, and again whenever a record changes. Returns a
   * function that unsubscribes.
   */
  follow(follower: (agent: AgentId) => void): () => void {
    for (const agent of this.#records.keys()) follower(agent);
    return this.#followers.subscribe(follower);
  }

  /** Like `follow`, but also calls the watcher as soon as a record becomes invalid. */
  watch(watcher: (agent: AgentId) => void): void {
    this.#watchers.subscribe(watcher);
    this.#followers.subscribe(watcher);
  }

  invalidate(agent: AgentId): void {
    this.#watchers.send(agent);
    this.#invalid.add(agent);
    this.#onlyOffers.delete(agent);
  }

  /** Like `invalidate` if only offers have changed. The agent's Pods need not be read again. */
  invalidateOffers(agent: AgentId): void {
    if (!this.#invalid.has(agent)) this.#onlyOffers.add(agent);
    this.#invalid.add(agent);
  }

  /** Detects changes that come without an event. */
  detectChanges(): void {
    const nowMs = this.#sources.clock.nowMs();
    this.#compareAssumed();
    this.#compareHolds();
    this.#compareReservations();
    this.#maintained = this.#compareNames(this.#maintained, this.#sources.inMaintenance());
    this.#suspects = this.#compareNames(this.#suspects, this.#suspectsNow());
    this.#expireEstimates(nowMs);
    this.#checkedAtMs = nowMs;
  }

  /** Computes the holds again if a Pod has changed since `detectChanges`. */
  updateHolds(): void {
    if (this.#areHoldsOld) this.#compareHolds();
  }

  /** Brings the agents with Reservations up to date, because a new Reservation uses quota at once. */
  updateReservations(): void {
    this.#compareReservations();
    for (const name of this.#reservations.keys()) this.freshRecord(agentId(name));
  }

  /**
   * Re-reads invalid records, one agent per step. Records invalidated in the meantime wait for the
   * next call.
   */
  *refresh(): Generator<void, void> {
    for (const agent of Array.from(this.#invalid)) {
      if (this.#invalid.delete(agent)) this.#read(agent);
      yield;
    }
  }

  /** Brings all records up to date, without a break. */
  update(): void {
    this.detectChanges();
    for (const _ of this.refresh());
  }

  /** Returns the sums over all records. It reads only those that changed since the last call. */
  totals(roles: readonly RoleSpec[]): ClusterTotals {
    const factsOf = (agent: AgentId) => this.#records.get(agent)?.facts ?? NO_FACTS;
    const changes = Array.from(this.#counted, ([id, before]) => [before, factsOf(id)] as const);
    this.#totals = needSameSums(this.#totals.consumption.roles, roles)
      ? totalsAfter(this.#totals, changes, roles)
      : countTotals(Array.from(this.#records.keys(), factsOf), roles);
    this.#counted.clear();
    return this.#totals;
  }

  /** Agents whose facts changed since the last call. */
  takeChanged(): ReadonlySet<AgentId> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  /** The record of an agent, read again first if it is invalid. */
  freshRecord(agent: AgentId): AgentRecord | undefined {
    if (this.#invalid.delete(agent)) this.#read(agent);
    return this.#records.get(agent);
  }

  /**
   * Like `freshRecord`, but also counts the launches since `detectChanges`. A record that was read
   * during an accept has neither the offer nor its tasks, so their resources would seem free.
   */
  recordWithLaunches(agent: AgentId): AgentRecord | undefined {
    const pods = this.#sources.launcher.assumed(agent).filter((pod) => !this.#isCached(pod));
    if (pods.some((pod) => !this.#assumed.has(pod))) this.#compareAssumed();
    return this.freshRecord(agent);
  }

  /**
   * Adds offers of free resources to the record, which avoids reading the agent again.
   * Output: the new facts, or undefined if the record has to be read again for other reasons.
   */
  addOffers(agent: AgentId, offers: readonly Allocation[]): AgentFacts | undefined {
    const record = this.#records.get(agent);
    if (record === undefined || this.#invalid.has(agent)) return undefined;
    const allocations = [...record.facts.allocations, ...offers];
    const facts = { ...record.facts, allocations };
    const hadOffers = record.facts.allocations.some(({ kind }) => kind === 'offer');
    const withoutOffers = hadOffers ? record.withoutOffers : record;
    this.#records.set(agent, { facts, ledger: record.ledger, withoutOffers });
    this.version += 1;
    this.#followers.send(agent);
    return facts;
  }

  /** Returns the ids of all agents that have a record, and of all nodes that have no record yet. */
  ids(): ReadonlySet<AgentId> {
    const names = this.#sources.world.nodes.list().map((node) => agentId(node.metadata.name));
    return new Set([...this.#records.keys(), ...names]);
  }

  /**
   * True if the cache missed a change of the agent: the record is outdated but was not invalidated.
   */
  isWrong(agent: AgentId): boolean {
    const nowMs = this.#sources.clock.nowMs();
    // Changes caused only by the passage of time are detected by the next `detectChanges`.
    const isLate = nowMs < this.#checkedAtMs || this.#hasAged(this.#estimates.get(agent), nowMs);
    if (this.#invalid.has(agent) || isLate) return false;
    const record = this.#records.get(agent);
    return !equalJson(record?.facts ?? NO_FACTS, this.#readNow(agent).facts);
  }

  /**
   * Computes a node's capacity and allocations from the current objects. Its Pods are read only if
   * they may have changed since its record was made.
   */
  figures(node: Node): { readonly agent: AllocatorAgent; readonly ledger: Ledger } {
    const id = agentId(node.metadata.name);
    const known = this.#invalid.has(id) ? undefined : this.#records.get(id);
    const ledger = known?.ledger ?? this.#ledgerOn(id);
    return { agent: this.#agentOf(id, node, ledger, this.#suspectsNow()), ledger };
  }

  #readNow(id: AgentId, ledger = this.#ledgerOn(id)): AgentRecord {
    const { world, offersOn } = this.#sources;
    const node = world.nodes.get({ name: id });
    const allocations = allocationsOn({
      tasks: ledger.tasks,
      offers: offersOn(id),
      holds: this.holds.get(id) ?? [],
      reservations: this.#reservations,
    });
    const agent = node && this.#agentOf(id, node, ledger, this.#suspects);
    return { facts: { agent, allocations }, ledger };
  }

  #ledgerOn(agent: AgentId): Ledger {
    const assumed = [...(this.#assumedOn.get(agent) ?? [])].filter((pod) => !this.#isCached(pod));
    return ledgerOf(this.#sources.world.pods.byIndex('node', agent), assumed);
  }

  #suspectsNow(): ReadonlySet<string> {
    return this.#sources.suspects?.() ?? NO_AGENTS;
  }

  #agentOf(id: AgentId, node: Node, ledger: Ledger, suspects: ReadonlySet<string>): AllocatorAgent {
    const { world, clock } = this.#sources;
    return allocatorAgentOf({
      node,
      agent: world.agents.get({ name: id }),
      ledger,
      reservations: this.#reservations.get(id) ?? [],
      returned: this.#sources.returnedOn?.(id),
      inMaintenance: this.#maintained.has(id),
      isSuspect: suspects.has(id),
      nowMs: clock.nowMs(),
    });
  }

  /** Restores the record from before the offers if they have all ended. Returns whether it did. */
  #maybeRestore(agent: AgentId): boolean {
    const record = this.#records.get(agent)?.withoutOffers;
    if (record === undefined || Array.from(this.#sources.offersOn(agent)).length > 0) return false;
    this.#followers.send(agent);
    this.version += 1;
    this.#records.set(agent, record);
    this.#changed.add(agent);
    return true;
  }

  #read(agent: AgentId): void {
    const isOnlyOffers = this.#onlyOffers.delete(agent);
    if (isOnlyOffers && this.#maybeRestore(agent)) return;
    this.#noteEstimate(agent, this.#sources.world.agents.get({ name: agent }));
    const before = this.#records.get(agent);
    const now = this.#readNow(agent, isOnlyOffers ? before?.ledger : undefined);
    this.#followers.send(agent);
    const counted = this.#counted.get(agent) ?? before?.facts ?? NO_FACTS;
    const isGone = now.facts.agent === undefined && now.facts.allocations.length === 0;
    if (isGone && now.ledger.podCount.size === 0) {
      if (this.#records.delete(agent)) this.#changed.add(agent);
      if (counted === NO_FACTS) this.#counted.delete(agent);
      else this.#counted.set(agent, counted);
      this.version += 1;
      return;
    }
    const facts = before === undefined ? now.facts : withFormer(before.facts, now.facts);
    // A heartbeat changes nothing, and must not invalidate what was computed from the snapshot.
    const ledger = before && isSameLedger(before.ledger, now.ledger) ? before.ledger : now.ledger;
    if (facts === before?.facts && ledger === before.ledger) return;
    this.version += 1;
    this.#records.set(agent, { facts, ledger });
    if (facts === before?.facts) return;
    this.#changed.add(agent);
    this.#counted.set(agent, counted);
  }

  #invalidateName(name: string | undefined): void {
    if (name !== undefined && name !== '') this.invalidate(agentId(name));
  }

  #isCached(pod: Pod): boolean {
    return isLaunchCached(this.#sources.world.pods, pod);
  }

  #compareAssumed(): void {
    const now = new Set(this.#sources.launcher.assumed().filter((pod) => !this.#isCached(pod)));
    for (const pod of this.#assumed) if (!now.has(pod)) this.#setAssumed(pod, false);
    for (const pod of now) if (!this.#assumed.has(pod)) this.#setAssumed(pod, true);
    this.#assumed = now;
  }

  #setAssumed(pod: Pod, isAssumed: boolean): void {
    const agent = agentOfPod(pod) ?? '';
    if (isAssumed) entryOf(this.#assumedOn, agent, () => new Set()).add(pod);
    else removeFrom(this.#assumedOn, agent, pod);
    this.#invalidateName(agent);
    this.#listedHolds = undefined;
  }

  #compareHolds(): void {
    const listed = this.#sources.holds();
    if (listed === this.#listedHolds && !this.#areHoldsOld) return;
    const open = openHoldsNow(this.#sources.world, this.#assumed.values(), listed);
    const now = Map.groupBy(open, (hold): string => hold.agent);
    for (const name of changedAgents(now, this.holds)) this.#invalidateName(name);
    [this.holds, this.#listedHolds, this.#areHoldsOld] = [now, listed, false];
  }

  #compareReservations(): void {
    const now = new Map(this.#sources.reservations());
    for (const name of changedAgents(now, this.#reservations)) this.#invalidateName(name);
    this.#reservations = now;
  }

  /** Invalidates the agents that are in only one of the two sets. Returns a copy of `now`. */
  #compareNames(before: ReadonlySet<string>, now: ReadonlySet<string>): ReadonlySet<string> {
    for (const name of now) if (!before.has(name)) this.#invalidateName(name);
    for (const name of before) if (!now.has(name)) this.#invalidateName(name);
    return new Set(now);
  }

  /** True for a heartbeat that only renews a valid estimate. It leaves the record as it is. */
  #isRenewal(event: CacheEvent<AgentObject>): boolean {
    if (event.kind !== 'modified') return false;
    const versions = [event.previous, event.object];
    const times = [this.#checkedAtMs, this.#sources.clock.nowMs()];
    const isValid = ({ status }: AgentObject): boolean =>
      times.every((atMs) => isRecent(timeOf(status?.revocable?.observedAt) ?? 0, atMs));
    return (
      versions.every(isValid) && equalJson(withoutTimes(event.previous), withoutTimes(event.object))
    );
  }

  #noteEstimate(agent: AgentId, object: AgentObject | undefined): void {
    const observedMs = timeOf(object?.status?.revocable?.observedAt);
    if (observedMs === undefined) {
      this.#estimates.delete(agent);
      return;
    }
    this.#estimates.set(agent, observedMs);
    const changeMs = changeAfter(observedMs, this.#sources.clock.nowMs());
    this.#nextChangeMs = Math.min(this.#nextChangeMs, changeMs);
  }

  /** Estimates expire by time, and are valid again when the wall clock steps back. */
  #expireEstimates(nowMs: number): void {
    if (nowMs >= this.#checkedAtMs && nowMs < this.#nextChangeMs) return;
    this.#nextChangeMs = Number.POSITIVE_INFINITY;
    for (const [agent, observedMs] of this.#estimates) {
      if (this.#hasAged(observedMs, nowMs)) this.invalidate(agent);
      this.#nextChangeMs = Math.min(this.#nextChangeMs, changeAfter(observedMs, nowMs));
    }
  }

  /** True if an estimate has expired or become valid since the last check. */
  #hasAged(observedMs: number | undefined, nowMs: number): boolean {
    return (
      observedMs !== undefined &&
      isRecent(observedMs, nowMs) !== isRecent(observedMs, this.#checkedAtMs)
    );
  }
}

/** Returns the agents whose entries differ in two maps, those of `first` before the others. */
export function changedAgents<T>(first: ReadonlyMap<string, T>, second: ReadonlyMap<string, T>) {
  const changed: AgentId[] = [];
  for (const [key, value] of first)
    if (!equalJson(second.get(key), value)) changed.push(agentId(key));
  for (const key of second.keys()) if (!first.has(key)) changed.push(agentId(key));
  return changed;
}

const withoutTimes = ({ spec, status }: AgentObject): object => ({
  spec,
  status: { ...status, agentHeartbeat: '', revocable: { ...status?.revocable, observedAt: '' } },
});

/** Returns the next time at which an estimate becomes valid or expires. */
function changeAfter(observedMs: number, nowMs: number): number {
  const startMs = observedMs - REVOCABLE_MAX_AGE_MS;
  if (nowMs < startMs) return startMs;
  return isRecent(observedMs, nowMs)
    ? observedMs + REVOCABLE_MAX_AGE_MS + 1
    : Number.POSITIVE_INFINITY;
}

/**
 * True for events of a Pod that had already ended, including its removal. Such a Pod no longer
 * counts in `ledgerOf`.
 */
function isAfterPodEnd(event: CacheEvent<Pod>): boolean {
  if (event.kind === 'added' || !hasEnded(event.object)) return false;
  return event.kind === 'deleted' || hasEnded(event.previous);
}

/**
 * Reuses the previous objects where nothing changed, because the ledger reloads an agent only when
 * it receives a different object.
 */
function withFormer(before: AgentFacts, now: AgentFacts): AgentFacts {
  if (!equalJson(before.agent, now.agent)) return now;
  return equalJson(before.allocations, now.allocations) ? before : { ...now, agent: before.agent };
}

/** Compares two ledgers of one agent. A task's view stays the same object until its Pod changes. */
function isSameLedger(before: Ledger, now: Ledger): boolean {
  const tasksOf = ({ tasks, lost }: Ledger) => tasks.concat(...lost.values());
  return (
    isSameList(tasksOf(before), tasksOf(now)) &&
    equalJson([...before.foreign, ...before.podCount], [...now.foreign, ...now.podCount])
  );
}

const NO_AGENTS: ReadonlySet<string> = new Set();
