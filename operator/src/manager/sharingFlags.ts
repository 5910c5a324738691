import { HALF_LIFE_SECONDS } from '../../../common/model/pastUse.ts';
import { DEFAULT_SHARING, RECLAIM_POLICIES } from '../../../common/model/sharing.ts';
import { integer, oneOf, SWITCH } from '../../../common/system/flagTypes.ts';

const DAY = 86_400;

/** The operator's flags for reclaim and moves. */
export const SHARING_FLAGS = {
  reclaim: {
    type: oneOf('POLICY', RECLAIM_POLICIES),
    default: DEFAULT_SHARING.reclaim,
    help: 'What top-level roles take back from each other by stopping preemptible tasks. Below them, spec.sharing of each Role applies.',
  },
  'reclaim-after-seconds': {
    type: integer(0, DAY),
    default: DEFAULT_SHARING.afterMs / 1000,
    help: 'How long an instance must be pending before it reclaims from another top-level role.',
  },
  'reclaim-min-run-seconds': {
    type: integer(0, 30 * DAY),
    default: DEFAULT_SHARING.minRunMs / 1000,
    help: 'How long a task runs before another top-level role can reclaim it.',
  },
  'half-life-seconds': {
    type: integer(HALF_LIFE_SECONDS.min, HALF_LIFE_SECONDS.max),
    help: 'If set, past use lowers the weight of a top-level role, and use of this age counts half.',
  },
  move: {
    type: SWITCH,
    help: 'Move tasks to other agents if that lets an instance start that has been pending for --reclaim-after-seconds, or spares a preemption.',
  },
} as const;
