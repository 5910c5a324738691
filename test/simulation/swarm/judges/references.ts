import { NotificationLog } from '../../safety/reports/notificationLog.ts';
import type { JudgeOf } from '../run.ts';
import { judgePools } from './judgePools.ts';
import { judgeSharing } from './judgeSharing.ts';
import { judgeUntidy } from './judgeUntidy.ts';

const REFERENCES = { untidy: judgeUntidy, sharing: judgeSharing, pools: judgePools };

/** The judges that a story's settings ask for. */
export const REFERENCE_JUDGES: readonly JudgeOf[] = [
  (run) => run.story.reference && REFERENCES[run.story.reference](run),
  ({ story, stage, webhooks, findings }) => {
    if (!story.hasReceivers) return undefined;
    const log = new NotificationLog(stage, webhooks);
    return { onEnd: async () => void findings.push(...(await log.close())) };
  },
];
