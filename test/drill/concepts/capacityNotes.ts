// The pages about oversubscription, hardware, maintenance and offers.

import { CLUSTER } from '../commonNotes.ts';
import type { Course, Notes } from '../guideSteps.ts';

const OUR_CLUSTER: Notes = { values: { 'mezzo status': `mezzo status --name ${CLUSTER}` } };

export const CAPACITY_NOTES: { readonly [page: string]: Notes } = {
  'examples/tours/offers.md': OUR_CLUSTER,
  'examples/tours/mesos-on-kubernetes.md': OUR_CLUSTER,
  'examples/tours/maintenance.md': {},
  'examples/tours/hardware.md': {},
  'examples/tours/oversubscription.md': {},
  'docs/guide/oversubscription.md': { values: { 'magent NODE': 'magent mezzo-node-1' } },
};

export const CAPACITY_COURSES: readonly Course[] = [
  { only: 'mezzo', reads: Object.keys(CAPACITY_NOTES).map((page) => [page] as const) },
];
