import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { guestsText, ownTasksOn } from '../../words/guests.ts';
import { countText } from '../../words/numbers.ts';
import { durationText } from '../../words/times.ts';

/**
 * Describes when the tasks on unresponsive agents will be replaced if the agents do not recover.
 */
export function silentText(silent: readonly FeedRows['agents'][], nowMs: number): string {
  const guests = silent.reduce((all, agent) => all + (agent.guests ?? 0), 0);
  const parts = [ownText(silent, nowMs), guests > 0 && `${guestsText(guests)} left to Kubernetes`];
  return parts.filter(Boolean).join('; ') || 'no tasks were affected';
}

function ownText(silent: readonly FeedRows['agents'][], nowMs: number): string | undefined {
  const busy = silent.filter((agent) => ownTasksOn(agent) > 0);
  const tasks = busy.reduce((all, agent) => all + ownTasksOn(agent), 0);
  if (tasks === 0) return undefined;
  const there = `${countText(tasks, 'task')} there`;
  const first = Math.min(...busy.map(({ lostAt = Number.POSITIVE_INFINITY }) => lostAt));
  if (!Number.isFinite(first)) return `${there} may be lost`;
  if (first <= nowMs) return `${there}, being replaced`;
  const unless = silent.length === 1 ? 'it answers' : 'they answer';
  return `${there}, replaced in ${durationText(first - nowMs)} unless ${unless}`;
}
