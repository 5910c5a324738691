/** The longest time for which a service had no ready Pod, and the scene in which it began. */
export interface Outage {
  readonly seconds: number;
  readonly scene: string;
}

/** Measures the outages of each service, from the first time that it was ready. */
export class Outages {
  scene = '';
  readonly #longest = new Map<string, Outage>();
  readonly #open = new Map<string, { readonly sinceMs: number; readonly scene: string }>();

  note(service: string, readyPods: number, nowMs: number): void {
    if (readyPods > 0) {
      this.#longest.set(service, this.longestOf(service, nowMs) ?? { seconds: 0, scene: '' });
      this.#open.delete(service);
    } else if (this.#longest.has(service) && !this.#open.has(service))
      this.#open.set(service, { sinceMs: nowMs, scene: this.scene });
  }

  /** Includes an outage that has not ended. Undefined if the service was never ready. */
  longestOf(service: string, nowMs: number): Outage | undefined {
    const [longest, open] = [this.#longest.get(service), this.#open.get(service)];
    if (longest === undefined || open === undefined) return longest;
    const seconds = (nowMs - open.sinceMs) / 1000;
    return seconds > longest.seconds ? { seconds, scene: open.scene } : longest;
  }
}
