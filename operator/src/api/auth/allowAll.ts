import type { AccessReviewer } from '../../../../common/access/accessReview.ts';
import type { FrameworkAuthorizer } from '../../../../common/ports/access.ts';

/**
 * Authorizer for the loopback listener of a local cluster. Anyone who can reach it already controls
 * the machine.
 */
export const ALLOW_ALL: FrameworkAuthorizer & AccessReviewer = {
  may: () => Promise.resolve({ kind: 'allowed' }),
  mayOffer: () => Promise.resolve({ kind: 'allowed' }),
  mayCreatePods: () => Promise.resolve({ kind: 'allowed' }),
  // Privileges are denied: a local user who needs them can use kubectl instead.
  mayUse: () => Promise.resolve({ kind: 'denied', missing: 'no privileges in a local cluster' }),
};
