import { expect, test } from '@jest/globals';
import { type AgentId, agentId } from '../../../common/model/ids.ts';
import { RESERVATIONS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { ledgerOf } from '../capacity/ledger.ts';
import { AssumedBindings } from './assumedBindings.ts';
import { FirstPick } from './firstPick.ts';

test('a review reads only the agents that have changed, however many Reservations wait', () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const names = ['a', 'b', 'c'];
  for (const name of names) {
    all.node(name, { cpu: '4' });
    all.make(RESERVATIONS, name, { role: '*', selector: {}, resources: { cpus: '6' } });
  }
  const [read, followers] = [[] as string[], new Set<(agent: AgentId) => void>()];
  const ledger = ledgerOf([], []);
  const { review } = new FirstPick({
    world: all.world,
    clock,
    bindings: new AssumedBindings(all.world),
    mayAct: () => true,
    inMaintenance: () => new Set(),
    suspects: () => new Set(),
    snapshot: () => ({
      ledger,
      snapshot: { agents: [], roles: [], frameworks: [], allocations: [], filters: [] },
    }),
    agents: () => ({ get: (agent) => void read.push(agent) }),
    followAgents(follower) {
      for (const name of names) follower(agentId(name));
      followers.add(follower);
      return () => followers.delete(follower);
    },
  });
  const reviewAfter = (...changed: string[]) => {
    for (const follower of followers) for (const name of changed) follower(agentId(name));
    return [review(), read.splice(0).join()];
  };
  expect(reviewAfter()).toEqual([false, 'a,b,c']);
  expect(reviewAfter()).toEqual([false, '']);
  expect(reviewAfter('b')).toEqual([false, 'b']);
  all.make(RESERVATIONS, 'd', { role: '*', agent: 'c', resources: { cpus: '6' } });
  expect(reviewAfter()).toEqual([false, 'c']);
  all.node('large', { cpu: '8' });
  expect(reviewAfter('large')[0]).toBe(true);
});
