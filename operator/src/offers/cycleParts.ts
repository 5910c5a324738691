import { type FrameworkId, frameworkId } from '../../../common/model/ids.ts';
import { memoize, memoizePair } from '../../../common/model/memo.ts';
import { withUnlent } from '../allocator/keptGuarantees.ts';
import type { AllocatorFramework, RoleSpec } from '../allocator/types.ts';
import { isUsable } from '../capacity/hold.ts';
import { gatherRoleTable, withTopLevelSharing } from '../capacity/roleTable.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';
import { UsageHistory } from '../capacity/usageHistory.ts';
import { isSpecChange } from '../runtime/controller.ts';
import { AgentCache } from './agents/agentCache.ts';
import { SnapshotCache } from './agents/snapshotCache.ts';
import { Suspensions } from './agents/suspensions.ts';
import { ConnectedFrameworks } from './connectedFrameworks.ts';
import { DividedAgents } from './dividedAgents.ts';
import { HoldWatch } from './holdWatch.ts';
import { InverseOffers } from './inverseOffers.ts';
import { LedgerUpdater } from './ledgerUpdater.ts';
import { LimitSums } from './limitSums.ts';
import { OfferBackOffs } from './offerBackOffs.ts';
import { OutstandingOffers } from './outstandingOffers.ts';
import type { OwnScheduler } from './ownScheduler.ts';
import { PromiseReader } from './promiseReader.ts';
import type { SchedulingOptions } from './schedulingOptions.ts';
import { WithheldOffers } from './withheldOffers.ts';

/** The state that allocation cycles, framework calls and readers share. Private to `offers/`. */
export class CycleParts {
  readonly options: SchedulingOptions;
  /** Requests a cycle. */
  readonly trigger: () => void;
  readonly connected = new ConnectedFrameworks();
  readonly backOffs: OfferBackOffs;
  readonly withheld: WithheldOffers;
  readonly inverse: InverseOffers;
  readonly limits: LimitSums;
  readonly promises: PromiseReader;
  readonly outstanding: OutstandingOffers;
  readonly agentCache: AgentCache;
  readonly suspensions: Suspensions;
  readonly holdWatch: HoldWatch;
  readonly usageHistory: UsageHistory;
  readonly updater: LedgerUpdater;
  readonly divided: DividedAgents;
  scheduler: OwnScheduler | undefined;
  /** Number of cycles since the process started. */
  cycles = 0;
  readonly #snapshots: SnapshotCache;
  readonly #roles = memoize((specs: readonly RoleSpec[]) =>
    withTopLevelSharing(specs, this.options.sharing),
  );
  readonly #withUnlent = memoizePair(withUnlent);

  constructor(options: SchedulingOptions, trigger: () => void) {
    const { clock, epoch, offerTimeoutMs: timeoutMs, world, launcher } = options;
    const { connected } = this;
    this.options = options;
    this.trigger = trigger;
    this.backOffs = new OfferBackOffs(timeoutMs);
    this.withheld = new WithheldOffers({
      connected,
      backOffs: this.backOffs,
      hasHeldRoom: (id) => options.holds().some((hold) => hold.framework === id && isUsable(hold)),
      hasPendingTasks: () => (this.scheduler?.roles().size ?? 0) > 0,
    });
    this.#watchBudgets();
    this.inverse = new InverseOffers({ clock, epoch, timeoutMs, connected });
    this.outstanding = new OutstandingOffers({
      ...options,
      notifyRescind: ({ framework, id }) => connected.callbacks(framework)?.onRescind(id),
      onEnd: (agent) => this.agentCache.invalidateOffers(agent),
    });
    this.agentCache = new AgentCache({
      ...options,
      returnedOn: (agent) => this.suspensions.on(agent),
      offersOn: (agent) => this.outstanding.onAgent(agent),
    });
    this.limits = new LimitSums({ world, launcher, agentCache: this.agentCache });
    this.promises = new PromiseReader(options, this.agentCache);
    this.suspensions = new Suspensions({
      ...options,
      agentCache: this.agentCache,
      limits: this.limits,
      ledger: () => this.promises.lastLedger(),
      frameworks: () => this.members(connected.ids()),
      waitingFor: (agent, role) => this.scheduler?.waitingFor(agent, role) ?? [],
    });
    this.holdWatch = new HoldWatch(world.pods);
    this.#snapshots = new SnapshotCache(this.agentCache, () => this.promises.promises());
    this.usageHistory = new UsageHistory(clock, world);
    this.updater = new LedgerUpdater({
      agentCache: this.agentCache,
      holdWatch: this.holdWatch,
      allocate: options.allocate,
      specs: () => this.roles(),
      usageHistory: this.usageHistory,
      framework: (id) => this.#member(id),
      connected,
    });
    this.divided = new DividedAgents(this.updater, options.demand);
  }

  /** The policies of all roles. The list stays the same object until one of them changes. */
  roles(): readonly RoleSpec[] {
    const specs = this.#roles(gatherRoleTable(this.options.world).specs);
    const silentRoles = this.options.demand?.silentRoles;
    return this.usageHistory.addTo(silentRoles ? this.#withUnlent(specs, silentRoles) : specs);
  }

  snapshot(): GatheredSnapshot {
    this.options.bindReservations?.();
    return this.#snapshots.now(this.roles(), this.members(this.connected.ids()));
  }

  /** Returns the allocator's view of those frameworks that are connected. */
  members(ids: Iterable<FrameworkId>): readonly AllocatorFramework[] {
    return [...ids].flatMap((id) => this.#member(id) ?? []);
  }

  #member(id: FrameworkId): AllocatorFramework | undefined {
    const member = this.connected.forAllocator(id, this.withheld.has(id));
    const protectedRoles = member && this.options.protectedRoles?.(member);
    return member && protectedRoles?.length ? { ...member, protectedRoles } : member;
  }

  /** Budgets and the labels of Pod templates decide `protectedRoles`. */
  #watchBudgets(): void {
    const { budgets, frameworks } = this.options.world;
    const touch = (ids: readonly FrameworkId[]): void => {
      for (const id of ids) this.connected.touch(id);
      if (ids.length > 0) this.trigger();
    };
    budgets.subscribeToChanges((event) => isSpecChange(event) && touch([...this.connected.ids()]));
    frameworks.subscribeToChanges((event) => {
      const id = frameworkId(event.object.spec.frameworkId ?? '');
      if (budgets.size > 0 && isSpecChange(event) && this.connected.rolesFor(id)) touch([id]);
    });
  }
}
