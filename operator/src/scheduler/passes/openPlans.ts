import type { PendingTask } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { commonAncestor } from '../../../../common/model/rolePaths.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import { holdKey, holdKeyFor } from '../../capacity/hold.ts';
import { GUARANTEE_CHECKS } from '../../placement/quotaChecks.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import type { PlannedRoom } from '../holds/assumedHolds.ts';
import { needsOf } from '../queue/groupNeeds.ts';
import type { Committed, Plan } from './plan.ts';
import type { Wake } from './repeatPasses.ts';

/** A namespace has at most this many open plans. As many workloads carry out their plans at a time. */
export const MAX_PER_NAMESPACE = 32;

interface OpenPlan {
  /** The search's model of the cluster. Later searches in the same object have seen this plan. */
  readonly state: Plan['state'];
  readonly rooms: readonly PlannedRoom[];
  readonly isStored: Promise<boolean>;
  /** The roles that had to put off a search, and get a pass once this plan has ended. */
  readonly postponedRoles: Set<string>;
}

/**
 * - `stored`: all tasks of the plan have their holds.
 * - `outdated`: the plan counted on an earlier one that was not stored. Its role searches again.
 * - `conflicted`: the write met its first conflict, which is routine. Its role searches again.
 * - `failed`: any other end. The workload does not search before the next pass for all roles.
 */
type PlanEnd = 'stored' | 'outdated' | 'conflicted' | 'failed';

/**
 * A preemption plan is *open* from its decision until it is stored in the workload's status, or
 * given up. That takes several calls to the API server, and a pass does not wait for them: its next
 * searches assume that the open plans will be stored. This class keeps that safe. A plan is written
 * only after the earlier plans that it counts on, and if one of those fails, its role searches again.
 *
 * Example: plan A evicts a task of 4 CPUs, and needs only 3. Plan B takes the fourth CPU. If the
 * eviction is refused in its dry run, A is not stored, and so B must not be stored either.
 */
export class OpenPlans {
  /** Increases whenever searches have assumed a plan that was then not stored. */
  version = 0;
  readonly #wake: (wake: Wake) => void;
  /** By workload, the oldest first. A workload has at most one open plan. */
  readonly #open = new Map<string, OpenPlan>();
  /** The roles that have searched while a plan was open. They search again if a plan is not stored. */
  readonly #searchedRoles = new Set<string>();
  readonly #failures = new Map<string, 'conflicted' | 'failed'>();

  constructor(wake: (wake: Wake) => void) {
    this.#wake = wake;
  }

  has(jobKey: string): boolean {
    return this.#open.has(jobKey);
  }

  /**
   * Call this before a search for these tasks of one workload, and search only if it returns true.
   * It notes their role, so that the end of an open plan can start another pass for that role.
   */
  requestSearch(tasks: readonly PendingTask[]): boolean {
    if (tasks[0] === undefined) return false;
    const { jobKey, role } = tasks[0].group;
    const ownPlan = this.#open.get(jobKey);
    const alreadyPlanned = new Set(ownPlan?.rooms.map(holdKey));
    if (tasks.every((task) => alreadyPlanned.has(holdKeyFor(task)))) return false;
    const mustEndFirst = ownPlan ?? this.#planThatFillsNamespaceOf(jobKey);
    if (mustEndFirst) {
      mustEndFirst.postponedRoles.add(role);
      return false;
    }
    if (this.#open.size > 0) this.#searchedRoles.add(role);
    return this.#failures.get(jobKey) !== 'failed';
  }

  /** If the namespace has reached `MAX_PER_NAMESPACE`, returns the plan that should free a place. */
  #planThatFillsNamespaceOf(jobKey: string): OpenPlan | undefined {
    const { namespace } = parseJobKey(jobKey);
    const keys = [...this.#open.keys()].filter((key) => parseJobKey(key).namespace === namespace);
    if (keys.length < MAX_PER_NAMESPACE) return undefined;
    return this.#open.get(keys[keys.length - MAX_PER_NAMESPACE] as string);
  }

  /** Each pass for all roles calls this, so a workload whose plans fail tries once in such a pass. */
  forgetFailures(): void {
    this.#failures.clear();
  }

  /** Waits until each plan that is open now has been stored or given up. */
  async waitForAll(): Promise<void> {
    await Promise.all(this.#open.values().map(({ isStored }) => isStored));
  }

  /**
   * Keeps a plan open while `store` runs. No `await` may lie between the decision and this call.
   * `store` must write only if `isValid` resolves to true: the plans that it counts on are stored.
   */
  async track(
    plan: Plan,
    rooms: readonly PlannedRoom[],
    store: (isValid: Promise<boolean>) => Promise<Committed>,
  ): Promise<Committed> {
    const { jobKey, role } = rooms[0] as PlannedRoom;
    const countedOn = [...this.#open.values()].filter((earlier) => countsOn(plan, rooms, earlier));
    const isValid = Promise.all(
      countedOn.map((earlier) => {
        const hasSeenItsHolds = hasSeenHoldsOf(plan, earlier);
        return earlier.isStored.then((isStored) => isStored && hasSeenItsHolds);
      }),
    ).then((all) => all.every(Boolean));
    const { promise: isStored, resolve } = Promise.withResolvers<boolean>();
    const postponedRoles = new Set<string>();
    this.#open.set(jobKey, { state: plan.state, rooms, isStored, postponedRoles });
    let end: PlanEnd = 'failed';
    try {
      const committed = await store(isValid);
      if (committed.stored.length === plan.planned.length) end = 'stored';
      else if (committed.isOutdated) end = 'outdated';
      return committed;
    } catch (error) {
      if (isKubeError(error, 'conflict') && !this.#failures.has(jobKey)) end = 'conflicted';
      throw error;
    } finally {
      this.#close({ jobKey, role, postponedRoles }, end);
      resolve(end === 'stored');
    }
  }

  /** Forgets a plan, and asks for the passes that its end makes necessary. */
  #close(
    { jobKey, role, postponedRoles }: { jobKey: string; role: string; postponedRoles: Set<string> },
    end: PlanEnd,
  ): void {
    this.#open.delete(jobKey);
    if (end === 'conflicted' || end === 'failed') this.#failures.set(jobKey, end);
    const misledRoles = end === 'stored' ? [] : [...this.#searchedRoles];
    if (misledRoles.length > 0) this.version += 1;
    const ownRetry = end === 'conflicted' || end === 'outdated' ? [role] : [];
    if (end === 'stored') this.#wake({ kind: 'checkHolds' });
    for (const each of [...misledRoles, ...ownRetry, ...postponedRoles])
      this.#wake({ kind: 'search', role: each });
    if (this.#open.size === 0) this.#searchedRoles.clear();
  }
}

/**
 * True if the search for a plan had all holds of the earlier plan in its forecast, at their full
 * size. That is not so if the earlier plan takes the room of other holds, which end only once it is stored.
 */
const hasSeenHoldsOf = ({ state }: Plan, earlier: OpenPlan): boolean =>
  state === earlier.state ||
  earlier.rooms.map(holdKey).every((key) => state.placed.has(key) && !state.partial.has(key));

/** True if the plan may depend on what `earlier` changes: room, the places of Pods, or quota. */
function countsOn(plan: Plan, rooms: readonly PlannedRoom[], earlier: OpenPlan) {
  const { forecast } = plan.state;
  const victims = earlier.rooms.flatMap((room) => room.victims);
  const changes = [...earlier.rooms, ...victims];
  const changedAgents = new Set(changes.map(({ agent }) => agent));
  if (rooms.some(({ agent }) => changedAgents.has(agent))) return true;
  // The anti-affinity of a victim may keep a task from other agents than the victim's own.
  if (victims.some(({ pod }) => seenPodOf(pod).placement.podAntiAffinity.length > 0)) return true;
  const mayMisjudgeQuota = forecast.quota !== undefined && !hasSeenHoldsOf(plan, earlier);
  return plan.planned.some(({ task: { group }, plan: { agent, awaitsQuota } }) => {
    // A spread or an affinity counts the Pods on other agents too.
    if (needsOf(group).countsPods) return true;
    if (!awaitsQuota && !mayMisjudgeQuota) return false;
    // Roles with a common ancestor may share a limit. Other roles affect each other by guarantees.
    if (changes.some(({ role }) => commonAncestor(role, group.role) !== undefined)) return true;
    return forecast.awaitsQuota(agent, group, GUARANTEE_CHECKS);
  });
}
