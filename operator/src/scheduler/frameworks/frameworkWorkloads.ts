import { frameworkTitleOf } from '../../../../common/model/frameworkName.ts';
import { type FrameworkId, type RolePath, rolePath } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { lazy, memoize } from '../../../../common/model/memo.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { FRAMEWORKS, type FrameworkObject } from '../../../../common/schema/mezzoKinds.ts';
import { hasReclaim } from '../../allocator/sharingAt.ts';
import type { AllocatorFramework } from '../../allocator/types.ts';
import { isSameList } from '../../capacity/changes.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import type { DemandListener, OfferAnswer } from '../../offers/types.ts';
import { Channel, type Watch, watch } from '../../runtime/controller.ts';
import { filterOnce } from '../../runtime/filterOnce.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import { isOfFramework } from '../../tasks/jobOfPod.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { isLeaving, taskViewOf } from '../../tasks/taskView.ts';
import { isOpen } from '../records/preemptionRecords.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import {
  type Demand,
  keepsRoom,
  roomRecordsOf,
  type Workload,
  type WorkloadSource,
} from '../workload.ts';
import { FrameworkDemand } from './frameworkDemand.ts';
import type { FrameworkSources } from './gatherAssumed.ts';
import { PATIENCE_MS, SUPPRESS_MS } from './heldOffers.ts';
import {
  budgetOver,
  frameworkKey,
  frameworkTierOf,
  type RequestedTask,
  readRequested,
  subscriberId,
} from './needs.ts';
import { reclaimStatus, storedPreemptions, storedTasksOf, withHistories } from './storedRoom.ts';
import { withAdvice } from './taskSizeAdvice.ts';

type Options = FrameworkSources &
  Pick<SchedulerTools, 'kube' | 'recorder'> & { readonly trigger: () => void };

const MAX_REQUESTED = 1_000;
/** The id of a framework that has never subscribed. */
const NO_ID = '';
/** The pending tasks of a framework that has no `FrameworkDemand`, as in a process that does not lead. */
const NOT_KNOWN: readonly Demand[] = [];

const isPreempting = (object: FrameworkObject): boolean => storedPreemptions(object).some(isOpen);
const preemptingAmong = filterOnce(isPreempting);
const keepingRoomAmong = filterOnce(({ status }: FrameworkObject) => keepsRoom(status?.reclaim));
const byId = memoize(
  (objects: readonly FrameworkObject[]) =>
    new Map(objects.map((object) => [subscriberId(object), object])),
);

/**
 * Presents external frameworks as workloads. Passes then make room for their waiting tasks as for
 * those of jobs. The scheduler launches none of them: held room ends in an offer.
 *
 * This class passes the calls of each framework to its `FrameworkDemand`, which knows its waiting
 * tasks. It builds the `Workload` from that and from the Framework object, and stores in the object's
 * status what a new leader needs.
 */
export class FrameworkWorkloads implements WorkloadSource, DemandListener {
  readonly kinds = [FRAMEWORKS.kind];
  readonly version = 0;
  /** The roles in which a *silent* framework, one that has named no size of task, wants offers. */
  silentRoles: readonly RolePath[] = [];
  readonly #options: Options;
  /** Only a leader has entries. */
  readonly #demands = new Map<FrameworkId, FrameworkDemand>();
  readonly demands: ReadonlyMap<FrameworkId, FrameworkDemand> = this.#demands;
  /** Sends the role of each task that a REQUEST has added. */
  readonly requested = new Channel();
  readonly #workloadByObject = new WeakMap<FrameworkObject, Workload>();
  /** The frameworks of which a task has finished by itself. Their other tasks are expected to end too. */
  readonly #finishesTasks = new Set<FrameworkId>();
  /** The latest tasks that each framework has lost. Its status has no field for them. */
  readonly #preempted = new Map<FrameworkId, Workload['records']['preempted']>();
  /** Until when a new leader waits to learn what each framework of the former leader wants. */
  readonly #awaitedUntilMs = new Map<FrameworkId, number>();
  /** `#awaitedUntilMs` as it was at the takeover, before any entry was shortened or removed. */
  #returnsByMs: ReadonlyMap<FrameworkId, number> = new Map();

  constructor(options: Options) {
    this.#options = options;
    options.world.pods.track((_before, pod) => {
      if (pod?.status?.phase !== 'Succeeded' || !isOfFramework(pod)) return;
      const task = taskViewOf(pod);
      if (!isLeaving(task)) this.#finishesTasks.add(task.framework);
    });
    options.world.frameworks.track((before, after) => {
      if (before === undefined || subscriberId(before) === (after && subscriberId(after))) return;
      this.#demands.delete(subscriberId(before));
      this.#finishesTasks.delete(subscriberId(before));
      this.#preempted.delete(subscriberId(before));
    });
  }

  /** Takes over the frameworks of the former leader. A new leader calls this before it places anything. */
  inherit(): void {
    const { world, clock } = this.#options;
    for (const [id, { status }] of byId(world.frameworks.list())) {
      if (status?.reclaim?.finishesTasks) this.#finishesTasks.add(id);
      const seenMs = status?.connected ? clock.nowMs() : timeOf(status?.disconnectedAt);
      if (seenMs !== undefined && !status?.completed)
        this.#awaitedUntilMs.set(id, Math.min(seenMs, clock.nowMs()) + PATIENCE_MS);
    }
    this.#returnsByMs = new Map(this.#awaitedUntilMs);
    this.#keepRoomOfEndingTasks();
  }

  /** From now on, keeps the room of each task that ends while its framework reconnects. */
  #keepRoomOfEndingTasks(): void {
    const { world, clock, allocation } = this.#options;
    const keepRoomIfJustEnded = (pod: Pod): void => {
      if (!isOfFramework(pod) || !hasEnded(pod) || !hasReclaim(allocation().roles())) return;
      const task = taskViewOf(pod);
      // A finalizer keeps the Pod (`held`) until the framework has acknowledged its end.
      const isUnacknowledged = task.held && clock.nowMs() - (task.terminalAtMs ?? 0) < PATIENCE_MS;
      if (isUnacknowledged && !isLeaving(task) && task.tier !== 'revocable')
        this.#ensureDemand(task.framework)?.keepRoomOf(task);
    };
    for (const pod of world.frameworks.size > 0 ? world.pods.list() : []) keepRoomIfJustEnded(pod);
    world.pods.subscribeToChanges((event) => {
      if (event.kind === 'modified' && !hasEnded(event.previous)) keepRoomIfJustEnded(event.object);
    });
  }

  /**
   * True while a new leader cannot know what its frameworks wait for. One that has not subscribed
   * again seems to want nothing. An idle one that has not yet called SUPPRESS seems to want a task.
   */
  awaitsDemand(): boolean {
    for (const [id, untilMs] of this.#awaitedUntilMs) {
      if (this.#options.clock.nowMs() < untilMs && this.#objectOf(id)) return true;
      this.#awaitedUntilMs.delete(id);
    }
    return false;
  }

  get(key: string): Workload | undefined {
    const object = this.#options.world.frameworks.get(parseJobKey(key));
    return object && this.#workloadOf(object);
  }

  preempting(): readonly Workload[] {
    return preemptingAmong(this.#options.world.frameworks.list()).map(this.#workloadOf);
  }

  keepingRoom(): readonly Workload[] {
    return keepingRoomAmong(this.#options.world.frameworks.list()).map(this.#workloadOf);
  }

  watch(): Watch {
    const { frameworks } = this.#options.world;
    return watch(frameworks, ({ object }) => (isPreempting(object) ? [frameworkKey(object)] : []));
  }

  refresh(): void {
    const { world, clock, trigger } = this.#options;
    for (const [id, object] of byId(world.frameworks.list()))
      this.#ensureDemand(id)?.refresh(object);
    const silent = [...this.#demands.values()].filter(({ isSilent }) => isSilent);
    const roles = [...new Set(silent.flatMap((each) => each.rolesWantedSince(clock.nowMs())))];
    if (isSameList(roles, this.silentRoles)) return;
    this.silentRoles = roles;
    trigger();
  }

  /** Stores the back-offs and task sizes for a new leader, and the condition that advises `spec.taskSize`. */
  async storeHistories(): Promise<void> {
    const { kube, clock, allocation } = this.#options;
    await tryEach(this.#demands, async ([id, demand]) => {
      const object = this.#objectOf(id);
      if (object === undefined) return;
      const isReclaimOn = hasReclaim(allocation().roles());
      const sizes = demand.isSilent && isReclaimOn ? demand.unstoredSizes : new Map();
      const { backOffs } = demand;
      const finishesTasks = this.#finishesTasks.has(id);
      const isStored =
        sizes.size === 0 &&
        isSameList(backOffs, demand.storedBackOffs) &&
        finishesTasks === (object.status?.reclaim?.finishesTasks ?? false);
      const conditions = withAdvice(object, demand, { isReclaimOn, nowMs: clock.nowMs() });
      if (isStored && conditions === undefined) return;
      await writeStatus<FrameworkObject>(kube, FRAMEWORKS, object, {
        ...object.status,
        ...(!isStored && { reclaim: { ...withHistories(object, backOffs, sizes), finishesTasks } }),
        ...(conditions && { conditions }),
      });
      demand.storedBackOffs = backOffs;
      for (const [role, size] of sizes) demand.historyOf(role).storedTask = size;
    });
  }

  waiting(): readonly PendingTask[] {
    return [...this.#demands.values()].flatMap(({ pending }) => pending.map(({ task }) => task));
  }

  /** Handles a REQUEST call. The call has no response, so an event reports an invalid entry. */
  request(id: FrameworkId, tasks: readonly RequestedTask[]): void {
    const object = this.#objectOf(id);
    const member = this.#options.allocation().member(id);
    if (object === undefined || member === undefined) return;
    const entries = tasks
      .slice(0, MAX_REQUESTED)
      .map((task) => readRequested(task, object, member));
    const needs = entries.flatMap((entry) => (entry.ok ? entry.value : []));
    const invalid = entries.find((entry) => !entry.ok);
    const demand = this.#ensureDemand(id);
    const known = new Set(demand?.pending.map(({ task }) => task.instance));
    demand?.request(object, needs);
    for (const { task } of demand?.pending ?? [])
      if (!known.has(task.instance)) this.requested.send(task.group.role);
    if (invalid !== undefined)
      this.#options.recorder.event(
        object,
        'Warning',
        'RequestIgnored',
        `an entry of the REQUEST is ignored, because ${invalid.refusal}`,
      );
  }

  onSubscribe(id: FrameworkId): void {
    this.#demands.get(id)?.noteSubscription();
    // The first offers come before the next pass, which would otherwise create the demand.
    this.#ensureDemand(id);
    const untilMs = this.#awaitedUntilMs.get(id);
    if (untilMs !== undefined)
      this.#awaitedUntilMs.set(id, Math.min(untilMs, this.#options.clock.nowMs() + SUPPRESS_MS));
  }

  onRevive(id: FrameworkId, roles: Iterable<RolePath>): void {
    for (const role of roles) this.#ensureDemand(id)?.noteRevive(role);
  }

  onAnswer(answer: OfferAnswer): void {
    this.#ensureDemand(answer.offers[0].framework)?.noteAnswer(answer);
  }

  /** Returns the roles in which a budget could keep the framework's tasks from being reclaimed. */
  readonly protectedRoles = ({ id, roles }: AllocatorFramework): readonly RolePath[] => {
    const { world } = this.#options;
    const object = world.budgets.size > 0 ? this.#objectOf(id) : undefined;
    return object ? roles.filter((role) => budgetOver(world, object, role) !== undefined) : [];
  };

  #objectOf(id: FrameworkId): FrameworkObject | undefined {
    return byId(this.#options.world.frameworks.list()).get(id);
  }

  #ensureDemand(id: FrameworkId): FrameworkDemand | undefined {
    const object = this.#demands.has(id) ? undefined : this.#objectOf(id);
    if (object !== undefined && id !== NO_ID)
      this.#demands.set(id, new FrameworkDemand(this.#options, object));
    return this.#demands.get(id);
  }

  readonly #workloadOf = (object: FrameworkObject): Workload => {
    const known = this.#workloadByObject.get(object);
    const id = subscriberId(object);
    const demand = this.#demands.get(id);
    const hasSameTasks = known?.pending === (demand?.pending ?? NOT_KNOWN);
    const finishedTasksBefore = known?.deadlineMs !== undefined;
    if (hasSameTasks && finishedTasksBefore === this.#finishesTasks.has(id)) return known;
    const workload = this.#describe(object, demand);
    this.#workloadByObject.set(object, workload);
    return workload;
  };

  #describe(object: FrameworkObject, demand: FrameworkDemand | undefined): Workload {
    const key = frameworkKey(object);
    const id = subscriberId(object);
    const { status = {} } = object;
    const pending = demand?.pending ?? NOT_KNOWN;
    const roles = lazy(() => new Map(pending.map(({ task }) => [task.instance, task.group.role])));
    const role = pending[0]?.task.group.role ?? rolePath(status.reclaim?.role ?? '*');
    const roleOf = (instance: number) =>
      roles().get(instance) ?? storedTasksOf(object).get(instance)?.need.role ?? role;
    return {
      key,
      titleOf: () => frameworkTitleOf(object),
      uid: object.metadata.uid ?? '',
      createdAtMs: timeOf(object.metadata.creationTimestamp),
      object,
      role,
      framework: {
        id,
        roleOf,
        maxOpen: () => demand?.held.maxOpen ?? 1,
        mayHaveWaitedBefore: (sinceMs) => sinceMs < (this.#returnsByMs.get(id) ?? 0),
        outcomeOf: (instance) => demand?.held.outcomes.get(instance),
      },
      tier: frameworkTierOf(object),
      priority: 0,
      // The tasks end by themselves, but at no known time.
      deadlineMs: this.#finishesTasks.has(id) ? () => Number.POSITIVE_INFINITY : undefined,
      pending,
      isPendingKnown: demand !== undefined || id === NO_ID,
      buildPod() {
        throw new Error(`${key} launches its own tasks`);
      },
      requestReport: () => undefined,
      // While its tasks are unknown, a framework that has subscribed may need any instance.
      needs: (instance) => (demand === undefined ? id !== NO_ID : roles().has(instance)),
      records: {
        preemptions: storedPreemptions(object),
        preempted: this.#preempted.get(id) ?? [],
        ...roomRecordsOf(status.reclaim),
      },
      saveRecords: async (records) => {
        // Callers save `preempted` alone. It lives in memory, so only the cached view is dropped.
        if (records.preempted !== undefined) {
          this.#preempted.set(id, records.preempted);
          this.#workloadByObject.delete(object);
          return;
        }
        const backOffs = demand?.backOffs ?? status.reclaim?.backOffs ?? [];
        const reclaim = reclaimStatus(object, records, { roleOf, backOffs });
        await writeStatus<FrameworkObject>(this.#options.kube, FRAMEWORKS, object, {
          ...status,
          reclaim,
        });
      },
    };
  }
}
