// The pages about roles, quotas, reservations and pools.

import type { Course, Notes } from '../guideSteps.ts';

export const QUOTA_COURSES: readonly Course[] = [];

export const QUOTA_NOTES: { readonly [page: string]: Notes } = {};
