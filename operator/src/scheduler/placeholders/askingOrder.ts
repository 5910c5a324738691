/** Matches how long Karpenter and Cluster Autoscaler wait for a node that they have requested. */
export const ASKING_MINUTES = 15;

/**
 * Rotates the order in which *owners* (workloads and frameworks) get placeholders, which count
 * against the limits that they share. If an owner's tasks fit on no type of node, its placeholders
 * could use up these limits for ever. So an owner that launches no task within `ASKING_MINUTES`
 * moves to the back of the order.
 */
export class AskingOrder {
  /** For each owner, the time since which it has had placeholders. A launch resets it. */
  readonly #askingSinceMs = new Map<string, number>();
  readonly #movedBackAtMs = new Map<string, number>();

  /** Returns the owner's sort key. An owner with a lower value gets placeholders first. */
  rankOf(key: string): number {
    return this.#movedBackAtMs.get(key) ?? 0;
  }

  noteLaunch(key: string): void {
    this.#askingSinceMs.delete(key);
  }

  /** Resets the sort key of every owner that is not in `waiting`. */
  keep(waiting: ReadonlySet<string>): void {
    for (const key of this.#movedBackAtMs.keys())
      if (!waiting.has(key)) this.#movedBackAtMs.delete(key);
  }

  /** Moves the owners whose time is up to the back, and returns them. `asking` have placeholders now. */
  advance(asking: ReadonlySet<string>, nowMs: number): readonly string[] {
    for (const key of this.#askingSinceMs.keys())
      if (!asking.has(key)) this.#askingSinceMs.delete(key);
    const ended: string[] = [];
    for (const key of asking) {
      const startedMs = this.#askingSinceMs.get(key);
      if (startedMs === undefined) this.#askingSinceMs.set(key, nowMs);
      else if (nowMs - startedMs >= ASKING_MINUTES * 60_000) {
        this.#askingSinceMs.delete(key);
        this.#movedBackAtMs.set(key, nowMs);
        ended.push(key);
      }
    }
    return ended;
  }
}
