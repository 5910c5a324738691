import { expect, test } from '@jest/globals';
import type { VetoCode } from '../../common/model/causes/veto.ts';
import {
  CHECK_TEXTS,
  checkText,
  RULE_TEXTS,
  ruleText,
  withRuleTexts,
} from '../../console/words/reasons.ts';
import { PREEMPTION_RULES } from '../../operator/src/sharing/rank.ts';

/** A veto without a text does not compile. `vetoText` never writes `AgentUnschedulable`. */
const VETO_TEXTS: Record<Exclude<VetoCode, 'AgentUnschedulable'>, string> = CHECK_TEXTS;

test('the console has words for every veto', () => {
  for (const code of Object.keys(VETO_TEXTS))
    expect(checkText(`${code}:x`)).not.toMatch(/%|\b[A-Z][a-z]+[A-Z]/);
  expect(checkText('NodeTainted:gpu=yes:NoSchedule')).toBe('Taint gpu=yes:NoSchedule');
});

test.each(PREEMPTION_RULES)('the console has words for %s, also within a message', (rule) => {
  expect(withRuleTexts(`preempted (${rule}, record 7)`)).toBe(
    `preempted (${RULE_TEXTS[rule]}, record 7)`,
  );
});

test('the console splits a code of a later release into words', () => {
  expect(checkText('SomethingNew:rack')).toBe('Something new: rack');
  expect(ruleText('SomethingNew')).toBe('something new');
});

test('the console names both grounds of PriorityWithinRole', () => {
  expect(ruleText('PriorityWithinRole')).toMatch(/priority.*protected.*evictable/);
});
