import { expect, test } from '@jest/globals';
import type { NodeSelectorTerm } from '../../../../common/model/podPlacement.ts';
import { matchesNode } from './nodeSelector.ts';

const node = { name: 'node-1', labels: { zone: 'a', cores: '8', disks: 'two' } };
type Requirement = NonNullable<NodeSelectorTerm['matchExpressions']>[number];
const label = (
  key: string,
  operator: Requirement['operator'],
  ...values: readonly string[]
): NodeSelectorTerm => ({ matchExpressions: [{ key, operator, values }] });

test.each<[string, readonly NodeSelectorTerm[], boolean]>([
  ['one of several terms', [label('zone', 'In', 'b'), label('zone', 'In', 'a')], true],
  ['a value that is excluded', [label('zone', 'NotIn', 'a')], false],
  ['a label it lacks', [label('rack', 'Exists')], false],
  ['a label it should lack', [label('rack', 'DoesNotExist')], true],
  ['a number above', [label('cores', 'Gt', '4')], true],
  ['a number below', [label('cores', 'Lt', '4')], false],
  ['a number it lacks', [label('ports', 'Gt', '-1')], false],
  ['a number that is none', [label('disks', 'Lt', '9')], false],
  ['a number that is not above', [label('cores', 'Gt', '8')], false],
  ['a number that is not below', [label('cores', 'Lt', '8')], false],
  ['a bound with a sign', [label('cores', 'Lt', '+10')], true],
  ['a bound with a unit', [label('cores', 'Gt', '4k')], false],
  ['a bound with a prefix', [label('cores', 'Gt', 'v4')], false],
  ['a comparison without a bound', [label('cores', 'Gt')], false],
  ['a term without conditions', [{}], false],
  [
    'its name',
    [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['node-1'] }] }],
    true,
  ],
])('%s', (_what, terms, matches) => {
  expect(matchesNode(terms, node)).toBe(matches);
});
