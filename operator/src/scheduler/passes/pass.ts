import { sleep } from '../../../../common/ports/clock.ts';
import type { Contender } from './decideSearchOrder.ts';
import { type GatheredState, gatherPreemption } from './gatherPreemption.ts';
import type { PlanTools } from './planTools.ts';

/**
 * Caches the cluster state and the waiting groups (*contenders*) for one preemption pass.
 *
 * A pass runs in time *slices*, and lets other work run between them. The cache is kept across
 * slices, so it may be outdated. A plan from outdated data must not be applied: call `refresh` and
 * decide again first.
 *
 * `call` drops the cache after a wait for the API server. Some waits do not go through it, such as
 * `bursts.review()`, and those for `announce` and `saveChanges` in reviewMoves.ts.
 */
export class Pass {
  readonly #tools: PlanTools;
  readonly #readContenders: () => readonly Contender[];
  /** `slice` says when it was read, and `changes` how often the index of tasks had changed by then. */
  #state:
    | {
        readonly value: GatheredState;
        readonly slice: number | undefined;
        readonly changes: number;
      }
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
    const { index } = this.#tools;
    if (this.#state?.changes === index.changes) return this.#state.value;
    this.dropState();
    const value = gatherPreemption(this.#tools);
    this.#state = { value, slice: this.#slice, changes: index.changes };
    return value;
  }

  /** Awaits calls of the API server, and then forgets all that was read before their answer. */
  async call<T>(calls: Promise<T>): Promise<T> {
    try {
      return await calls;
    } finally {
      this.dropState();
      this.dropContenders();
    }
  }

  /** Drops the cached state. Call it when a search has left its plans in the forecast. */
  dropState(): void {
    this.#formerVisits = this.visits;
    this.#state = undefined;
  }

  /** Marks the state as outdated. It still serves searches, but a write needs a `refresh` first. */
  ageState(): void {
    if (this.#state) this.#state = { ...this.#state, slice: undefined };
  }

  get visits(): number {
    return this.#formerVisits + (this.#state?.value.forecast.visits ?? 0);
  }

  contenders(): readonly Contender[] {
    this.#contenders ??= { all: this.#readContenders(), slice: this.#slice };
    return this.#contenders.all;
  }

  dropContenders(): void {
    this.#contenders = undefined;
  }

  /** Returns the current version of a contender, or undefined if it no longer needs room. */
  latest(contender: Contender): Contender | undefined {
    const all = this.contenders();
    if (all.includes(contender)) return contender;
    const innermostQueue = contender.queues.at(-1);
    return all.find(({ queues }) => queues.at(-1) === innermostQueue);
  }

  /** True if other work has run since the state or the contenders were read. */
  get isAged(): boolean {
    return [this.#state, this.#contenders].some((cached) => cached && cached.slice !== this.#slice);
  }

  get hasYielded(): boolean {
    return this.#slice > 0;
  }

  /** Drops the cached data that was read in an earlier slice, so that it is read again. */
  refresh(): void {
    if (this.#state?.slice !== this.#slice) this.dropState();
    if (this.#contenders?.slice !== this.#slice) this.dropContenders();
  }

  get isSliceOver(): boolean {
    const { clock, sliceMs = Number.POSITIVE_INFINITY } = this.#tools;
    return clock.monotonicMs() - this.#sliceStartMs >= sliceMs;
  }

  /** Runs a generator to its end, and lets other work run whenever the pass's slice is over. */
  async run<T>(steps: Generator<void, T>): Promise<T> {
    for (;;) {
      const step = steps.next();
      if (this.isSliceOver) await this.yield();
      if (step.done === true) return step.value;
    }
  }

  /** Ends the slice. Production tasks wait for the pass, so it resumes at once, not after queued reconciles. */
  async yield(): Promise<void> {
    const { clock } = this.#tools;
    await sleep(clock, 0);
    this.#slice += 1;
    this.#sliceStartMs = clock.monotonicMs();
  }
}
