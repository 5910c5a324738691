// The pages about oversubscription, hardware, maintenance and offers.

import type { Course, Notes } from '../guideSteps.ts';

export const CAPACITY_COURSES: readonly Course[] = [];

export const CAPACITY_NOTES: { readonly [page: string]: Notes } = {};
