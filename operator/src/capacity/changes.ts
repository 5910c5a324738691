import { stableJson } from '../../../common/model/hash.ts';
import type {
  AgentObject,
  QuotaObject,
  ReservationObject,
} from '../../../common/schema/mezzoKinds.ts';
import type { CacheEvent } from '../runtime/cache.ts';
import { isSpecChange } from '../runtime/controller.ts';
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

/**
 * True if a Quota's spec changed. Also true if its effective amounts changed because the spec was
 * accepted or rejected.
 */
export const isQuotaChange = (event: CacheEvent<QuotaObject>): boolean =>
  isSpecChange(event) || isFieldChange(event, (quota) => quota.status?.inEffect);

/** True if a Reservation's spec changed, or what it has bound. */
export const isReservationChange = (event: CacheEvent<ReservationObject>): boolean =>
  isSpecChange(event) || isFieldChange(event, ({ status }) => [status?.agents, status?.resources]);

const isFieldChange = <T>(event: CacheEvent<T>, field: (object: T) => unknown): boolean =>
  event.kind === 'modified' &&
  stableJson(field(event.object)) !== stableJson(field(event.previous));
