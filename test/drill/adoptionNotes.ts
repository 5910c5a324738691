import { BUILD, CGROUP_ROOT, INSTALL, PUSH } from './commonNotes.ts';
import type { Course, Notes } from './guideSteps.ts';

/** The guides that put existing workloads under Mezzo. */
export const ADOPTION_COURSES: readonly Course[] = [
  { only: 'cluster', reads: [['docs/guide/any-pod.md']] },
];

export const ADOPTION_NOTES: { readonly [page: string]: Notes } = {
  'docs/guide/any-pod.md': {
    commands: {
      'docker build…': BUILD,
      'docker push…': PUSH,
      'helm install…': { first: `${INSTALL.first} && ${CGROUP_ROOT}` },
    },
  },
};
