import type { Reason } from '../../../common/model/reason.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';

/**
 * Records events on objects (`kubectl describe`, `kubectl events`). Best effort: may drop events,
 * never blocks.
 */
export interface Recorder {
  event(object: KubeObject, type: 'Normal' | 'Warning', reason: Reason, note: string): void;
}
