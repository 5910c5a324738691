/**
 * Makes room for external frameworks. A framework declares no pending tasks, so Mezzo infers what
 * it needs, frees that room, and offers it to the framework. A pass runs at most once per second:
 *
 * 1. `#refreshInverseOffers` updates the inverse offers, which ask frameworks to stop tasks.
 * 2. `#finishAnswered` ends a preemption once the framework has answered the offer of the freed
 *    room. If the framework left most of that room unused, Mezzo makes no more room for it for a
 *    while. This pause is the *back-off* (`decideBackOff`).
 * 3. `#readOwed` lists the frameworks that are owed room. Such a framework seems to want more room
 *    (`FrameworkWants`), and its role has less than its guarantee or entitlement.
 * 4. `#search` looks for room once a framework has been owed room for `Sharing.afterMs`. It tries
 *    the offer sizes from `decideSizes` until `planOffer` finds victims for one size.
 * 5. `#apply` stores the plan in the Framework's status. The preemption controller then evicts the
 *    victims, and the allocator offers the held room to this framework only.
 *
 * Example: role `spark` has a guarantee of 8 CPUs and uses none of it, while preemptible tasks of
 * role `batch` fill all agents of 4 CPUs. The pass evicts the tasks on one agent, and the Spark
 * framework is offered 4 CPUs. If the framework uses them, a later pass frees a second agent. If it
 * declines, no task is evicted for it during the next 5 minutes.
 */
import { equalJson } from '../../../../../common/model/hash.ts';
import { isEmpty } from '../../../../../common/model/resources.ts';
import type { FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { InverseRequest } from '../../../allocator/inverseOfferBook.ts';
import { PURPOSES } from '../../../capacity/hold.ts';
import { roleTableOf } from '../../../capacity/roleTable.ts';
import type { OfferAnswers } from '../../../offers/offerAnswers.ts';
import type { Terms } from '../../../placement/preemption/rights.ts';
import { tryEach } from '../../../runtime/tryEach.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import { evictionRefusal } from '../../../tasks/taskWrites.ts';
import { preemptsFromMs } from '../../mayPreempt.ts';
import { finished } from '../../records/decideStep.ts';
import { saveChanges } from '../../records/preemptionRecords.ts';
import { type PlannedTask, type PlanTools, record } from '../applyPlans.ts';
import type { GatheredState } from '../gatherPreemption.ts';
import { Pass } from '../pass.ts';
import type { EvictionWarnings } from './evictionWarnings.ts';
import type { FrameworkWants, Want } from './frameworkWants.ts';
import {
  type FrameworkWorkloads,
  frameworkKey,
  openRecordOf,
  reclaimingAmong,
} from './frameworkWorkloads.ts';
import { gatherRequests } from './gatherRequests.ts';
import { planOffer, sharingsOf, sizesOwed } from './planOffer.ts';
import { TaskSizes } from './taskSizes.ts';

/** The dependencies that a pass for frameworks needs in addition to `PlanTools`. */
export interface FrameworkParts {
  readonly workloads: FrameworkWorkloads;
  readonly wants: FrameworkWants;
  readonly warnings: EvictionWarnings;
  readonly answers: Pick<OfferAnswers, 'expectHold'>;
  /** Returns true while Pods are being created on the agent. */
  readonly isLaunchingOn: (agent: string) => boolean;
  /** Requests an allocation cycle. */
  readonly trigger: () => void;
}

const PASS_MS = 1_000;
/** How often Mezzo decides which production tasks to ask frameworks to stop. */
const REQUESTS_MS = 10_000;
/**
 * The pause between two searches for room for one framework. The same pause follows each finished
 * preemption. The framework may have enough room by then, and needs time to say so (a Mesos
 * SUPPRESS call).
 */
const RETRY_MS = 5_000;
/** Maximum number of searches in one pass. The frameworks that were tried longest ago go first. */
const MAX_SEARCHES = 4;

/** A framework whose role has had less than its guarantee or entitlement since `sinceMs`. */
interface Owed {
  readonly want: Want;
  readonly sinceMs: number;
  triedAtMs: number;
}

const keyOf = ({ id, role, pool }: Want): string => `${id} ${role} ${pool}`;

/** Makes room for external frameworks. Each framework has at most one preemption in progress. */
export class FrameworkPasses {
  readonly #tools: PlanTools;
  readonly #parts: FrameworkParts;
  readonly #taskSizes = new TaskSizes();
  #owed: ReadonlyMap<string, Owed> = new Map();
  #requestsAtMs = Number.NEGATIVE_INFINITY;
  #inverseOffers: readonly InverseRequest[] = [];
  #ranAtMs = Number.NEGATIVE_INFINITY;

  constructor(tools: PlanTools, parts: FrameworkParts) {
    this.#tools = tools;
    this.#parts = parts;
  }

  async run(): Promise<void> {
    const { world, clock } = this.#tools;
    this.#refreshInverseOffers();
    if (clock.monotonicMs() - this.#ranAtMs < PASS_MS) return;
    this.#ranAtMs = clock.monotonicMs();
    try {
      await tryEach(reclaimingAmong(world.frameworks.list()), (object) =>
        this.#finishAnswered(object),
      );
    } finally {
      this.#readOwed();
      await this.#search();
    }
  }

  /**
   * Updates the inverse offers, which ask frameworks to stop tasks. If the list has changed,
   * requests an allocation cycle to send or rescind inverse offers.
   */
  #refreshInverseOffers(): void {
    const { warnings, trigger } = this.#parts;
    const nowMs = this.#tools.clock.monotonicMs();
    if (nowMs - this.#requestsAtMs >= REQUESTS_MS) {
      this.#requestsAtMs = nowMs;
      warnings.requests = gatherRequests(this.#tools);
    }
    const inverseOffers = warnings.list();
    if (!equalJson(inverseOffers, this.#inverseOffers)) trigger();
    this.#inverseOffers = inverseOffers;
  }

  async #finishAnswered(object: FrameworkObject): Promise<void> {
    const [open, used] = [openRecordOf(object), this.#parts.workloads.usedOfHold(object)];
    if (open === undefined || used === undefined || this.#parts.isLaunchingOn(open.agent)) return;
    // The framework may just have launched a task. Make `TaskSizes` record the task's size now,
    // because the task may be reclaimed before the next search needs that size.
    this.#taskCpuMillis(object.spec.frameworkId ?? '', object.status?.reclaim?.role ?? '*');
    const nowMs = this.#tools.clock.nowMs();
    const unused = `was not launched on the offer for ${open.agent}; the capacity is offered to all roles again`;
    await saveChanges(this.#tools, frameworkKey(object), [
      isEmpty(used)
        ? finished(open, 'Abandoned', unused, nowMs)
        : finished(open, 'Completed', `was placed on ${open.agent}`, nowMs),
    ]);
  }

  #readOwed(): void {
    const { holds, shares, clock } = this.#tools;
    const owed = new Map<string, Owed>();
    for (const want of this.#parts.wants.refresh(!holds.gathered.isEmpty)) {
      if (sizesOwed(want, shares.now()).length === 0) continue;
      const key = keyOf(want);
      owed.set(key, { sinceMs: clock.nowMs(), triedAtMs: 0, ...this.#owed.get(key), want });
    }
    this.#owed = owed;
  }

  #isDue({ want: { object, role }, sinceMs, triedAtMs }: Owed): boolean {
    const { shares, clock } = this.#tools;
    const endedAtMs = timeOf(object.status?.reclaim?.preemptions.at(-1)?.finishedAt) ?? 0;
    const afterMs = Math.min(...sharingsOf(shares.now(), role).map((sharing) => sharing.afterMs));
    const dueMs = Math.max(sinceMs + afterMs, triedAtMs + RETRY_MS, endedAtMs + RETRY_MS);
    return openRecordOf(object) === undefined && clock.nowMs() >= dueMs;
  }

  /**
   * Searches for room for the frameworks that have waited long enough. Stops after the first plan,
   * because a plan changes the cluster state and the frameworks' demand. Further searches would
   * start from outdated data.
   */
  async #search(): Promise<void> {
    const tools = this.#tools;
    const due = [...this.#owed.values()]
      .filter((owed) => this.#isDue(owed))
      .sort((left, right) => left.triedAtMs - right.triedAtMs);
    if (due.length === 0) return;
    const pass = new Pass(tools, () => []);
    for (const owed of due.slice(0, MAX_SEARCHES)) {
      owed.triedAtMs = tools.clock.nowMs();
      if (await this.#trySizes(pass, owed)) return;
    }
  }

  /**
   * Tries the offer sizes from `sizesOwed` in order, and applies the first plan that it finds.
   * Returns false if room can be made for none of the sizes.
   */
  async #trySizes(pass: Pass, owed: Owed): Promise<boolean> {
    const tools = this.#tools;
    const taskCpuMillis = this.#taskCpuMillis(owed.want.id, owed.want.role);
    const plan = (want: Want, at: number) => {
      const size = this.#sizesOf(want, pass.state(), taskCpuMillis)[at];
      return size && planOffer(tools, pass.state(), want, { size, terms: this.#termsOf(owed) });
    };
    for (const at of this.#sizesOf(owed.want, pass.state(), taskCpuMillis).keys()) {
      if (pass.isSliceOver) await pass.yield();
      let want: Want | undefined = owed.want;
      let planned = plan(want, at);
      if (typeof planned === 'object' && pass.hasYielded) {
        await pass.yield();
        pass.refresh();
        want = this.#parts.wants
          .refresh(!tools.holds.gathered.isEmpty)
          .find((latest) => keyOf(latest) === keyOf(owed.want));
        planned = want && plan(want, at);
      }
      if (want === undefined) return true;
      if (typeof planned === 'object')
        await this.#tools.holds.decided
          .during([planned], () => this.#apply(want, planned, pass.state()))
          .then(planned.displace);
      if (planned !== undefined) return true;
    }
    return false;
  }

  #sizesOf(want: Want, { forecast }: GatheredState, taskCpuMillis: number) {
    const book = forecast.shares ?? this.#tools.shares.now();
    return sizesOwed(want, book, { quota: forecast.quota, taskCpuMillis });
  }

  #taskCpuMillis(framework: string, role: string): number {
    const { allocations } = this.#tools.allocation.snapshot().snapshot;
    return this.#taskSizes.smallestCpuMillis(allocations, framework, role);
  }

  #termsOf({ want, sinceMs }: Owed): Terms {
    const { world, clock, pace, index, delayMs } = this.#tools;
    const { roleOf } = roleTableOf(world.roles.list(), world.quotas.list());
    const fromMs = preemptsFromMs(roleOf.get(want.role), sinceMs, delayMs);
    const nowMs = clock.nowMs();
    return {
      pool: want.pool,
      stopsNothing: fromMs === undefined || nowMs < fromMs,
      times: { sinceMs, nowMs },
      fairShareVictims: pace.left(index.size),
    };
  }

  /**
   * Stores the plan in the Framework's status if every eviction passes a dry run. A plan without
   * victims is stored too, because only a stored plan leads to a back-off if the framework ignores
   * the freed room.
   */
  async #apply({ id, object, role }: Want, planned: PlannedTask, { forecast }: GatheredState) {
    const tools = this.#tools;
    const { workloads, answers, trigger } = this.#parts;
    const { task, plan } = planned;
    for (const victim of plan.victims) {
      const refusal = await evictionRefusal(tools.kube, victim);
      if (refusal !== undefined) return tools.refusedEvictions.add(victim, refusal);
    }
    // Read the Framework again, because its status may have changed during the dry runs.
    const current = tools.world.frameworks.get(object.metadata);
    const { uid, generation } = object.metadata;
    if (!current || current.metadata.uid !== uid || current.metadata.generation !== generation)
      return;
    answers.expectHold(id, role);
    const target = {
      ...task.group,
      purpose: PURPOSES.preemption,
      agent: plan.agent.id,
      instance: 0,
    };
    tools.holds.expect([{ target, state: plan.awaitsQuota ? 'waiting' : 'usable' }]);
    await record(tools, workloads.inRole(current, role), { planned: [planned] }, forecast);
    tools.rescind(plan.rescind);
    trigger();
  }
}
