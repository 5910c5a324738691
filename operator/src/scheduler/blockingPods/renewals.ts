import { keyOf } from '../../../../common/model/keys.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { ignoring } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { SchedulerTools } from '../schedulerTools.ts';

/** Less than the 15 seconds for which kube-scheduler waits for its lease after a crash. */
const RENEW_MS = 10_000;
const MAX_PER_SECOND = 10;

type Options = Pick<SchedulerTools, 'kube' | 'clock'>;

/**
 * A *blocking Pod* is a gated Pod that is nominated for a node, so that kube-scheduler keeps held
 * room free. This class changes each blocking Pod regularly. Before Kubernetes 1.37, a restarted
 * kube-scheduler ignores the nomination of a gated Pod until that Pod changes, and nothing reports
 * the restart.
 */
export class Renewals {
  readonly #options: Options;
  /** When each blocking Pod is next due, by name. */
  #dueMs = new Map<string, number>();
  #nextRoundMs = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Renews the Pods that have been due for the longest. A failed write waits until it is due again. */
  async renew(blockingPods: readonly Pod[]): Promise<void> {
    const { kube, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#nextRoundMs) return;
    this.#nextRoundMs = nowMs + 1_000;
    const dueMsOf = ({ metadata }: Pod) => this.#dueMs.get(metadata.name) ?? nowMs + RENEW_MS;
    this.#dueMs = new Map(blockingPods.map((pod) => [pod.metadata.name, dueMsOf(pod)]));
    const due = blockingPods
      .filter((pod) => dueMsOf(pod) <= nowMs)
      .sort((left, right) => dueMsOf(left) - dueMsOf(right));
    const status = { message: `Mezzo still reserved this capacity at ${isoTime(clock.nowMs())}` };
    const write = async (pod: Pod): Promise<void> => {
      this.#dueMs.set(pod.metadata.name, nowMs + RENEW_MS);
      await kube
        .patch(PODS, keyOf(pod), 'merge', { status }, { subresource: 'status' })
        .catch(ignoring());
    };
    await Promise.all(due.slice(0, MAX_PER_SECOND).map(write));
  }
}
