// The pages about fair sharing.

import type { Course, Notes } from '../guideSteps.ts';

export const SHARING_COURSES: readonly Course[] = [];

export const SHARING_NOTES: { readonly [page: string]: Notes } = {};
