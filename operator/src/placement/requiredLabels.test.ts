import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import type { Pin } from '../tasks/pin.ts';
import { contradicts, labelsWithin, requiredLabelsOf } from './requiredLabels.ts';

function ruleOf(text: string) {
  const [operator, ...values] = text.split(' ');
  return { key: 'model', operator, values } as Pin[number];
}

test.each([
  ['Exists', 'DoesNotExist', true],
  ['Exists', 'NotIn t4', false],
  ['Gt 4', 'DoesNotExist', true],
  ['Gt 4', 'NotIn 5 6', false],
  ['Gt 9', 'Lt 11', false],
  ['Gt 9', 'Lt 10', true],
  ['Lt 10', 'Exists', false],
  ['Gt 10', 'Exists', false],
  ['Lt 4', 'In 4 t4', true],
  ['Lt 4', 'In 3 4', false],
  ['NotIn t4', 'DoesNotExist', false],
])('the affinity %s and the pin %s contradict each other: %s', (rule, pin, expected) => {
  const nodeSelectorTerms = [{ matchExpressions: [ruleOf(rule)] }];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  const pod: Pod = {
    metadata: { name: 'shop' },
    spec: { containers: [], affinity: { nodeAffinity } },
  };
  expect(contradicts(pod, [ruleOf(pin)])).toBe(expected);
});

/** `terms` are alternatives. Each lists rules as `key operator values`. */
function podWith(terms: readonly (readonly string[])[], nodeSelector = {}): Pod {
  const nodeSelectorTerms = terms.map((rules) => ({
    matchExpressions: rules.map((text) => {
      const [key = '', ...rest] = text.split(' ');
      return { ...ruleOf(rest.join(' ')), key };
    }),
  }));
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  return {
    metadata: { name: 'shop' },
    spec: { containers: [], nodeSelector, affinity: { nodeAffinity } },
  };
}

const POOLS = [
  { spec: { byLabel: 'model' } },
  { spec: { selector: { spot: 'yes' } } },
] as unknown as PoolObject[];
const textsOf = (all: readonly object[]) =>
  [
    ...new Set(
      all.map((labels) =>
        Object.entries(labels)
          .map((label) => label.join('='))
          .sort()
          .join(),
      ),
    ),
  ].sort();

// biome-ignore format: a table
test.each([
  ['each allowed value', [['model In t4 a100']], {}, ['model=a100', 'model=t4']],
  ['no value that another rule excludes', [['model In t4 a100', 'model NotIn t4']], {}, ['model=a100']],
  ['nothing for a rule that names no value to have', [['model NotIn t4']], {}, ['']],
  ['no label that no pool reads', [['zone In a']], { disk: 'ssd' }, ['']],
  ['all labels of a term together', [['model In t4 a100', 'spot In yes']], {}, ['model=a100,spot=yes', 'model=t4,spot=yes']],
  ['each term by itself', [['model In t4'], ['spot In yes']], {}, ['model=t4', 'spot=yes']],
  ['the node selector with each term', [['model In t4']], { spot: 'yes' }, ['model=t4,spot=yes']],
])('the required labels have %s', (_rule, terms, selector, expected) => {
  expect(textsOf(requiredLabelsOf(podWith(terms, selector), POOLS))).toEqual(expected);
});

// biome-ignore format: a table
test.each([
  ['has what the Pod requires too', [['model In t4', 'zone In a']], ['model=t4,spot=yes']],
  ['is of no use to a Pod that excludes it', [['model In t4', 'spot NotIn yes']], []],
  ['needs to meet only one term', [['spot DoesNotExist'], ['zone In a']], ['spot=yes']],
])('a node of a pool %s', (_rule, terms, expected) => {
  expect(textsOf(labelsWithin(podWith(terms), POOLS, { spot: 'yes' }))).toEqual(expected);
});

// biome-ignore format: a table
test.each([
  ['one of two terms allows it', [['model In a100'], ['model In t4']], false],
  ['the rules are for other labels', [['zone In a']], false],
  ['one of its labels is excluded', [['spot In no']], true],
])('whether a pin contradicts an affinity if %s', (_case, terms, expected) => {
  expect(contradicts(podWith(terms), [ruleOf('In t4'), { ...ruleOf('In yes'), key: 'spot' }])).toBe(expected);
});
