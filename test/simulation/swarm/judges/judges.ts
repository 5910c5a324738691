import type { JudgeOf } from '../run.ts';
import { judgeBrokenNodes } from './judgeBrokenNodes.ts';
import { judgeProgress } from './judgeProgress.ts';
import { judgeRest } from './judgeRest.ts';
import { judgeStops } from './judgeStops.ts';
import { judgeSuspensions } from './judgeSuspensions.ts';
import { judgeLeftovers } from './leftovers.ts';
import { PROMISE_JUDGES } from './promises.ts';
import { WRITE_JUDGES } from './writes.ts';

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
