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

/** Wakes a pass that searches for no role, because a hold may have become usable. */
export const ONLY_HOLDS = '';
/** The number of workloads whose plans are stored at a time, or carried out. */
export const MAX_PER_NAMESPACE = 32;

interface OpenPlan {
  readonly state: Plan['state'];
  readonly rooms: readonly PlannedRoom[];
  readonly isStored: Promise<boolean>;
  /** The roles that search once this plan has ended. */
  readonly postponed: Set<string>;
}

/**
 * The plans that are decided, and are still being asked for and stored: one for each workload. Later
 * searches see their assumed holds. A plan is written after those that it counts on, and if one of
 * these is not stored, its role searches again.
 */
export class OpenPlans {
  /** Increases whenever searches have seen a plan that was then not stored. */
  version = 0;
  readonly #wake: (role: string) => void;
  readonly #open = new Map<string, OpenPlan>();
  /** The roles that have searched while a plan was open. */
  readonly #searched = new Set<string>();
  /** The workloads whose plans have failed since `forgetFailures`. A first conflict is routine. */
  readonly #failed = new Map<string, 'conflicted' | 'resting'>();

  constructor(wake: (role: string) => void) {
    this.#wake = wake;
  }

  has(jobKey: string): boolean {
    return this.#open.has(jobKey);
  }

  /** Whether the tasks may search now. If they must wait for another plan, its end wakes their role. */
  admit(tasks: readonly PendingTask[]): boolean {
    if (tasks[0] === undefined) return false;
    const { jobKey, role } = tasks[0].group;
    const own = new Set(this.#open.get(jobKey)?.rooms.map(holdKey));
    if (tasks.every((task) => own.has(holdKeyFor(task)))) return false;
    const { namespace } = parseJobKey(jobKey);
    const beside = [...this.#open.keys()].filter((key) => parseJobKey(key).namespace === namespace);
    const awaited = own.size > 0 ? jobKey : beside.at(-MAX_PER_NAMESPACE);
    if (awaited) this.#open.get(awaited)?.postponed.add(role);
    else if (this.#open.size > 0) this.#searched.add(role);
    return !awaited && this.#failed.get(jobKey) !== 'resting';
  }

  /** Each pass for all roles calls this, so a failing workload tries once in such a pass. */
  forgetFailures(): void {
    this.#failed.clear();
  }

  async ended(): Promise<void> {
    await Promise.all(this.#open.values().map(({ isStored }) => isStored));
  }

  /** Call it in the same step as the decision. `store` must not write unless `isValid`. */
  async during(
    plan: Plan,
    rooms: readonly PlannedRoom[],
    store: (isValid: Promise<boolean>) => Promise<Committed>,
  ): Promise<Committed> {
    const { jobKey, role } = rooms[0] as PlannedRoom;
    const earlier = [...this.#open.values()].filter((other) => countsOn(plan, rooms, other));
    const isValid = Promise.all(
      earlier.map((other) => {
        const isSeen = hasSeen(plan, other);
        return other.isStored.then((isStored) => isStored && isSeen);
      }),
    ).then((all) => all.every(Boolean));
    const { promise: isStored, resolve } = Promise.withResolvers<boolean>();
    const [searched, postponed] = [this.#searched, new Set<string>()];
    this.#open.set(jobKey, { state: plan.state, rooms, isStored, postponed });
    let end: 'stored' | 'outdated' | 'conflicted' | 'resting' = 'resting';
    try {
      const committed = await store(isValid);
      if (committed.stored.length === plan.planned.length) end = 'stored';
      else if (committed.isOutdated) end = 'outdated';
      return committed;
    } catch (error) {
      if (isKubeError(error, 'conflict') && !this.#failed.has(jobKey)) end = 'conflicted';
      throw error;
    } finally {
      this.#open.delete(jobKey);
      if (end === 'conflicted' || end === 'resting') this.#failed.set(jobKey, end);
      if (end !== 'stored' && searched.size > 0) this.version += 1;
      const again = end === 'stored' ? [ONLY_HOLDS] : [...searched];
      if (end === 'conflicted' || end === 'outdated') again.push(role);
      for (const each of [...again, ...postponed]) this.#wake(each);
      if (this.#open.size === 0) searched.clear();
      resolve(end === 'stored');
    }
  }
}

/** False if the search had a wrong picture of the earlier plan, because that replaces other holds. */
const hasSeen = ({ state }: Plan, earlier: OpenPlan): boolean =>
  state === earlier.state ||
  earlier.rooms.map(holdKey).every((key) => state.placed.has(key) && !state.partial.has(key));

/** True if the plan may need what `earlier` frees: room on an agent, a place under a rule, or quota. */
function countsOn(plan: Plan, rooms: readonly PlannedRoom[], earlier: OpenPlan) {
  const { forecast } = plan.state;
  const victims = earlier.rooms.flatMap((room) => room.victims);
  const changed = [...earlier.rooms, ...victims];
  const agents = new Set(changed.map(({ agent }) => agent));
  if (rooms.some(({ agent }) => agents.has(agent))) return true;
  if (victims.some(({ pod }) => seenPodOf(pod).placement.podAntiAffinity.length > 0)) return true;
  const isUnseen = forecast.quota !== undefined && !hasSeen(plan, earlier);
  return plan.planned.some(({ task: { group }, plan: { agent, awaitsQuota } }) => {
    if (needsOf(group).countsPods) return true;
    if (!awaitsQuota && !isUnseen) return false;
    if (changed.some(({ role }) => commonAncestor(role, group.role) !== undefined)) return true;
    return forecast.awaitsQuota(agent, group, GUARANTEE_CHECKS);
  });
}
