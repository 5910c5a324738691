import type { Unheeded } from '../../../../common/schema/decideUnheeded.ts';
import { type Case, type Check, check } from '../check.ts';

/** Returns the check for one kind of setting without effect. It has a case for each owner and cause. */
export const unheededCheck = (of: Unheeded['of'], words: Pick<Check, 'name' | 'problem'>): Check =>
  check({
    ...words,
    severity: 'warning',
    remedy: 'Follow the advice for each workload.',
    needs: ['pods', 'templates', 'work'],
    find({ pods, templates, work }) {
      const cases = new Map<string, Case>();
      for (const { title: where, unheeded = [] } of [...work, ...templates, ...pods])
        for (const { message: detail } of unheeded.filter((each) => each.of === of))
          cases.set(`${where} ${detail}`, { where, detail });
      return [...cases.values()];
    },
  });
