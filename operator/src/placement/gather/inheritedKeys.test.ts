import { expect, test } from '@jest/globals';
import { selects } from '../../../../common/model/labelSelector.ts';
import { nodeOf } from '../../../../test/support/operatorWorld.ts';
import { attributesOf } from '../../capacity/agents.ts';
import { matchesNode } from '../podRules/nodeSelector.ts';
import { seenNodeOf } from './seenCluster.ts';

test.each(['constructor', 'toString'])('only what was given the label %s has it', (key) => {
  const exists = { matchExpressions: [{ key, operator: 'Exists', values: [] }] } as const;
  const answers = (labels: Record<string, string>) => {
    const node = nodeOf('node-1', {}, { metadata: { name: 'node-1', labels } });
    return [
      attributesOf(node, undefined)[key],
      seenNodeOf(node).labels[key],
      matchesNode([exists], { name: 'node-1', labels }),
      selects(exists, labels),
    ];
  };
  expect(answers({})).toEqual([undefined, undefined, false, false]);
  expect(answers({ [key]: 'a' })).toEqual(['a', 'a', true, true]);
});
