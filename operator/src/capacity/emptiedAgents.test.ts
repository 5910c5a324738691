import { expect, test } from '@jest/globals';
import { MAINTENANCE_WINDOWS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { emptiedAgents } from './emptiedAgents.ts';

test('caches the set of draining agents until a maintenance window changes', () => {
  const all = new OperatorWorld(new FakeClock());
  const spec = { agents: ['node-1'], start: '2026-01-01T00:00:00Z', durationSeconds: 60 };
  all.make(MAINTENANCE_WINDOWS, 'w', spec);
  const before = emptiedAgents(all.world);
  expect(before.size).toBe(0);
  expect(emptiedAgents(all.world)).toBe(before);
  const agents = [{ name: 'node-1', state: 'Draining', tasksLeft: 1 }];
  const status = { phase: 'Active', agents };
  all.api.patch(MAINTENANCE_WINDOWS, { name: 'w' }, 'merge', { status }, { subresource: 'status' });
  expect([...emptiedAgents(all.world)]).toEqual(['node-1']);
});
