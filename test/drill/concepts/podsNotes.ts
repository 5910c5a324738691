// The pages about scheduling, gangs and the Pods of other controllers.

import type { Course, Notes } from '../guideSteps.ts';

export const POD_COURSES: readonly Course[] = [];

export const POD_NOTES: { readonly [page: string]: Notes } = {};
