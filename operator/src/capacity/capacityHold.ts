import type { AgentId, RolePath } from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';

/** Capacity freed by a preemption and held for the instance that caused it. */
export interface CapacityHold {
  readonly agent: AgentId;
  readonly role: RolePath;
  readonly jobKey: string;
  readonly instance: number;
  readonly resources: Resources;
}
