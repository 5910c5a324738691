import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';

/** The limits that the cache gives a Quota with an invalid spec, so that its role gets no new tasks. */
export const SUBSTITUTE_LIMITS = { cpus: '0', mem: '0' };

/** True if a cached Quota has these limits. A written limit of 0 is another object. */
export const hasSubstituteLimits = (quota: QuotaObject): boolean =>
  quota.spec.limits === SUBSTITUTE_LIMITS;
