import { type PriorityClasses, TIERS } from '../../common/model/job.ts';
import { mustBe } from '../../common/system/givenFlags.ts';

const ENTRY = new RegExp(`^(${TIERS.join('|')})=([a-z0-9]([-a-z0-9.]*[a-z0-9])?)$`);
const SHAPE = `classes by tier (${TIERS.join(', ')}), such as production=high,revocable=low`;

/** Reads `production=high,revocable=low`. */
export function priorityClassesOf(text = ''): PriorityClasses {
  const classes = text
    .split(',')
    .filter((part) => part !== '')
    .map((part) => {
      const [, tier, name] = ENTRY.exec(part) ?? [];
      if (tier === undefined) throw mustBe('priority-classes', SHAPE, text);
      return [tier, name];
    });
  return Object.fromEntries(classes) as PriorityClasses;
}
