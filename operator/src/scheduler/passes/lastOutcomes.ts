import type { WaitCause } from '../../../../common/model/causes/waitCause.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { NoPlan } from '../../placement/preemption/noPlan.ts';
import type { Obstacle } from '../obstacles/obstacleTable.ts';
import { needsOf } from '../queue/groupNeeds.ts';
import { queuesOf } from '../queuesOf.ts';
import { openPreemptions } from '../records/preemptionRecords.ts';
import { type Contender, gangSignatureOf, searchKeyOf } from './decideSearchOrder.ts';
import type { GatheredState } from './gatherPreemption.ts';
import { type Outcome, warningOf } from './outcome.ts';
import { forgoesVictims, type RoomPlan } from './planRoom.ts';
import type { PlanTools } from './planTools.ts';

/**
 * Remembers how the last search for room ended for each waiting group (`Contender`). A pass asks
 * here whether a search needs repeating, and a workload asks why preemption does not help it.
 */
export class LastOutcomes {
  /**
   * For each `searchKeyOf`, the obstacle that no eviction can remove, if the group has one. An
   * example is a node selector that matches no node. A pass updates this before its searches.
   */
  readonly hopeless = new Map<string, Obstacle | undefined>();
  readonly #tools: PlanTools;
  /** By `searchKeyOf`. */
  readonly #outcomes = new Map<string, Outcome>();

  // `publish` derives the next three fields from `#outcomes`.
  /** The failed search that each workload was last asked to report. */
  readonly #failureByJob = new Map<string, Outcome>();
  #jobsForgoingVictims: ReadonlySet<string> = new Set();
  #unmetNeeds: ReadonlySet<string | undefined> = new Set();

  constructor(tools: PlanTools) {
    this.#tools = tools;
  }

  has(searchKey: string): boolean {
    return this.#outcomes.has(searchKey);
  }

  /** If the workload's last search for room failed, returns the reason. */
  whyNot(group: TaskGroup): NoPlan | undefined {
    // The key of the group's innermost queue is its `searchKeyOf`.
    const own = this.#outcomes.get(queuesOf(group).at(-1) ?? '');
    // A framework's groups, which have `offer`, may differ even in role: none answers for another.
    if (group.offer) return own?.noPlan;
    // A job may ask about a group that has not searched in this form: a constraint with `perAgent`
    // gives each instance its own group, and a wait narrows the agents of a group.
    return (own ?? this.#failureByJob.get(group.jobKey))?.noPlan;
  }

  /** True if the workload may not preempt now, although evictions would make room for it. */
  forgoesVictims(jobKey: string): boolean {
    return this.#jobsForgoingVictims.has(jobKey);
  }

  /** True if a group with the same needs has searched in vain. */
  hasFailedForEqual(group: TaskGroup): boolean {
    return this.#unmetNeeds.has(needsOf(group).needs);
  }

  /** True if a plan is likely: the group is in the tier production, and has not failed last time. */
  isPromising(contender: Contender): boolean {
    const { noPlan } = this.#outcomes.get(searchKeyOf(contender)) ?? {};
    return contender.tasks[0].group.tier === 'production' && noPlan === undefined;
  }

  /** Returns the group's last outcome, unless time or a change of the group has outdated it. */
  validFor(contender: Contender): Outcome | undefined {
    const outcome = this.#outcomes.get(searchKeyOf(contender));
    // Without a version, the group must search again even if nothing has changed.
    if (outcome?.version === undefined) return undefined;
    const isOutdated =
      (outcome.changesAtMs ?? Number.POSITIVE_INFINITY) <= this.#tools.clock.nowMs() ||
      outcome.unmetNeeds !== needsOf(contender.tasks[0].group).needs ||
      outcome.stopsNothing !== contender.stopsNothing ||
      outcome.isTimed !== this.#tools.workloads.get(outcome.jobKey)?.isTimed ||
      outcome.gangSignature !== gangSignatureOf(contender);
    return isOutdated ? undefined : outcome;
  }

  /** True if the group need not search, because its last search met the same `hopeless` obstacle. */
  isStillHopeless(contender: Contender): boolean {
    const outcome = this.validFor(contender);
    if (outcome?.hopeless === undefined) return false;
    const { jobKey, hopeless, noPlan, countedAtMs } = outcome;
    if (hopeless !== this.hopeless.get(searchKeyOf(contender))) return false;
    if (openPreemptions(this.#tools.workloads, jobKey).length > 0) return false;
    // The reason of a failed search has figures, which must be as new as those of the job's report.
    return noPlan?.kind === 'noAgent' || countedAtMs === this.#tools.obstacles.countedAtMs(jobKey);
  }

  /** Records a search that ran at this `version` of the cluster. */
  noteSearch(
    contender: Contender,
    { state, roomPlan }: { readonly state: GatheredState; readonly roomPlan: RoomPlan },
    version: number,
  ): void {
    const { stopsNothing } = contender;
    const { group } = contender.tasks[0];
    const { jobKey } = group;
    const { plans, noPlan, awaitsOffers, changesAtMs } = roomPlan;
    // A failure holds until the cluster changes, unless an agent has recently refused a Pod of the
    // group. Such a refusal expires with time, even if the cluster stays the same.
    const failsUntilChange = plans.length === 0 && !state.forecast.isRefusedSomewhere(group);
    const key = searchKeyOf(contender);
    const hopeless = this.hopeless.get(key);
    this.#outcomes.set(key, {
      jobKey,
      version: failsUntilChange ? version : undefined,
      noPlan,
      unmetNeeds: failsUntilChange ? needsOf(group).needs : undefined,
      awaitsOffers,
      changesAtMs,
      stopsNothing,
      forgoesVictims: stopsNothing && !hopeless && forgoesVictims(this.#tools, state, group),
      isTimed: this.#tools.workloads.get(jobKey)?.isTimed,
      gangSignature: gangSignatureOf(contender),
      hopeless,
      countedAtMs: this.#tools.obstacles.countedAtMs(jobKey),
    });
  }

  /** Records that the group may not evict for now. The next pass considers the group again. */
  noteBlocked(contender: Contender, cause: WaitCause): void {
    this.#outcomes.set(searchKeyOf(contender), {
      jobKey: contender.tasks[0].group.jobKey,
      version: undefined,
      noPlan: { kind: 'blocked', causes: [cause] },
      awaitsOffers: false,
    });
  }

  /** Forgets the groups that no longer wait. */
  keepOnly(searchKeys: ReadonlySet<string>): void {
    for (const key of this.#outcomes.keys()) if (!searchKeys.has(key)) this.#outcomes.delete(key);
  }

  /** Asks each workload whose reason for waiting has changed to update its status. */
  publish(): void {
    this.#unmetNeeds = new Set(this.#outcomes.values().map(({ unmetNeeds }) => unmetNeeds));
    this.#publishForgoing();
    this.#publishFailures();
  }

  #publishForgoing(): void {
    const { workloads } = this.#tools;
    const wereForgoing = this.#jobsForgoingVictims;
    this.#jobsForgoingVictims = new Set(
      [...this.#outcomes.values()].flatMap((each) => (each.forgoesVictims ? each.jobKey : [])),
    );
    for (const key of [...wereForgoing, ...this.#jobsForgoingVictims])
      if (wereForgoing.has(key) !== this.#jobsForgoingVictims.has(key))
        workloads.get(key)?.requestReport();
  }

  #publishFailures(): void {
    const { workloads, recorder } = this.#tools;
    const failures = new Map<string, Outcome>();
    for (const each of this.#outcomes.values()) if (each.noPlan) failures.set(each.jobKey, each);
    for (const key of new Set([...this.#failureByJob.keys(), ...failures.keys()])) {
      const before = this.#failureByJob.get(key);
      const failure = failures.get(key);
      const warning = warningOf(failure);
      const hasSameCauses = equalJson(failure?.noPlan?.causes, before?.noPlan?.causes);
      // A blocked search gives no warning while mere waiting may bring it more possible victims.
      const beginsToWarn = hasSameCauses && Boolean(warning) && !warningOf(before);
      if (hasSameCauses && !beginsToWarn) continue;
      if (failure === undefined) this.#failureByJob.delete(key);
      else this.#failureByJob.set(key, failure);
      const workload = workloads.get(key);
      workload?.requestReport();
      if (workload !== undefined && warning !== undefined)
        recorder.event(workload.object, 'Warning', 'PreemptionBlocked', warning);
    }
  }
}
