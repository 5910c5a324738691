import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Pin } from '../tasks/pin.ts';
import { contradicts } from './requiredLabels.ts';

function ruleOf(text: string) {
  const [operator, ...values] = text.split(' ');
  return { key: 'model', operator, values } as Pin[number];
}

test.each([
  ['Exists', 'DoesNotExist', true],
  ['Exists', 'NotIn t4', false],
  ['Gt 4', 'DoesNotExist', true],
  ['Gt 4', 'NotIn 5 6', false],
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
