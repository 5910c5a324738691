import { equalJson } from '../../../../common/model/hash.ts';
import { type RolePath, rolePath } from '../../../../common/model/ids.ts';
import type { FrameworkTier, TaskGroup } from '../../../../common/model/job.ts';
import { entryOf, lazy } from '../../../../common/model/memo.ts';
import {
  equal,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  resources as validResources,
} from '../../../../common/model/resources.ts';
import type { FrameworkObject } from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { AllocatorFramework } from '../../allocator/types.ts';
import { isSameList } from '../../capacity/changes.ts';
import { PURPOSES } from '../../capacity/hold.ts';
import { gatherRoles } from '../../capacity/namespaceRoles.ts';
import type { OfferAnswer } from '../../offers/types.ts';
import { mapBound } from '../../sharing/taskClasses.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Demand } from '../workload.ts';
import { AnswerHistory } from './answerHistory.ts';
import type { RoomBackOff } from './decideBackOff.ts';
import { type FrameworkSources, gatherAssumed, runningOf } from './gatherAssumed.ts';
import { HeldOffers, PATIENCE_MS } from './heldOffers.ts';
import {
  frameworkKey,
  frameworkTierOf,
  groupOfNeed,
  type Need,
  restated,
  type Subscriber,
  statedSizeOf,
  subscriberId,
  templateOf,
} from './needs.ts';
import { OfferUse, searchSubjectOf } from './offerUse.ts';
import { lastStoredInstance, storedTasksOf } from './storedRoom.ts';
import { TemplateClaims } from './templateClaims.ts';
import { type HeldOn, type WaitingLine, type WaitingTask, WaitingTasks } from './waitingTasks.ts';

/** A REQUEST expires, so that a forgotten one does not keep nodes or shares for ever. */
export const REQUEST_MS = 600_000;

/**
 * Turns the calls of one framework into pending tasks, so that passes can make room for it.
 *
 * 1. `#tasks` has the entries of its last REQUEST minus its launches since, or else assumed tasks.
 * 2. Tasks with an equal *need* (role, size and template) form a line, which has one task group.
 * 3. `pending` has those tasks of the lines for which room may be made now. While the framework is
 *    disconnected or in a back-off, these are only the tasks that have held room already.
 *
 * Each change ends in `#publish`, which repeats steps 2 and 3. Room is held for a task's number,
 * its `instance`. `HeldOffers` starts a *back-off* when the framework leaves such room unused.
 */
export class FrameworkDemand {
  readonly held: HeldOffers;
  readonly offers: OfferUse;
  storedBackOffs: readonly RoomBackOff[];
  readonly #sources: FrameworkSources;
  readonly #tasks: WaitingTasks;
  readonly #claims: TemplateClaims;
  readonly #histories = new Map<RolePath, AnswerHistory>();
  /** The Framework object, and the allocator's view of it (`member`) from when it was last connected. */
  #subscriber: Subscriber;
  #isConnected = false;
  /**
   * True from a subscription until the framework asks for offers. It counts as disconnected until
   * then, so that it keeps its holds while it first reconciles its tasks with all roles suppressed.
   */
  #isResuming = true;
  #connectedAtMs: number;
  #tier: FrameworkTier | undefined;
  #requestedUntilMs = 0;
  /** The roles in which it wants offers, and since when. */
  #wantedRoles = new Map<RolePath, number>();
  #lines = new Map<Need, WaitingLine>();
  /** Since when each need has waited. It outlives the line, because a launch may be refused. */
  readonly #sinceMs = new WeakMap<Need, number>();
  /** All that the task groups of the lines were built from, apart from their needs. */
  #groupInputs: readonly unknown[] = [];
  /** The result of step 3. The array is replaced only when its content changes. */
  pending: readonly Demand[] = [];

  /** Continues the preemptions and the back-offs that the object has stored. */
  constructor(sources: FrameworkSources, object: FrameworkObject) {
    this.#sources = sources;
    this.#claims = new TemplateClaims(sources);
    this.#subscriber = { object, member: undefined };
    this.#tasks = new WaitingTasks([...storedTasksOf(object).values()], lastStoredInstance(object));
    this.offers = new OfferUse(sources, {
      subscriber: () => this.#subscriber,
      lines: () => this.lines,
      hasRequested: () => this.hasRequested(),
      historyOf: this.historyOf,
    });
    this.held = new HeldOffers(sources, {
      id: subscriberId(object),
      tasks: this.#tasks,
      historyOf: this.historyOf,
      hasRequested: () => this.hasRequested(),
      noteUnrequested: (where, offered) => this.offers.noteUnrequested(where, offered),
      publish: () => this.#publish(),
    });
    this.#tier = object.status?.reclaim?.tier;
    this.#connectedAtMs = sources.clock.nowMs();
    this.storedBackOffs = object.status?.reclaim?.backOffs ?? [];
    for (const backOff of this.storedBackOffs)
      this.historyOf(rolePath(backOff.role)).backOff = backOff;
    for (const { role, resources } of object.status?.reclaim?.lastTasks ?? [])
      this.historyOf(rolePath(role)).storedTask = parseResources(resources);
    this.refresh(object);
  }

  /** Unlike `pending`, this includes the tasks in a back-off. It is empty while disconnected. */
  get lines(): readonly WaitingLine[] {
    return this.#isConnected ? [...this.#lines.values()] : [];
  }

  get tier(): FrameworkTier {
    return frameworkTierOf(this.#subscriber.object);
  }

  get statedSize(): Resources | undefined {
    return statedSizeOf(this.#subscriber.object);
  }

  get backOffs(): readonly RoomBackOff[] {
    return [...this.#histories.values()].flatMap(({ backOff }) => backOff ?? []);
  }

  readonly historyOf = (role: RolePath): AnswerHistory =>
    entryOf(this.#histories, role, () => new AnswerHistory(role, this.#sources.clock));

  noteSubscription(): void {
    this.#isResuming = true;
    for (const history of this.#histories.values()) history.forgetUnused();
  }

  noteRevive(role: RolePath): void {
    this.historyOf(role).noteRevive(this.held.list().some((hold) => hold.role === role));
  }

  request(object: FrameworkObject, needs: readonly Need[]): void {
    this.#requestedUntilMs = this.#sources.clock.nowMs() + REQUEST_MS;
    this.#tasks.replace(needs, this.#readHeldAgents());
    this.refresh(object);
  }

  noteAnswer(answer: OfferAnswer): void {
    const [offer] = answer.offers;
    const tasksBefore = this.#tasks.all;
    const heldOn = lazy(() => this.#readHeldAgents());
    this.held.noteAnswer(answer, this.offers.poolOf(offer), (instance) => heldOn()(instance));
    this.offers.noteAnswer(answer);
    if (this.#tasks.all === tasksBefore) return;
    // After a declined offer Mezzo may have given up. Refresh now, or a running pass would make the
    // room again.
    if (answer.launches.length === 0) this.refresh(this.#subscriber.object);
    else this.#publish();
  }

  /**
   * Holds the room of a task that ends while the framework reconnects, for an equal waiting task, its
   * *heir*. Other roles would otherwise take that room out of turn, and be reclaimed later. A new
   * leader does not know the waiting tasks yet, and assumes an heir.
   */
  keepRoomOf({ agent, role, resources, framework }: TaskView): void {
    const { object, member } = this.#subscriber;
    const isAway = this.#isResuming || this.#sources.allocation().member(framework) === undefined;
    if (!isAway || this.#isGone()) return;
    // Accumulated room would not have come back to the framework if it had been connected.
    // `() => false` includes the places whose instance has another hold too.
    const accumulations = this.#sources.holds().accumulated.accumulations(() => false);
    if (accumulations.some(({ places }) => places.some((place) => place.agent === agent))) return;
    const heldOn = this.#readHeldAgents();
    const isHeir = ({ need, instance }: WaitingTask): boolean =>
      need.role === role &&
      equal(need.resources, resources) &&
      (need.agent ?? agent) === agent &&
      !heldOn(instance);
    const knowsNoTasks = member === undefined && !this.hasRequested();
    const heir = knowsNoTasks
      ? this.#tasks.add({ role, resources, revocable: NO_RESOURCES, source: 'lastTask' })
      : this.#tasks.all.find(isHeir);
    if (heir === undefined) return;
    const holder = {
      role,
      tier: this.tier,
      jobKey: frameworkKey(object),
      instance: heir.instance,
      framework,
    };
    // The heir must be pending before its hold exists, so publish it as if it had the hold.
    const heldOnWithHeir: HeldOn = (instance) =>
      instance === heir.instance ? agent : heldOn(instance);
    this.#publish(() => heldOnWithHeir);
    this.#sources
      .holds()
      .comingRoom.add({ ...holder, purpose: PURPOSES.comingRoom, agent, resources, victims: [] });
  }

  /** Reads what changes without a call of the framework. Each pass begins with this. */
  refresh(object: FrameworkObject): void {
    const subscribed = this.#sources.allocation().member(subscriberId(object));
    this.#refreshHistories(object, subscribed);
    if (this.#isResuming && subscribed && wantsOffers(subscribed)) this.#isResuming = false;
    const member = this.#isResuming ? undefined : subscribed;
    this.#subscriber = { object, member: member ?? this.#subscriber.member };
    this.#isConnected = member !== undefined;
    // Room that was made for another tier is given up: a hold ends when its task gets a new number.
    if (this.#tier !== frameworkTierOf(object)) this.#tasks.renumber(() => true);
    this.#tier = frameworkTierOf(object);
    if (member !== undefined) {
      this.#connectedAtMs = this.#sources.clock.nowMs();
      this.#updateWantedRoles(member);
      this.offers.noteOverdue();
      this.held.expire();
      if (!this.hasRequested()) this.#assume(member);
    }
    this.#claims.refresh(object, (name) =>
      this.#tasks.all.some(({ need }) => templateOf(object, need) === name),
    );
    this.#publish();
  }

  /** False if the framework has recently declined an offer in which the group's task fitted. */
  isLikelyToStart(group: TaskGroup): boolean {
    const need = this.lines.find((line) => line.group === group)?.need;
    return need !== undefined && !this.historyOf(need.role).isPassedOver(need);
  }

  /** True if it has said what it needs neither by a REQUEST nor by `spec.taskSize`. */
  get isSilent(): boolean {
    return this.statedSize === undefined && !this.hasRequested();
  }

  /** The roles in which it has asked for offers since this time. */
  rolesWantedSince(atMs: number): readonly RolePath[] {
    const wanted = this.#isConnected ? [...this.#wantedRoles] : [];
    return wanted.flatMap(([role, sinceMs]) => (sinceMs <= atMs ? role : []));
  }

  /** The sizes of last tasks that the status lacks. While tasks run, a new leader can read theirs. */
  get unstoredSizes(): ReadonlyMap<RolePath, Resources> {
    const sizes = new Map<RolePath, Resources>();
    for (const [role, { lastTask, storedTask }] of this.#histories)
      if (lastTask && !equalJson(lastTask, storedTask) && this.#runningIn(role).tasks === 0)
        sizes.set(role, lastTask);
    return sizes;
  }

  hasRequested(): boolean {
    return this.#sources.clock.nowMs() < this.#requestedUntilMs;
  }

  #refreshHistories(object: FrameworkObject, subscribed: AllocatorFramework | undefined): void {
    for (const role of subscribed?.roles ?? []) this.#inferLastTask(role);
    for (const role of subscribed?.suppressedRoles ?? []) this.historyOf(role).noteSuppressed();
    for (const history of this.#histories.values())
      history.forgetSearchUnlessOf(searchSubjectOf(object));
  }

  #updateWantedRoles({ roles, suppressedRoles }: AllocatorFramework): void {
    const former = this.#wantedRoles;
    const suppressed = new Set(suppressedRoles);
    const nowMs = this.#sources.clock.nowMs();
    this.#wantedRoles = new Map(
      roles
        .filter((role) => !suppressed.has(role))
        .map((role) => [role, former.get(role) ?? nowMs]),
    );
    for (const role of this.#histories.keys())
      if (!suppressed.has(role) && !this.#wantedRoles.has(role)) this.#histories.delete(role);
  }

  /** Assumes `maxOpen` tasks in each role. One with a hold stays if `spec.taskSize` fits in it. */
  #assume(member: AllocatorFramework): void {
    const heldOn = this.#readHeldAgents();
    const held = this.#tasks.all.filter(({ instance }) => heldOn(instance) !== undefined);
    const awaitsSuppress = this.#sources.clock.nowMs() < this.held.assumesFromMs;
    const needs = [...this.#wantedRoles.keys()].flatMap((role) => {
      const needsWithHold = held.flatMap(({ need }) =>
        need.role === role ? (restated(need, this.statedSize) ?? []) : [],
      );
      const client = { member, role, history: this.historyOf(role), stated: this.statedSize };
      const need = awaitsSuppress ? undefined : gatherAssumed(this.#sources, client);
      const missing = this.held.maxOpen - needsWithHold.length;
      return need
        ? needsWithHold.concat(Array.from({ length: missing }, () => need))
        : needsWithHold;
    });
    this.#tasks.replace(needs, heldOn);
  }

  /** A new leader has seen no launch, so it takes the mean of the running tasks for the last one. */
  #inferLastTask(role: RolePath): void {
    const history = this.historyOf(role);
    if (history.lastTask !== undefined) return;
    const { tasks, allocated, revocable } = this.#runningIn(role);
    history.hasBorrowed ||= !isEmpty(revocable) && !allocated['cpus'];
    history.lastTask =
      tasks > 0 && isEmpty(revocable) && !isEmpty(allocated)
        ? validResources(mapBound(allocated, (amount) => Math.floor(amount / tasks)))
        : history.storedTask;
  }

  #runningIn(role: RolePath) {
    return runningOf(this.#sources.world, subscriberId(this.#subscriber.object), role);
  }

  #isGone(): boolean {
    const awayMs = this.#sources.clock.nowMs() - this.#connectedAtMs;
    return this.#subscriber.object.status?.completed === true || awayMs > PATIENCE_MS;
  }

  /** Rebuilds the lines and `pending`. Unchanged groups and tasks keep their objects, which are cache keys. */
  #publish(heldOn = lazy(() => this.#readHeldAgents())): void {
    this.#rebuildLines();
    const lines = this.#isGone() ? [] : [...this.#lines.values()];
    const pending = lines.flatMap((line) => this.#demandsOf(line, heldOn));
    if (isSameList(pending, this.pending)) return;
    this.held.noteWithdrawn(pending);
    this.pending = pending;
  }

  #rebuildLines(): void {
    const { world, clock } = this.#sources;
    const { object, member } = this.#subscriber;
    const { added } = this.held;
    const claims = object.spec.templates?.map(({ name }) => this.#claims.rulesOf(name));
    const inputs = [object.metadata.generation, member, added, claims, world.budgets.list()];
    const former = this.#lines;
    const canReuseGroups = equalJson(inputs, this.#groupInputs);
    this.#lines = new Map();
    this.#groupInputs = inputs;
    for (const [need, tasks] of Map.groupBy(this.#tasks.all, (task) => task.need)) {
      if (member !== undefined && !this.#wantedRoles.has(need.role)) {
        this.#sinceMs.delete(need);
        continue;
      }
      const line = former.get(need);
      const group =
        line && canReuseGroups
          ? line.group
          : groupOfNeed(world, this.#subscriber, need, {
              added,
              claims: this.#claims.rulesOf(templateOf(object, need)),
            });
      // An assumed task has waited for as long as the framework has wanted offers in its role.
      const wantedMs = need.source === 'requested' ? undefined : this.#wantedRoles.get(need.role);
      const sinceMs = wantedMs ?? entryOf(this.#sinceMs, need, () => clock.nowMs());
      this.#lines.set(need, { need, group, tasks, sinceMs });
    }
  }

  #demandsOf(
    { need, group, tasks, sinceMs }: WaitingLine,
    heldOn: () => HeldOn,
  ): readonly Demand[] {
    const tiers = gatherRoles(this.#sources.world).get(group.role)?.spec.tiers;
    if (tiers?.includes(group.tier) === false) return [];
    // The rules are undefined while the template's claims are unread or unusable.
    const getsRoom =
      this.#isConnected &&
      this.#claims.rulesOf(templateOf(this.#subscriber.object, need)) !== undefined &&
      this.historyOf(group.role).pausedUntilMs === undefined;
    const name = this.#subscriber.object.metadata.name.slice(0, 200);
    return tasks
      .filter(({ instance }) => getsRoom || heldOn()(instance) !== undefined)
      .map((waiting) => {
        const known = demandByTask.get(waiting);
        const { instance } = waiting;
        if (known?.task.group === group && known.task.sinceMs === sinceMs) return known;
        const task = {
          group,
          instance,
          generation: 0,
          // Equal tasks are served in the order of their names.
          podName: `${name}-offer-${String(instance).padStart(6, '0')}`,
          sinceMs,
        };
        const demand = { task, notBeforeMs: undefined, templateHash: '' };
        demandByTask.set(waiting, demand);
        return demand;
      });
  }

  #readHeldAgents(): HeldOn {
    const { object } = this.#subscriber;
    const stored = storedTasksOf(this.#sources.world.frameworks.get(object.metadata) ?? object);
    const held = new Map(this.held.list().map(({ instance, agent }) => [instance, agent]));
    return (instance) => held.get(instance) ?? stored.get(instance)?.agent;
  }
}

/** Returns the lines that count as waiting work, oldest first. An assumed task may not exist. */
export const requestedLines = (demand: FrameworkDemand | undefined): readonly WaitingLine[] =>
  (demand?.lines ?? [])
    .filter(({ group }) => !group.offer?.isAssumed)
    .sort((left, right) => left.sinceMs - right.sinceMs);

export const countTasks = (lines: readonly WaitingLine[]): number =>
  lines.reduce((sum, { tasks }) => sum + tasks.length, 0);

const wantsOffers = ({ roles, suppressedRoles }: AllocatorFramework): boolean =>
  roles.some((role) => !suppressedRoles.includes(role));

const demandByTask = new WeakMap<WaitingTask, Demand>();
