import type { Clock } from '../../common/ports/clock.ts';
import type { IdSource } from '../../common/ports/idSource.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import type { Logger } from '../../common/ports/logger.ts';
import type { Rng } from '../../common/ports/rng.ts';
import type { Webhook } from '../../common/ports/webhook.ts';

/** The simulated dependencies of an operator process. */
export interface ProcessPorts {
  readonly identity: string;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly ids: IdSource;
  readonly log: Logger;
  /** Handles requests to https://gate.test. If absent, nothing responds there. */
  readonly webhook?: Webhook;
  /** Called when the operator detects an illegal task state transition. */
  readonly illegalTransition: (from: string, to: string) => void;
}

/** An operator as the simulation runs it. */
export interface OperatorProcess {
  start(): Promise<void>;
  /** Resolves when the process exits on its own, such as after losing its lease. */
  readonly exited: Promise<unknown>;
  isLeader(): boolean;
}

export type LaunchOperator = (ports: ProcessPorts) => OperatorProcess;

export function seededIds(rng: Rng): IdSource {
  const hex = (digits: number): string => {
    let text = '';
    while (text.length < digits) text += rng.int(16).toString(16);
    return text;
  };
  return { uuid: () => `${hex(8)}-${hex(4)}-4${hex(3)}-a${hex(3)}-${hex(12)}` };
}
