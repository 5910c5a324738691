import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { countText } from '../../words/numbers.ts';
import { durationText } from '../../words/times.ts';

/** When the tasks on silent agents are replaced, unless the agents answer before. */
export function silentText(silent: readonly FeedRows['agents'][], nowMs: number): string {
  const busy = silent.filter((one) => one.tasks > 0);
  const tasks = busy.reduce((all, one) => all + one.tasks, 0);
  if (tasks === 0) return 'no task was there';
  const there = `${countText(tasks, 'task')} there`;
  const first = Math.min(...busy.map(({ lostAt = Number.POSITIVE_INFINITY }) => lostAt));
  if (!Number.isFinite(first)) return `${there} may be lost`;
  if (first <= nowMs) return `${there}, being replaced`;
  const unless = silent.length === 1 ? 'it answers' : 'they answer';
  return `${there}, replaced in ${durationText(first - nowMs)} unless ${unless}`;
}
