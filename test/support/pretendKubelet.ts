import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { FakeApiServer } from './fakeApiServer.ts';
import { Kubelets, type PodProcess, type PodStep } from './kubelets/kubelets.ts';

export interface PretendKubeletOptions {
  readonly api: FakeApiServer;
  /**
   * Delay from a Pod's creation until it runs. Also the delay from its deletion until it is
   * removed.
   */
  readonly startMs?: number;
  /**
   * Returns a Pod's script. Without steps, a Pod is ready immediately and runs until it is stopped.
   */
  readonly stepsOf?: (pod: Pod) => readonly PodStep[];
  /** How long a Pod takes to stop. Defaults to `startMs`. */
  readonly stopMsOf?: (pod: Pod) => number | undefined;
  /** Returns the `imageID` that a pull of this image would currently yield. */
  readonly fetch?: (image: string) => string | undefined;
  /** Starts a real process for a Pod, if that Pod needs a process. */
  readonly processOf?: (pod: Pod) => PodProcess | undefined;
}

/** Starts kubelets that admit every Pod, and start and stop it after fixed times. */
export function pretendKubelet(options: PretendKubeletOptions): void {
  const { api, startMs = 5, stepsOf, fetch, stopMsOf, processOf } = options;
  const stopMs = (pod: Pod): number => stopMsOf?.(pod) ?? startMs;
  void new Kubelets(api, {
    startMs: () => startMs,
    lifeOf: (pod) => processOf?.(pod) ?? stepsOf?.(pod) ?? [],
    stopMs,
    expireMs: (pod, hasFirstExited) =>
      hasFirstExited && pod.spec.activeDeadlineSeconds === 1 ? stopMs(pod) : undefined,
    fetch,
  });
}
