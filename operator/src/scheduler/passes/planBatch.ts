import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import { commitPlan } from './commitPlan.ts';
import type { Contender } from './decideSearchOrder.ts';
import type { GatheredState } from './gatherPreemption.ts';
import type { Pass } from './pass.ts';
import type { RoomPlan } from './planRoom.ts';
import type { PlanTools } from './planTools.ts';

const MAX_WORKLOADS = 32;

interface Entry {
  readonly jobKey: string;
  /** True if all these plans are stored, and all earlier ones. */
  readonly isStored: Promise<boolean>;
}

/**
 * The plans that a pass has decided and is still storing. The pass goes on meanwhile, so a workload
 * does not wait for the dry runs of all workloads before it. Later searches see their assumed
 * holds. If a plan is not stored, the searches that counted on it are repeated.
 */
export class PlanBatch {
  readonly #tools: PlanTools;
  readonly #pass: Pass;
  #entries: Entry[] = [];
  /** The groups that search again if a plan is not stored. */
  #dependents = new Set<Contender>();
  readonly #conflicted = new Set<string>();

  constructor(tools: PlanTools, pass: Pass) {
    this.#tools = tools;
    this.#pass = pass;
  }

  get size(): number {
    return this.#entries.length;
  }

  /** Whether the plans can join. They cannot if they change more than a hold shows to later searches. */
  takes({ due, isWhole, hasChangedState }: RoomPlan): boolean {
    if (isWhole || hasChangedState || this.#entries.length >= MAX_WORKLOADS) return false;
    if (this.size === 0 && due.every(({ plan }) => plan.victims.length === 0)) return false;
    return due.every(
      ({ task: { group }, plan }) =>
        plan.rescind.length === 0 &&
        plan.rule !== 'ReclaimFairShare' &&
        group.offer === undefined &&
        this.#entries.every(({ jobKey }) => jobKey !== group.jobKey),
    );
  }

  /** Notes a search that has counted on the plans so far. */
  noteSearch(contender: Contender): void {
    if (this.size > 0) this.#dependents.add(contender);
  }

  /** Like `commitPlan`. The dry runs begin now, and the write waits for the earlier plans. */
  commit(contender: Contender, { due }: RoomPlan, state: GatheredState) {
    const previous = this.#entries.at(-1)?.isStored ?? Promise.resolve(true);
    let isComplete = false;
    const mayStore = async (agreed: number): Promise<boolean> => {
      const isValid = await previous;
      if (isValid || agreed === 0) this.#dependents.delete(contender);
      isComplete = isValid && agreed === due.length;
      return isValid;
    };
    const committed = commitPlan(this.#tools, this.#pass, { planned: due, state, mayStore });
    const isStored = committed.then(
      () => isComplete,
      (error: unknown) => {
        this.#noteFailure(contender, error);
        return false;
      },
    );
    this.#entries.push({ jobKey: contender.tasks[0].group.jobKey, isStored });
    return committed;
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
    const stored = await Promise.all(this.#entries.map(({ isStored }) => isStored));
    const again = stored.every(Boolean) ? [] : [...this.#dependents];
    [this.#entries, this.#dependents] = [[], new Set()];
    return again;
  }
}
