import type { PodRecord } from './podRecord.ts';

export const IN_A_ROW = 3;
export const FIRST_PAUSE_MS = 300_000;
const ONE_GPU = 1000;

/** The Pods with GPUs that one node has rejected in a row. */
interface Streak {
  readonly node: string;
  readonly rejected: PodRecord[];
  /** When the node accepted such a Pod again. */
  endedMs: number;
}

const hasAnswer = ({ pod }: PodRecord): boolean =>
  pod.status?.phase !== 'Pending' || Boolean(pod.status.containerStatuses?.length);

/** Follows from the Pods when the GPUs of a node may be paused. */
export class Rejections {
  readonly #streaks: Streak[] = [];
  /** When a node first accepted a Pod with so many GPUs. Rejections of such Pods count from then on. */
  readonly #provenMs = new Map<number, number>();

  note(before: PodRecord | undefined, after: PodRecord, nowMs: number): void {
    const { node, pod, amounts, stopped } = after;
    if (!amounts.gpus || !before || hasAnswer(before) || !hasAnswer(after)) return;
    const streak = this.#openOn(node);
    if (pod.status?.reason !== 'UnexpectedAdmissionError') {
      if (stopped || pod.status?.reason) return;
      if (streak) streak.endedMs = nowMs;
      if (!this.#provenMs.has(amounts.gpus)) this.#provenMs.set(amounts.gpus, nowMs);
    } else if (streak) streak.rejected.push(after);
    else this.#streaks.push({ node, rejected: [after], endedMs: Infinity });
  }

  /** Returns the Pods that the node has rejected since it last accepted one. */
  on(node: string): readonly PodRecord[] {
    return this.#openOn(node)?.rejected ?? [];
  }

  /** Whether the node may have had a pause since `sinceMs`. Each is as long as all before it, plus the first. */
  mayBePaused(name: string, sinceMs: number): boolean {
    return this.#streaks.some(({ node, rejected, endedMs }) => {
      const [firstMs, lastMs = 0] = [rejected[IN_A_ROW - 1]?.endedMs, rejected.at(-1)?.endedMs];
      if (node !== name || firstMs === undefined) return false;
      return sinceMs <= Math.min(endedMs, lastMs + (lastMs - firstMs) + FIRST_PAUSE_MS);
    });
  }

  /** Whether the node's first pause has begun since `sinceMs`. Source: docs/guide/batch.md. */
  isNewlyPaused(name: string, sinceMs: number): boolean {
    const countedMs = this.on(name).map(({ amounts: { gpus = 0 }, endedMs = 0 }) =>
      Math.max(endedMs, gpus === ONE_GPU ? 0 : (this.#provenMs.get(gpus) ?? Infinity)),
    );
    const beganMs = countedMs.toSorted((left, right) => left - right)[IN_A_ROW - 1] ?? Infinity;
    return sinceMs <= beganMs && beganMs < Infinity;
  }

  #openOn(name: string): Streak | undefined {
    return this.#streaks.find(({ node, endedMs }) => node === name && endedMs === Infinity);
  }
}
