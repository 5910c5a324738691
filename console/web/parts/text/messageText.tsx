import { withRuleTexts } from '../../../words/reasons.ts';
import { timeOf } from '../../../words/times.ts';
import { Clock } from '../time.tsx';
import { drawnText } from './drawnText.tsx';

const SPECIAL = /(`[^`]+`|\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)/;

/** Renders an operator's message: `quoted` parts as code, rules in words, and local times. */
export const messageText = (text = '') =>
  text.split(SPECIAL).map((part, index) => {
    if (index % 2 === 0) return drawnText(withRuleTexts(part));
    if (part.startsWith('`')) return <code>{drawnText(part.slice(1, -1))}</code>;
    const at = timeOf(part);
    return at === undefined ? part : <Clock at={at} />;
  });
