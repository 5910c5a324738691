import { DEFAULT_SHARING, RECLAIM_POLICIES } from '../../../common/model/sharing.ts';
import { HALF_LIFE_SECONDS } from '../../../common/model/usageHistory.ts';
import { integer, oneOf, SWITCH } from '../../../common/system/flagTypes.ts';

const DAY = 86_400;

/** The operator's flags for reclaim and moves. */
export const SHARING_FLAGS = {
  reclaim: {
    type: oneOf('POLICY', RECLAIM_POLICIES),
    default: DEFAULT_SHARING.reclaim,
    help: 'What top-level roles reclaim from each other by evicting preemptible tasks. Among the children of a role, spec.sharing of that Role applies.',
  },
  'reclaim-after-seconds': {
    type: integer(0, DAY),
    default: DEFAULT_SHARING.afterMs / 1000,
    help: 'How long an instance must be pending before Mezzo evicts tasks of another top-level role for it.',
  },
  'reclaim-min-run-seconds': {
    type: integer(0, 30 * DAY),
    default: DEFAULT_SHARING.minRunMs / 1000,
    help: 'How long a task must have run before it can be evicted for another top-level role.',
  },
  'half-life-seconds': {
    type: integer(HALF_LIFE_SECONDS.min, HALF_LIFE_SECONDS.max),
    help: 'Turns usage history on: a top-level role that has used much gets a lower weight. Usage of this age counts half.',
  },
  move: {
    type: SWITCH,
    help: 'Migrate tasks to other nodes if that avoids a preemption, or lets an instance start that has been pending for --reclaim-after-seconds.',
  },
} as const;
