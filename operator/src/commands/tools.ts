import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';

/** The adapters of a command that works on a cluster. */
export interface CommandTools {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
}
