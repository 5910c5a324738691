import type { About } from '../../../console/wire.ts';
import { MINUTE, type World } from './types.ts';

/** An operator in good health, except that one of its watches gets no news. */
export const aboutOf = (world: World): About => ({
  version: '0.1.0',
  operator: {
    version: '0.1.0',
    leader: '10.0.3.17:8080',
    leaderSince: world.madeMs - 900 * MINUTE,
    leaderChanges: 4,
    watches: { pods: 1.2, nodes: 8, servicejobs: 31, agents: 4, quotas: 190 },
    drifts: { count: 0 },
    unreadable: {},
    quarantineSeconds: 0,
  },
});
