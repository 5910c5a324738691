import type { Demand } from '../scheduler/workload.ts';
import type { GuestPod } from './rules/members.ts';

/**
 * A gated Pod as a pending task. A gang also has tasks for members that do not exist yet. For such a
 * task, `pod` is the member whose settings apply to the gang.
 */
export interface GuestDemand extends Demand {
  readonly pod: GuestPod;
}
