import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import { commitPlan } from './commitPlan.ts';
import type { Contender } from './decideSearchOrder.ts';
import { type GatheredState, gatherPreemption } from './gatherPreemption.ts';
import type { Pass } from './pass.ts';
import type { RoomPlan } from './planRoom.ts';
import type { PlanTools } from './planTools.ts';

const MAX_WORKLOADS = 32;

/**
 * The plans that a pass has decided and is still storing. The pass goes on meanwhile, so a workload
 * does not wait for the calls of all workloads before it, one after another. Later searches see
 * their assumed holds. If a plan is not stored, the searches that counted on it are repeated.
 *
 * The writes are concurrent, so a plan may be stored although an earlier one fails, whose victims
 * would have left room for both. It therefore evicts nothing until the earlier writes have ended.
 */
export class PlanBatch {
  readonly #tools: PlanTools;
  readonly #pass: Pass;
  /** True if the API server has accepted all plans so far in dry runs. */
  #isAgreed = Promise.resolve(true);
  /** The groups that search again if a plan is not stored. */
  #dependents = new Set<Contender>();
  readonly #conflicted = new Set<string>();

  constructor(tools: PlanTools, pass: Pass) {
    this.#tools = tools;
    this.#pass = pass;
  }

  get size(): number {
    return this.#tools.storing.size;
  }

  get isEmpty(): boolean {
    return this.size === 0;
  }

  /** Whether the plans can join. They cannot if they change more than a hold shows to later searches. */
  takes({ due, isWhole, hasChangedState }: RoomPlan): boolean {
    if (isWhole || hasChangedState || this.size >= MAX_WORKLOADS) return false;
    if (this.isEmpty && due.every(({ plan }) => plan.victims.length === 0)) return false;
    return due.every(
      ({ task: { group }, plan }) =>
        plan.rescind.length === 0 &&
        plan.rule !== 'ReclaimFairShare' &&
        group.offer === undefined &&
        !this.#tools.storing.has(group.jobKey),
    );
  }

  /** Notes a search that has counted on the plans so far. */
  noteSearch(contender: Contender): void {
    if (!this.isEmpty) this.#dependents.add(contender);
  }

  /** Like `commitPlan`. The dry runs begin now, and the write waits for those of the earlier plans. */
  commit(contender: Contender, { due }: RoomPlan, state: GatheredState) {
    const [{ storing }, { jobKey }] = [this.#tools, contender.tasks[0].group];
    const [wasAgreed, agreement] = [this.#isAgreed, Promise.withResolvers<boolean>()];
    const mayStore = async (agreed: number): Promise<boolean> => {
      const isValid = await wasAgreed;
      if (agreed === 0 || (isValid && agreed < due.length)) this.#dependents.delete(contender);
      agreement.resolve(isValid && agreed === due.length);
      return isValid;
    };
    const committed = commitPlan(this.#tools, this.#pass, { planned: due, state, mayStore });
    const own = committed.catch((error: unknown) => this.#noteFailure(contender, error));
    const isStored = Promise.all([own, ...storing.values()]).then(([result, ...earlier]) => {
      if (earlier.every(Boolean)) return result?.stored.length === due.length;
      if (result?.stored.length) this.#endBrokenHolds(jobKey);
      return false;
    });
    this.#isAgreed = Promise.race([agreement.promise, isStored]);
    storing.set(jobKey, isStored);
    return committed;
  }

  /** Checks the holds of a workload after all others, so that no other preemption is blamed. */
  #endBrokenHolds(key: string): void {
    const [{ holds }, { gathered }] = [this.#tools, this.#tools.holds];
    const own = holds.requests().filter(({ jobKey }) => jobKey === key);
    const requests = () => [...holds.requests().filter(({ jobKey }) => jobKey !== key), ...own];
    const { verdicts } = gatherPreemption({ ...this.#tools, holds: { gathered, requests } });
    for (const { target, whyBroken: why } of verdicts)
      for (const hold of own) if (hold === target && why !== undefined) holds.end(hold, { why });
    this.#pass.dropState();
    this.#pass.dropContenders();
  }

  /** A workload's own status write must not cost it its search, so it has a second one in a pass. */
  #noteFailure(contender: Contender, error: unknown): void {
    const { jobKey } = contender.tasks[0].group;
    this.#dependents.delete(contender);
    if (!isKubeError(error, 'conflict') || this.#conflicted.has(jobKey)) return;
    this.#conflicted.add(jobKey);
    this.#dependents = new Set([contender, ...this.#dependents]);
  }

  /** Waits for all plans, and empties the batch. Returns the groups that must search again. */
  async finish(): Promise<readonly Contender[]> {
    const { storing } = this.#tools;
    const stored = await Promise.all(storing.values()).finally(() => storing.clear());
    const again = stored.every(Boolean) ? [] : [...this.#dependents];
    [this.#isAgreed, this.#dependents] = [Promise.resolve(true), new Set()];
    return again;
  }
}
