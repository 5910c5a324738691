import { judgeProgress } from '../../progress/judgeProgress.ts';
import { judgeRest } from '../../progress/judgeRest.ts';
import { judgeLeftovers } from '../../progress/leftovers.ts';
import { judgeStops } from '../../safety/evictions/judgeStops.ts';
import { PROMISE_JUDGES } from '../../safety/promises.ts';
import { judgeSuspensions } from '../../safety/reports/judgeSuspensions.ts';
import { judgeBrokenNodes } from '../../safety/starts/judgeBrokenNodes.ts';
import { WRITE_JUDGES } from '../../safety/writes.ts';
import type { JudgeOf } from '../run.ts';

/** The judges that need no model of the scheduler. They run in every story. */
export const JUDGES: readonly JudgeOf[] = [
  judgeRest,
  judgeProgress,
  judgeStops,

  judgeSuspensions,
  judgeBrokenNodes,
  judgeLeftovers,
  ...PROMISE_JUDGES,
  ...WRITE_JUDGES,
];
