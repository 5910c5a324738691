import { expect, test } from '@jest/globals';
import { agentId, frameworkId, offerId, rolePath } from '../../../common/model/ids.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import type { PlannedOffer } from '../allocator/types.ts';
import { AgentCache } from './agents/agentCache.ts';
import { HoldWatch } from './holdWatch.ts';
import { LedgerUpdater } from './ledgerUpdater.ts';

const ID = frameworkId('f');
const WEB = rolePath('web');

test('detects a ledger that does not match the offers that were sent, and replaces the ledger before the next run', () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  for (const name of ['a', 'b']) all.node(name, { cpu: '4', pods: '10' });
  const sent: OutstandingOffer[] = [];
  const agentCache = new AgentCache({
    world: all.world,
    launcher: { assumed: () => [] },
    clock,
    holds: () => [],
    reservations: () => new Map(),
    inMaintenance: () => new Set(),
    offersOn: (agent) => sent.filter((offer) => offer.agent === agent),
  });
  const touched = [ID];
  const updater = new LedgerUpdater({
    agentCache,
    holdWatch: new HoldWatch(all.world.pods),
    allocate: { minAllocatable: [], mode: 'mezzo', fairnessExclude: [] },
    specs: () => [],
    framework: (id) => ({
      id,
      roles: [WEB],
      suppressedRoles: [],
      active: true,
      capabilities: { revocable: false, gpu: true },
    }),
    connected: { takeTouched: () => new Set(touched.splice(0)), ids: () => [ID] },
  });
  const run = (): readonly PlannedOffer[] => {
    agentCache.detectChanges();
    for (const _ of agentCache.refresh());
    for (const _ of updater.update({ agents: new Map(), formerSpecs: undefined }));
    const running = updater.begin({ nowMs: clock.nowMs(), seed: 1 });
    while (!running.step(1));
    return running.take();
  };
  const audit = (): readonly string[] => {
    const steps = updater.audit();
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    return step.value;
  };
  const refused = { cpus: 4000 };
  const always = { refusedRevocable: {}, untilMs: Number.MAX_SAFE_INTEGER };
  updater.refuse({ framework: ID, role: WEB, agent: agentId('b'), refused, ...always });
  const [planned] = run();
  expect([planned?.agent, planned?.resources]).toEqual(['a', { cpus: 4000 }]);
  // Deliberate bug: the offer that is sent differs from the ledger's.
  const less = { ...(planned as PlannedOffer), resources: { cpus: 1000 } };
  sent.push({ ...less, id: offerId('1-1'), issuedAtMs: 0 });
  updater.confirmOffers([planned as PlannedOffer], sent);
  expect(audit()).toEqual([
    'node a: what is taken, cpus: 4000, not 1000',
    'f in web, cpus: 4000, not 1000',
  ]);
  const again = run();
  expect(again.map((offer) => [offer.agent, offer.resources])).toEqual([['a', { cpus: 3000 }]]);
  updater.confirmOffers(again, []);
  expect(run().map((offer) => offer.agent)).toEqual(['a']);
});
