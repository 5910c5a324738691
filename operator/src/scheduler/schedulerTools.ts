import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import type { Recorder } from '../runtime/recorder.ts';
import type { World } from '../runtime/world.ts';
import type { Workloads } from './workload.ts';

/** What the manager gives to every part of the scheduler. Each part picks what it uses. */
export interface SchedulerTools {
  readonly world: World;
  readonly workloads: Workloads;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly recorder: Recorder;
}
