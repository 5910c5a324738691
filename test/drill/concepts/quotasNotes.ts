// The pages about roles, quotas, reservations and pools.

import { CLUSTER } from '../commonNotes.ts';
import type { Course, Notes } from '../guideSteps.ts';

export const QUOTA_NOTES: { readonly [page: string]: Notes } = {
  'examples/tours/roles-and-quotas.md': {},
  'examples/tours/namespace-roles.md': {},
  'examples/tours/job-order.md': {},
  'examples/tours/quota-usage.md': {},
  'examples/tours/reservations.md': {},
  'examples/tours/pools.md': {},
  'examples/tours/access.md': {},
  'examples/tours/scale.md': {
    values: { 'npm run status': `npm run status -- --name ${CLUSTER}` },
  },
};

export const QUOTA_COURSES: readonly Course[] = [
  { only: 'mezzo', reads: Object.keys(QUOTA_NOTES).map((page) => [page]) },
];
