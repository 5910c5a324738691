import { nextSlice } from '../../runtime/inSlices.ts';
import { turnBudgetOf } from '../../runtime/turnBudget.ts';
import type { PlanTools } from './applyPlans.ts';
import type { Contender } from './decideTurns.ts';
import { type GatheredState, gatherPreemption } from './gatherPreemption.ts';

/** Production tasks wait for a pass, so it gets more of a turn than other background work. */
const PASS_WEIGHT = 4;

/**
 * The cluster as one pass sees it. The pass lets other work run between its decisions, and keeps
 * deciding from what it read before. It must call `refresh` and decide again before it applies anything.
 */
export class Pass {
  readonly #tools: PlanTools;
  readonly #readContenders: () => readonly Contender[];
  #state:
    | { readonly of: GatheredState; readonly slice: number; readonly changes: number }
    | undefined;
  #contenders: { readonly all: readonly Contender[]; readonly slice: number } | undefined;
  #slice = 0;
  #sliceStartMs: number;
  #formerVisits = 0;

  constructor(tools: PlanTools, readContenders: () => readonly Contender[]) {
    this.#tools = tools;
    this.#readContenders = readContenders;
    this.#sliceStartMs = tools.clock.monotonicMs();
  }

  state(): GatheredState {
    const { index, refusedEvictions } = this.#tools;
    if (this.#state?.changes === index.changes) return this.#state.of;
    this.dropState();
    const of = gatherPreemption(this.#tools, refusedEvictions.current());
    this.#state = { of, slice: this.#slice, changes: index.changes };
    return of;
  }

  /** Every write outdates the state. */
  dropState(): void {
    this.#formerVisits = this.visits;
    this.#state = undefined;
  }

  /** The number of agents and tasks that all decisions have examined so far. */
  get visits(): number {
    return this.#formerVisits + (this.#state?.of.forecast.visits ?? 0);
  }

  contenders(): readonly Contender[] {
    return (this.#contenders ??= { all: this.#readContenders(), slice: this.#slice }).all;
  }

  dropContenders(): void {
    this.#contenders = undefined;
  }

  /** Returns a contender as it was last read, or undefined if its tasks no longer need room. */
  latest(contender: Contender): Contender | undefined {
    const [all, queue] = [this.contenders(), contender.queues.at(-1)];
    return all.includes(contender) ? contender : all.find(({ queues }) => queues.at(-1) === queue);
  }

  /** True if other work has run since the state or the contenders were read. */
  get isAged(): boolean {
    return [this.#state, this.#contenders].some((it) => it && it.slice !== this.#slice);
  }

  get hasYielded(): boolean {
    return this.#slice > 0;
  }

  /** Drops what has aged, so that it is read again. */
  refresh(): void {
    if (this.#state?.slice !== this.#slice) this.dropState();
    if (this.#contenders?.slice !== this.#slice) this.dropContenders();
  }

  /**
   * True once half of `sliceMs` is used, because the next decision may take the other half. Slices
   * after the first also continue while the `TurnBudget` has time left.
   */
  get isSliceOver(): boolean {
    const { clock, sliceMs = Number.POSITIVE_INFINITY } = this.#tools;
    if (clock.monotonicMs() - this.#sliceStartMs < sliceMs / 2) return false;
    return sliceMs === 0 || this.#slice === 0 || !turnBudgetOf(clock).hasTime();
  }

  /** Like `inSlices`, but continues the pass's current slice. */
  async run<T>(steps: Generator<void, T>): Promise<T> {
    for (;;) {
      const step = steps.next();
      if (this.isSliceOver) await this.yield();
      if (step.done === true) return step.value;
    }
  }

  async yield(): Promise<void> {
    const { clock } = this.#tools;
    await nextSlice(clock, PASS_WEIGHT);
    this.#slice += 1;
    this.#sliceStartMs = clock.monotonicMs();
  }
}
