// The pages about running Mezzo in production. They need the chart, so they are read in the course
// of docs/guide/install.md.

import type { Notes } from '../guideSteps.ts';

export const OPERATION_NOTES: { readonly [page: string]: Notes } = {
  'docs/guide/production.md': {},
  'docs/guide/monitoring.md': {},
  'docs/guide/uninstall.md': {
    values: { 'node NODE': 'node mezzo-node-1', 'NAME-': 'cpu-model.id-' },
  },
};
