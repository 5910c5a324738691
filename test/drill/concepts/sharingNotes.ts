// The pages about fair sharing.

import type { Course, Notes } from '../guideSteps.ts';

export const SHARING_COURSES: readonly Course[] = [
  {
    only: 'mezzo',
    reads: [
      ['docs/concepts/sharing.md'],
      ['docs/concepts/past-use.md'],
      ['docs/concepts/large-pods.md'],
    ],
  },
];

export const SHARING_NOTES: { readonly [page: string]: Notes } = {
  'docs/concepts/sharing.md': {},
  'docs/concepts/past-use.md': {},
  'docs/concepts/large-pods.md': {},
};
