/** Karpenter and Cluster Autoscaler give up on a new node after this time. */
export const TURN_MINUTES = 15;

/**
 * Placeholders use up the limits of their role and namespace. Their owners therefore take turns, so
 * that one that no node type fits does not keep the others from asking.
 */
export class Turns {
  /** Since when each owner has asked for nodes without a launch. */
  readonly #startedMs = new Map<string, number>();
  readonly #endedMs = new Map<string, number>();

  /** Owners with a lower rank get quota first. */
  rankOf(key: string): number {
    return this.#endedMs.get(key) ?? 0;
  }

  noteLaunch(key: string): void {
    this.#startedMs.delete(key);
  }

  /** Forgets the ranks of the owners that no longer wait. */
  keep(waiting: ReadonlySet<string>): void {
    for (const key of this.#endedMs.keys()) if (!waiting.has(key)) this.#endedMs.delete(key);
  }

  /** Takes the owners that have placeholders, and returns those whose turn ends now. */
  advance(asking: ReadonlySet<string>, nowMs: number): readonly string[] {
    for (const key of this.#startedMs.keys()) if (!asking.has(key)) this.#startedMs.delete(key);
    const ended: string[] = [];
    for (const key of asking) {
      const startedMs = this.#startedMs.get(key);
      if (startedMs === undefined) this.#startedMs.set(key, nowMs);
      else if (nowMs - startedMs >= TURN_MINUTES * 60_000) {
        this.#startedMs.delete(key);
        this.#endedMs.set(key, nowMs);
        ended.push(key);
      }
    }
    return ended;
  }
}
