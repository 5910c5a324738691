// The pages about scheduling, gangs and the Pods of other controllers.

import type { Course, Notes } from '../guideSteps.ts';

export const POD_COURSES: readonly Course[] = [
  {
    only: 'mezzo',
    reads: [
      ['docs/concepts/scheduling.md'],
      ['docs/concepts/pods.md'],
      ['docs/concepts/rollouts.md'],
      ['docs/concepts/gangs.md'],
    ],
  },
];

export const POD_NOTES: { readonly [page: string]: Notes } = {
  'docs/concepts/scheduling.md': {},
  'docs/concepts/pods.md': {},
  'docs/concepts/rollouts.md': {},
  'docs/concepts/gangs.md': {},
};
