import { type Facts, REACTION_MS } from './facts.ts';

/** The operator checks a refused setting again "every few seconds". */
const RECHECK_MS = 10_000;

/**
 * A Quota or a Reservation. The operator may refuse a spec, and its status is not trusted to say so.
 * So every spec since the last one that the operator had to accept may be the one in effect.
 */
export class Setting<Spec> {
  /** The specs that may be in effect, the oldest first. `undefined` means that none is. */
  candidates: readonly (Spec | undefined)[] = [undefined];
  writtenMs = 0;
  /** When the object was last created. */
  createdMs = 0;
  /** Since when the latest spec has been acceptable without interruption. */
  #acceptableMs: number | undefined;
  /** The specs that cannot be in effect any more, and since when. */
  readonly #retired: { readonly spec: Spec | undefined; readonly atMs: number }[] = [];

  /** Returns the specs that may be in effect, or may have been since `sinceMs`. */
  specs(sinceMs = Infinity): readonly Spec[] {
    const former = this.#retired.filter(({ atMs }) => atMs >= sinceMs).map(({ spec }) => spec);
    return [...former, ...this.candidates].filter((spec) => spec !== undefined);
  }

  write(facts: Facts, spec: Spec | undefined): void {
    if (this.candidates.at(-1) === undefined) this.createdMs = facts.nowMs;
    this.candidates = [...this.candidates, spec];
    this.writtenMs = facts.nowMs;
    this.#acceptableMs = undefined;
  }

  /** Notes whether the operator has to accept the latest spec in the present state. */
  review(facts: Facts, isAcceptable: (spec: Spec) => boolean): void {
    if (this.candidates.length === 1) return;
    const latest = this.candidates.at(-1);
    const isDue = latest === undefined || isAcceptable(latest);
    this.#acceptableMs = isDue ? (this.#acceptableMs ?? facts.nowMs) : undefined;
  }

  /** Drops the former specs once the leader has had time to accept the latest. */
  settle(facts: Facts): void {
    const sinceMs = this.#acceptableMs;
    if (sinceMs === undefined) return;
    // An operator reads the settings that exist before it leads, and only then places anything.
    const isInitial = facts.leader === undefined && sinceMs === 0;
    if (!isInitial && !facts.hasHad(sinceMs === this.writtenMs ? REACTION_MS : RECHECK_MS, sinceMs))
      return;
    for (const spec of this.candidates.slice(0, -1))
      this.#retired.push({ spec, atMs: facts.nowMs });
    this.candidates = this.candidates.slice(-1);
    this.#acceptableMs = undefined;
  }
}
