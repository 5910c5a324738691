// Creates the launcher, and connects it to the parts that it asks before it starts a Pod.

import type { Metrics } from '../../../common/ports/metrics.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { hasLostRoom } from '../guests/unboundGuests.ts';
import type { AllocationLoop } from '../offers/allocationLoop.ts';
import { refusalByWindow } from '../platform/maintenance/windows.ts';
import type { World } from '../runtime/world.ts';
import type { BlockingPods } from '../scheduler/blockingPods/blockingPods.ts';
import type { PlaceholderController } from '../scheduler/placeholders/placeholderController.ts';
import { createLauncher, type LauncherOptions, type LaunchQueue } from '../tasks/launcher.ts';
import type { OperatorConfig } from './operatorConfig.ts';

interface Options extends Pick<LauncherOptions, 'kube' | 'clock' | 'log' | 'epoch' | 'signal'> {
  readonly world: World;
  readonly metrics: Metrics;
  readonly config: OperatorConfig;
  readonly observePod: LauncherOptions['observe'];
}

/** The parts that the launcher asks, and that are created after it. */
interface Later {
  readonly loop: AllocationLoop;
  readonly placeholders?: PlaceholderController | undefined;
  readonly blockingPods: BlockingPods;
}

export function wireLauncher(options: Options, later: () => Later): LaunchQueue {
  const { world, kube, clock, log, metrics, config, epoch, signal } = options;
  const prepare = async (pod: Pod): Promise<Pod> => {
    const { blockingPods, placeholders } = later();
    await blockingPods.awaitHandover(pod);
    await placeholders?.handOver(pod);
    return pod;
  };
  return createLauncher({
    kube,
    clock,
    log,
    epoch,
    signal,
    retentionMs: config.retentionMs,
    observe: options.observePod,
    onAdmitted: (tookMs) => metrics.podAdmitted(tookMs),
    cached: (pod) => world.pods.get(pod.metadata),
    hasLostRoom: (pod) => hasLostRoom({ world, allocation: later().loop.state }, pod),
    whyClosed: (pod) => refusalByWindow(world, pod, clock.nowMs()),
    whyOverLimit: (pod, inherits) => later().loop.state.limits.whyOverLimit(pod, inherits),
    prepare,
    blockingPods: {
      mustYield: (pod) => later().blockingPods.mustYield(pod),
      mustBind: (pod) => later().blockingPods.mustBind(pod),
      handOver: (pod) => later().blockingPods.handOver(pod),
    },
  });
}
