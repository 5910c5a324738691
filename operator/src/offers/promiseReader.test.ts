import { expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import { QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { Member } from '../../../test/support/loopFakes.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { testLoop } from '../../../test/support/testLoop.ts';
import { USABLE_HOLD } from '../../../test/support/usableHold.ts';
import type { AgentReservation } from '../allocator/types.ts';
import type { Hold } from '../capacity/hold.ts';

const [id, role] = [frameworkId('f'), rolePath('web')];

/** A role with a limit of 8 CPUs, whose framework has offers of two nodes with 4 CPUs each. */
async function withTwoOffers() {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const holds: Hold[] = [];
  const reservations = new Map<string, AgentReservation[]>();
  for (const name of ['node-1', 'node-2']) all.node(name, { cpu: '4', memory: '4Gi', pods: '10' });
  all.make(QUOTAS, 'web', { role, limits: { cpus: '8' } });
  const loop = testLoop(all, clock, { holds: () => holds, reservations: () => reservations });
  loop.start();
  const [member, capabilities] = [new Member(), { revocable: false, gpu: false }];
  loop.scheduling.register({ id, roles: [role], suppressedRoles: [], capabilities }, member);
  await clock.advance(10);
  const accept = (node: string) => {
    const ids = member.offers.flatMap((offer) => (offer.agent === node ? offer.id : []));
    return loop.scheduling.perform(id, ids, [], 0).kind;
  };
  return { all, holds, reservations, accept };
}

test.each([
  { cpus: 4000, kind: 'invalidOffers' },
  { cpus: 3000, kind: 'accepted' },
])('beside a promise and $cpus newly reserved millicores, an accept is $kind', async (row) => {
  const { all, holds, reservations, accept } = await withTwoOffers();
  all.node('node-3', { cpu: '1', memory: '4Gi', pods: '10' });
  const holder = { role, jobKey: 'ServiceJob/apps/vip', instance: 0 };
  holds.push({ ...USABLE_HOLD, ...holder, agent: agentId('node-3'), resources: { cpus: 1000 } });
  expect(accept('node-1')).toBe('accepted');
  reservations.set('node-1', [{ role, resources: { cpus: row.cpus }, reservationId: 'r' }]);
  expect(accept('node-2')).toBe(row.kind);
});
