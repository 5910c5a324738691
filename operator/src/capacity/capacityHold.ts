import type { AgentId, RolePath } from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';

/** Capacity that a preemption freed. It is held for the instance that triggered the preemption. */
export interface CapacityHold {
  readonly agent: AgentId;
  readonly role: RolePath;
  readonly jobKey: string;
  readonly instance: number;
  readonly resources: Resources;
}
