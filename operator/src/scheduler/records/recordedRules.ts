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
 * Returns the rules that allow the evictions of a stored preemption, in the order of `EVICTION_RULES`.
 * The record's field `rule` is too coarse for that. An old record names them only in its message.
 */
export function rulesOf({ rules, message }: RecordedRules): readonly EvictionRule[] {
  const names = rules ?? rulesInMessage(message);
  return Object.values(EVICTION_RULES).filter(({ name }) => names.includes(name));
}

/**
 * A record with several rules does not say which one applies to which victim. Returns the rule by which
 * the preemptor outranks this victim, or else the rules of reclaim. If none fits, returns them all.
 */
export function rulesAgainst(
  record: RecordedRules,
  preemptor: Workload | undefined,
  victim: TaskView,
): readonly EvictionRule[] {
  const all = rulesOf(record);
  if (all.length < 2 || preemptor === undefined) return all;
  const { role, tier, priority } = preemptor;
  // Suppose that its service lacks 1 essential task, which gives the waiting task its highest rank.
  const byRank = ruleFor(rankOfWaiting({ role, tier, priority }, 1), victim);
  const own = all.filter((rule) => (byRank ? rule === byRank : isReclaim(rule)));
  return own.length > 0 ? own : all;
}
