import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Recorder } from '../runtime/recorder.ts';
import type { World } from '../runtime/world.ts';

/** What every controller of guests gets from the manager. */
export interface GuestTools {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly recorder: Recorder;
}

/** The tools of code that only reads. */
export type ReadTools = Pick<GuestTools, 'world' | 'kube' | 'clock'>;
