import { expect, test } from '@jest/globals';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import { nodeOf } from '../../../test/support/operatorWorld.ts';
import { isNodeChange } from './changes.ts';

const previous = nodeOf('node-1', { cpu: '4' });
const withReady = (status: string): Partial<Node> => ({
  status: {
    ...previous.status,
    conditions: [{ type: 'Ready', status, lastHeartbeatTime: '2026-01-01T00:00:00Z' }],
  },
});

test.each<[string, boolean, Partial<Node>]>([
  ['a heartbeat', false, withReady('True')],
  ['a lost Ready condition', true, withReady('Unknown')],
  ['a cordon', true, { spec: { unschedulable: true } }],
  ['a label', true, { metadata: { name: 'node-1', labels: { rack: 'a' } } }],
])('%s counts as a change of a node: %s', (_name, isChange, change) => {
  const object = { ...previous, metadata: { name: 'node-1', resourceVersion: '2' }, ...change };
  expect(isNodeChange({ kind: 'modified', previous, object })).toBe(isChange);
});
