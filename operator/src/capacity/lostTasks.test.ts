import { expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { nodeOf, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { consumptionOf } from '../allocator/quotaCheck.ts';
import type { AgentReservation } from '../allocator/types.ts';
import { driftOfAmounts } from '../offers/decideLedgerDrift.ts';
import { allocatorAgentOf } from './agents.ts';
import { ledgerOf } from './ledger.ts';
import { allocationsOn } from './snapshot.ts';

const READY = nodeOf('node-1', { cpu: '4' });
const DEAD: Node = {
  ...READY,
  status: { ...READY.status, conditions: [{ type: 'Ready', status: 'Unknown' }] },
};
const LOST = { [ANNOTATION.lost]: '2026-01-01T00:00:00Z' };
const role = rolePath('web');
const task = (annotations: Record<string, string>): Pod =>
  taskPod({ role, cpus: '1', status: RUNNING, annotations });

function books(node: Node, pods: readonly Pod[], reservations: readonly AgentReservation[] = []) {
  const ledger = ledgerOf(pods, []);
  const input = { node, agent: undefined, ledger, reservations, inMaintenance: false, nowMs: 0 };
  const agent = allocatorAgentOf(input);
  const allocations = allocationsOn({ ...ledger, offers: [], holds: [], reservations: new Map() });
  const snapshot = { agents: [agent], roles: [], frameworks: [], allocations, filters: [] };
  return { agent, ledger, consumed: consumptionOf(snapshot).consumed.get(role)?.['cpus'] ?? 0 };
}

test.each([
  ['was declared lost', LOST],
  ['its framework knows as TASK_LOST', { [ANNOTATION.killReason]: 'its agent was unreachable' }],
])('a task that %s holds no quota, but takes room on a node that is back', (_what, annotations) => {
  const pods = [task(annotations)];
  const { agent, ledger, consumed } = books(READY, pods);
  expect(consumed).toBe(0);
  expect(agent.total['cpus']).toBe(3000);
  expect(ledger.podCount.get(agent.id)).toBe(1);
  expect(driftOfAmounts(pods, ledger)).toEqual([]);
});

test('a reservation counts against its role only while its node is ready', () => {
  const kept = [{ role, resources: { cpus: 2000 }, reservationId: 'r' }];
  expect(books(READY, [], kept).consumed).toBe(2000);
  expect(books(DEAD, [], kept)).toMatchObject({
    consumed: 0,
    agent: { suspendedReservations: kept },
  });
});

test('a cordoned node charges only its tasks, and offers no idle reserved room to others', () => {
  const kept = [{ role, resources: { cpus: 2000 }, reservationId: 'r' }];
  expect(books({ ...READY, spec: { unschedulable: true } }, [task({})], kept)).toMatchObject({
    consumed: 1000,
    agent: { total: { cpus: 2000 } },
  });
});

test('a volume is not offered while a lost task may still write to it', () => {
  const volume = { role, resources: { disk: 1 }, reservationId: 'v', volume: { shared: false } };
  const holder = task({ ...LOST, [ANNOTATION.volumes]: '["v"]' });
  expect(books(READY, [holder], [volume]).agent.reservations).toEqual([]);
});
