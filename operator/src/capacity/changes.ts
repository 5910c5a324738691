// Tells the changes of cached objects that can alter an allocation from those that cannot, such as
// heartbeats. Each change of the first kind triggers an allocation cycle.

import { equalJson } from '../../../common/model/hash.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import type {
  AgentObject,
  QuotaObject,
  ReservationObject,
} from '../../../common/schema/mezzoKinds.ts';
import type { CacheEvent } from '../runtime/cache.ts';
import { isSpecChange } from '../runtime/controller.ts';
import type { World } from '../runtime/world.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { REVOCABLE_MAX_AGE_MS } from './agents.ts';

/**
 * True if an Agent's spec changed, or its node agent reported another revocable estimate. A
 * heartbeat that only renews an estimate long before it expires is no change.
 */
export const isCapacityChange = (event: CacheEvent<AgentObject>): boolean =>
  isSpecChange(event) ||
  isFieldChange(event, (agent) => ({ ...agent.status?.revocable, observedAt: '' })) ||
  (event.kind === 'modified' &&
    Math.abs(observedMs(event.object) - observedMs(event.previous)) > REVOCABLE_MAX_AGE_MS / 2);

const observedMs = ({ status }: AgentObject): number => timeOf(status?.revocable?.observedAt) ?? 0;

/** False for a kubelet's periodic status update, which only renews the times of its heartbeats. */
export const isNodeChange = (event: CacheEvent<Node>): boolean =>
  event.kind !== 'modified' || isFieldChange(event, withoutHeartbeats);

const withoutHeartbeats = ({ metadata, spec, status }: Node): object => ({
  metadata: { ...metadata, resourceVersion: '', managedFields: undefined },
  spec,
  status: {
    ...status,
    conditions: status?.conditions?.map((condition) => ({ ...condition, lastHeartbeatTime: '' })),
  },
});

/**
 * True if a Quota's spec changed. Also true if its effective amounts changed because the spec was
 * accepted or rejected, or if it records other Roles.
 */
export const isQuotaChange = (event: CacheEvent<QuotaObject>): boolean =>
  isSpecChange(event) || isFieldChange(event, ({ status }) => [status?.inEffect, status?.roles]);

/** True if a Reservation's spec changed, or what it has bound. */
export const isReservationChange = (event: CacheEvent<ReservationObject>): boolean =>
  isSpecChange(event) || isFieldChange(event, ({ status }) => [status?.agents, status?.resources]);

export const isSameList = (left: readonly unknown[], right: readonly unknown[]): boolean =>
  left.length === right.length && left.every((item, at) => item === right[at]);

export const isFieldChange = <T>(event: CacheEvent<T>, field: (object: T) => unknown): boolean =>
  event.kind === 'modified' && !equalJson(field(event.object), field(event.previous));

/**
 * Calls `trigger` for each change that may alter an allocation, and says whether it is that of a Pod.
 * Returns a function that unsubscribes.
 */
export function triggerOnChanges(world: World, trigger: (isOfPod?: true) => void): () => void {
  const stops = [
    world.pods.subscribe(() => trigger(true)),
    world.nodes.subscribe((event) => isNodeChange(event) && trigger()),
    world.reservations.subscribe(() => trigger()),
    world.maintenanceWindows.subscribe(() => trigger()),
    world.agents.subscribe((event) => isCapacityChange(event) && trigger()),
    world.roles.subscribe((event) => isSpecChange(event) && trigger()),
    world.quotas.subscribe((event) => isQuotaChange(event) && trigger()),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}
