import { filterByRows } from '../../../common/model/changedRows.ts';
import { memoize } from '../../../common/model/memo.ts';
import { isEmpty, min, type Resources, subtract } from '../../../common/model/resources.ts';
import { parseTime } from '../../../common/model/timestamps.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import { objectName } from '../runtime/objectIndex.ts';
import { reservesResources } from './operationRecords.ts';
import { isVolume } from './volumeObjects.ts';

/** Why a reservation is not fully bound; `Bound` when it is. */
export type BindReason =
  | 'Bound'
  | 'Expired'
  | 'ParentMissing'
  | 'ParentNotAbove'
  | 'NoAgentMatches'
  | 'LargerThanAgents'
  | 'NotEnoughFree'
  | 'RefusedByPoolQuota'
  | 'AwaitingQuota'
  | 'AgentsClosed'
  | 'AgentNotReady'
  | 'AgentAway';

/**
 * The agents that a reservation is bound to. If there are fewer than wanted, `reason` explains why.
 */
export interface Binding {
  readonly agents: readonly string[];
  /** Resources bound on each of these agents. */
  readonly resources: Resources;
  readonly missing: readonly MissingAgent[];
  readonly wanted: number;
  readonly reason: BindReason;
  readonly message: string;
}

/** A bound agent that is gone but may come back. It stays in `Binding.agents` unless it has a substitute. */
export interface MissingAgent {
  readonly name: string;
  readonly sinceMs: number;
  /** The agent that has the reservation until this one returns. */
  readonly substitute?: string;
}

export interface BindAgent {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly total: Resources;
  /** Why the agent takes no new reservation, as a CamelCase reason such as `NodeNotReady`. */
  readonly closed?: string | undefined;
  /** True if only tasks with tolerations can use the agent. Other agents are preferred. */
  readonly isTainted?: boolean;
  /** Resources used outside of reservations. */
  readonly taken: Resources;
  /** Resources that tasks use inside reservations, by the role of the task. */
  readonly reservedUse?: readonly { readonly role: string; readonly resources: Resources }[];
}

/** How long a missing agent gets its reservation back if it returns. */
export const KEEP_MISSING_MS = 10 * 60_000;

/** False for a reservation that is released or being deleted. A volume keeps its disk until it is gone. */
export const isBindable = (reservation: ReservationObject): boolean =>
  reservesResources(reservation) &&
  (isVolume(reservation) || reservation.metadata.deletionTimestamp === undefined);

export const bindableAmong = filterByRows<ReservationObject>(objectName, isBindable);

/** Returns the amounts for each agent. Before the first binding, `held` is what the spec asks. */
export const amountsOf = memoize(({ spec, status }: ReservationObject) => {
  const [asked, stored] = [parseResources(spec.resources), parseResources(status?.resources)];
  return {
    asked,
    held: status?.resources === undefined ? asked : stored,
    least: isEmpty(stored) ? asked : min(asked, stored),
    growth: subtract(asked, stored),
  };
});

export const wantedBy = ({ spec }: ReservationObject): number =>
  spec.agent === undefined ? (spec.count ?? 1) : 1;

export const isExpired = ({ spec, metadata }: ReservationObject, nowMs: number): boolean =>
  spec.ttlSeconds !== undefined &&
  nowMs >= parseTime(metadata.creationTimestamp ?? '') + spec.ttlSeconds * 1000;

export const selects = ({ spec }: ReservationObject, { name, labels }: BindAgent): boolean =>
  spec.agent === undefined
    ? Object.entries(spec.selector ?? {}).every(([key, value]) => labels[key] === value)
    : spec.agent === name;

/** True if the agent's node is not ready. */
export const isDown = (agent: BindAgent): boolean => agent.closed === 'NodeNotReady';
