// The pages about running Mezzo in production.

import type { Course, Notes } from '../guideSteps.ts';

export const OPERATION_COURSES: readonly Course[] = [];

export const OPERATION_NOTES: { readonly [page: string]: Notes } = {};
