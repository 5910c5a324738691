import { stableJson } from '../../../common/model/hash.ts';
import type { AgentObject, QuotaObject } from '../../../common/schema/mezzoKinds.ts';
import type { CacheEvent } from '../runtime/cache.ts';
import { isSpecChange } from '../runtime/controller.ts';

/** True if an Agent's spec changed, or its node agent updated the revocable estimate. */
export const isCapacityChange = (event: CacheEvent<AgentObject>): boolean =>
  isSpecChange(event) || isFieldChange(event, (agent) => agent.status?.revocable);

/**
 * True if a Quota's spec changed. Also true if its effective amounts changed because the spec was
 * accepted or rejected.
 */
export const isQuotaChange = (event: CacheEvent<QuotaObject>): boolean =>
  isSpecChange(event) || isFieldChange(event, (quota) => quota.status?.inEffect);

const isFieldChange = <T>(event: CacheEvent<T>, field: (object: T) => unknown): boolean =>
  event.kind === 'modified' &&
  stableJson(field(event.object)) !== stableJson(field(event.previous));
