// The pages about preemption and eviction.

import type { Course, Notes } from '../guideSteps.ts';

export const EVICTION_COURSES: readonly Course[] = [];

export const EVICTION_NOTES: { readonly [page: string]: Notes } = {};
