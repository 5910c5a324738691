import { EVICTION_RULE_WORDS, nameRules } from '../../../../common/explain/evictionRules.ts';
import {
  EVICTION_RULES,
  type EvictionRule,
  isReclaim,
  namesOf,
  rankOfWaiting,
  ruleFor,
} from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Preemption, Workload } from '../workload.ts';

/**
 * Returns the rows of the table by which an open preemption evicts. Several rows share one value of
 * the field `rule`, so the record names them in its message. Records of earlier releases name none.
 */
export const rulesOf = ({ message }: Pick<Preemption, 'message'>): readonly EvictionRule[] =>
  Object.values(EVICTION_RULES).filter(({ name }) =>
    message?.includes(`"${EVICTION_RULE_WORDS[name].title}"`),
  );

/** Returns those rows of a preemption that may have decided about this victim. */
export function rulesAgainst(
  record: Pick<Preemption, 'message'>,
  taker: Workload | undefined,
  victim: TaskView,
): readonly EvictionRule[] {
  const all = rulesOf(record);
  if (all.length < 2 || taker === undefined) return all;
  const { role, tier, priority } = taker;
  const byRank = ruleFor(rankOfWaiting({ role, tier, priority }, 1), victim);
  const own = all.filter((rule) => (byRank ? rule === byRank : isReclaim(rule)));
  return own.length > 0 ? own : all;
}

export function withGround(message: string, rules: readonly EvictionRule[]): string {
  if (rules[0] === undefined) return message;
  return `${message}; ${nameRules(namesOf(rules))}${rules[1] ? '' : `: ${EVICTION_RULE_WORDS[rules[0].name].sentence}`}`;
}
