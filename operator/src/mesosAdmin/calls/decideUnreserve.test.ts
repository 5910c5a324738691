import { expect, test } from '@jest/globals';
import type { ClusterView } from '../state/types.ts';
import { decideUnreserve } from './decideReserve.ts';

const part = (name: string, wanted: object, volume?: string): object => ({
  name,
  role: 'eng',
  resources: wanted,
  wanted,
  volume,
  hereOnly: true,
});

/**
 * A view in which CPUs are reserved and a volume is being destroyed. The volume's disk is no longer
 * reserved.
 */
const VIEW = {
  tasks: [],
  agents: [
    {
      id: 'node-1',
      reservations: [part('r', { cpus: 1_000 }), part('v', { disk: 16 * 2 ** 20 }, 'data')],
      pendingReservations: [],
    },
  ],
} as unknown as ClusterView;

test('a volume that is being destroyed does not block unreserving other resources', () => {
  const reservations = [{ type: 'DYNAMIC', role: 'eng' }];
  const resources = [{ name: 'cpus', scalar: { value: 1 }, reservations }];
  const plan = decideUnreserve({ agent_id: { value: 'node-1' }, resources }, VIEW);
  expect(plan).toMatchObject({ ok: true, value: [{ verb: 'delete', name: 'r' }] });
});

test("the disk of a destroyed volume can be unreserved while the volume's folder still exists", () => {
  const disk = { disk: 16 * 2 ** 20 };
  const [agent] = VIEW.agents;
  const view = {
    ...VIEW,
    agents: [{ ...agent, reservations: [part('r', disk), part('v', disk, 'data')] }],
  } as unknown as ClusterView;
  const reservations = [{ type: 'DYNAMIC', role: 'eng' }];
  const resources = [{ name: 'disk', scalar: { value: 16 }, reservations }];
  const call = { agent_id: { value: 'node-1' }, resources };
  const standing = (...names: string[]): NonNullable<ClusterView['reservations']> =>
    new Map(names.map((name) => [name, {} as never]));
  expect(decideUnreserve(call, { ...view, reservations: standing('r', 'v') }).ok).toBe(false);
  expect(decideUnreserve(call, { ...view, reservations: standing('r') }).ok).toBe(true);
});
