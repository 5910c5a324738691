import type { PodRecord } from './podRecord.ts';

export const IN_A_ROW = 3;
export const FIRST_PAUSE_MS = 300_000;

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

  note(before: PodRecord | undefined, after: PodRecord, nowMs: number): void {
    const { node, pod, amounts, stopped } = after;
    if (!amounts.gpus || !before || hasAnswer(before) || !hasAnswer(after)) return;
    const streak = this.#openOn(node);
    if (pod.status?.reason !== 'UnexpectedAdmissionError') {
      if (streak && !stopped && !pod.status?.reason) streak.endedMs = nowMs;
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

  #openOn(name: string): Streak | undefined {
    return this.#streaks.find(({ node, endedMs }) => node === name && endedMs === Infinity);
  }
}
