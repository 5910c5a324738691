import type { AgentId, OfferId, RolePath } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { TierMeter } from '../allocator/tierCheck.ts';
import type { CapacityHold } from '../capacity/capacityHold.ts';
import type { SeenCluster } from './podRules/seen.ts';
import type { Refusal } from './refusals.ts';

export interface MatchOffer {
  readonly id: OfferId;
  readonly agent: AgentId;
  readonly role: RolePath;
  readonly resources: Resources;
  readonly revocable: Resources;
}

export interface MatchInput {
  readonly offers: readonly MatchOffer[];
  readonly pending: readonly PendingTask[];
  /** Maximum number of tasks to place, most urgent first. If unset, there is no limit. */
  readonly most?: number;
  readonly holds: readonly CapacityHold[];
  readonly attributesOf: (agent: AgentId) => Readonly<Record<string, string>>;
  /** Agents of the live instances of a job, for `MaxPerValue`. */
  readonly agentsOfJob: (jobUid: string) => readonly AgentId[];
  /** Usage of limited tiers, updated with each placed task; absent while no tier is limited. */
  readonly tiers?: Pick<TierMeter, 'excess' | 'take'> | undefined;
  /**
   * Capacity that updates have set aside for a rollback, updated with each placed task. Unset if
   * there is none.
   */
  readonly kept?:
    | {
        readonly isKept: (group: TaskGroup) => boolean;
        readonly take: (group: TaskGroup) => void;
      }
    | undefined;
  /**
   * Number of further Pods that each agent accepts, updated with each placed task. If unset, there
   * is no limit.
   */
  readonly places?:
    | { readonly left: (agent: AgentId) => number; readonly take: (agent: AgentId) => void }
    | undefined;
  /**
   * Needed to check the placement rules of Pod templates and existing Pods. Omit it to skip these
   * checks.
   */
  readonly cluster?: SeenCluster | undefined;
  /** Agents that refused tasks of a job. */
  readonly refusedBy?: (jobUid: string) => ReadonlyMap<AgentId, Refusal>;
}

/** The unused part of an offer. */
export interface Remainder {
  readonly offer: MatchOffer;
  resources: Resources;
  revocable: Resources;
}
