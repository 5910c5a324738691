// The pages about scheduling, gangs and the Pods of other controllers.

import type { Course, Notes } from '../guideSteps.ts';

export const POD_COURSES: readonly Course[] = [
  {
    only: 'mezzo',
    reads: [
      ['examples/tours/scheduling.md'],
      ['examples/tours/pods.md'],
      ['examples/tours/rollouts.md'],
      ['examples/tours/gangs.md'],
    ],
  },
];

export const POD_NOTES: { readonly [page: string]: Notes } = {
  'examples/tours/scheduling.md': {},
  'examples/tours/pods.md': {},
  'examples/tours/rollouts.md': {},
  'examples/tours/gangs.md': {},
};
