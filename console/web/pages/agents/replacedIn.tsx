import { countText } from '../../../words/numbers.ts';
import { durationText } from '../../../words/times.ts';
import { now } from '../../data/now.ts';
import type { AgentRow } from './agentState.ts';

/** Time left until the tasks on an unresponsive agent are replaced. */
export function ReplacedIn({ row: { lostAt, tasks } }: { readonly row: AgentRow }) {
  if (lostAt === undefined || tasks === 0) return null;
  const left = lostAt - now.value;
  return (
    <>
      ; its {countText(tasks, 'task')} {tasks === 1 ? 'is' : 'are'} replaced
      {left > 0 ? ` in ${durationText(left)}` : ' now'}
    </>
  );
}
