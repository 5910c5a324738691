import { rulesInMessage } from '../../../../common/explain/storedPhrases.ts';
import {
  EVICTION_RULES,
  type EvictionRule,
  isReclaim,
  rankOfWaiting,
  ruleFor,
} from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Preemption, Workload } from '../workload.ts';

type RecordedRules = Pick<Preemption, 'rules' | 'message'>;

/**
 * Returns the rows of the table by which a preemption evicts, in the table's order. The field `rule`
 * does not tell them, because several rows share one of its values.
 */
export function rulesOf({ rules, message }: RecordedRules): readonly EvictionRule[] {
  const names = rules ?? rulesInMessage(message);
  return Object.values(EVICTION_RULES).filter(({ name }) => names.includes(name));
}

/** Returns those rows of a preemption that may have decided about this victim. */
export function rulesAgainst(
  record: RecordedRules,
  preemptor: Workload | undefined,
  victim: TaskView,
): readonly EvictionRule[] {
  const all = rulesOf(record);
  if (all.length < 2 || preemptor === undefined) return all;
  const { role, tier, priority } = preemptor;
  const byRank = ruleFor(rankOfWaiting({ role, tier, priority }, 1), victim);
  const own = all.filter((rule) => (byRank ? rule === byRank : isReclaim(rule)));
  return own.length > 0 ? own : all;
}
