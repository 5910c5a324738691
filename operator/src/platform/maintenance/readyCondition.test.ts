import { expect, test } from '@jest/globals';
import type { MaintenanceWindowObject } from '../../../../common/schema/mezzoKinds.ts';
import { readyCondition } from './readyCondition.ts';

test('a freeze speaks of all Pods, also on a node that has no task of a Mezzo job', () => {
  const window = { spec: { mode: 'Freeze' } } as MaintenanceWindowObject;
  const nothing = { unknown: [], waitsFor: [], blocked: [], stopping: [], others: [] };
  const agents = [{ name: 'node-1', tasksLeft: 0 }];
  expect(readyCondition(window, { phase: 'Active', agents, ...nothing }).message).toBe(
    '1 node(s) accept no new tasks; the Pods there keep running',
  );
});
