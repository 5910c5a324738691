import { expect, test } from '@jest/globals';
import type { PlacementConstraint } from '../../../common/model/job.ts';
import { brokenConstraint, ConstraintTally } from './constraints.ts';

interface Row {
  readonly sentence: string;
  readonly rule: PlacementConstraint;
  readonly zone: string | undefined;
  readonly running?: number;
  readonly allowed: boolean;
}

const rule = (
  operator: PlacementConstraint['operator'],
  more: Partial<PlacementConstraint> = {},
): PlacementConstraint => ({ attribute: 'zone', operator, ...more });

const ROWS: readonly Row[] = [
  {
    sentence: 'In: a listed value is allowed',
    rule: rule('In', { values: ['a', 'b'] }),
    zone: 'b',
    allowed: true,
  },
  {
    sentence: 'In: an unlisted value is refused',
    rule: rule('In', { values: ['a'] }),
    zone: 'b',
    allowed: false,
  },
  {
    sentence: 'In: a node without the attribute is refused',
    rule: rule('In', { values: ['a'] }),
    zone: undefined,
    allowed: false,
  },
  {
    sentence: 'NotIn: a listed value is refused',
    rule: rule('NotIn', { values: ['a'] }),
    zone: 'a',
    allowed: false,
  },
  {
    sentence: 'NotIn: a node without the attribute is allowed',
    rule: rule('NotIn', { values: ['a'] }),
    zone: undefined,
    allowed: true,
  },
  { sentence: 'Exists: any value is allowed', rule: rule('Exists'), zone: '', allowed: true },
  {
    sentence: 'Exists: a node without the attribute is refused',
    rule: rule('Exists'),
    zone: undefined,
    allowed: false,
  },
  {
    sentence: 'DoesNotExist: a node without the attribute is allowed',
    rule: rule('DoesNotExist'),
    zone: undefined,
    allowed: true,
  },
  {
    sentence: 'DoesNotExist: any value is refused',
    rule: rule('DoesNotExist'),
    zone: 'a',
    allowed: false,
  },
  {
    sentence: 'MaxPerValue: a node below the limit is allowed',
    rule: rule('MaxPerValue', { limit: 2 }),
    zone: 'a',
    running: 1,
    allowed: true,
  },
  {
    sentence: 'MaxPerValue: a node at the limit is refused',
    rule: rule('MaxPerValue', { limit: 2 }),
    zone: 'a',
    running: 2,
    allowed: false,
  },
  {
    sentence: 'MaxPerValue: a node without the attribute is refused',
    rule: rule('MaxPerValue', { limit: 2 }),
    zone: undefined,
    allowed: false,
  },
];

test.each(ROWS)('$sentence', ({ rule: constraint, zone, running = 0, allowed }) => {
  const attributes: Record<string, string> = zone === undefined ? {} : { zone };
  const broken = brokenConstraint([constraint], attributes, (attribute, value) =>
    attribute === 'zone' && value === zone ? running : 99,
  );
  expect(broken).toBe(allowed ? undefined : constraint);
});

test('reports the first violated constraint', () => {
  const rules = [rule('Exists'), rule('In', { values: ['z'] }), rule('NotIn', { values: ['a'] })];
  expect(brokenConstraint(rules, { zone: 'a' }, () => 0)).toBe(rules[1]);
});

test('a tally counts the chosen tasks by attribute and value', () => {
  const rules = [{ attribute: 'zone', operator: 'MaxPerValue', limit: 2 }] as const;
  const tally = new ConstraintTally(rules);
  for (const zone of ['a', 'a', 'b']) tally.add({ zone, rack: 'b' });
  expect(['a', 'b', 'c'].map((zone) => tally.allows(rules, { zone }))).toEqual([false, true, true]);
});
