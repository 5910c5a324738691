// The pages about fair sharing.

import type { Course, Notes } from '../guideSteps.ts';

export const SHARING_COURSES: readonly Course[] = [
  {
    only: 'mezzo',
    reads: [
      ['examples/tours/sharing.md'],
      ['examples/tours/usage-history.md'],
      ['examples/tours/large-pods.md'],
    ],
  },
];

export const SHARING_NOTES: { readonly [page: string]: Notes } = {
  'examples/tours/sharing.md': {},
  'examples/tours/usage-history.md': {},
  'examples/tours/large-pods.md': {},
};
