// The pages about running Mezzo in production. They need the chart, so they are read in the course
// of docs/guide/install.md.

import type { Notes } from '../guideSteps.ts';

export const OPERATION_NOTES: { readonly [page: string]: Notes } = {
  'docs/guide/production.md': {},
  'docs/guide/monitoring.md': {
    // Port 8081 may be in use.
    values: { '}" 8081': '}" $FREE_PORT:8081', '127.0.0.1:8081': '127.0.0.1:$FREE_PORT' },
  },
};
