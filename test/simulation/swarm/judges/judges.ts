import { hasOpenRecord } from '../../training/story/judgeRest.ts';
import type { JudgeOf } from './judge.ts';

/** The judges that need no model of the scheduler. They run in every story. */
export const JUDGES: readonly JudgeOf[] = [
  ({ stage }) => ({ isAtRest: () => !hasOpenRecord(stage.facts) }),
];
