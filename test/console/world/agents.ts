import type { Random } from './random.ts';
import { type Agent, GIB, SIZES, type Size } from './types.ts';

const ZONES = ['eu1-a', 'eu1-b', 'eu1-c'];

/** Racks of 40 machines, 16 in small clusters; every twelfth one has GPUs. */
export function makeAgents(size: Size, random: Random, madeMs: number): Map<string, Agent> {
  const { agents: count } = SIZES[size];
  const perRack = count > 1_000 ? 40 : 16;
  const agents = new Map<string, Agent>();
  for (let index = 0; index < count; index += 1) {
    const rack = Math.floor(index / perRack);
    const hasGpus = rack % 12 === 5 || (count < 20 && index === count - 1);
    const closed = closedOf(rack, index % perRack, count);
    const name = `${hasGpus ? 'gpu' : 'node'}-${String(index).padStart(4, '0')}`;
    agents.set(name, {
      agent: name,
      zone: ZONES[rack % ZONES.length],
      rack: `r${rack}`,
      capacity: {
        cpus: hasGpus ? 96_000 : random.pick([32_000, 64_000, 64_000]),
        mem: (hasGpus ? 1_024 : 256) * GIB,
        disk: 1_800 * GIB,
        ...(hasGpus ? { gpus: 8_000 } : {}),
      },
      lent: { cpus: 4_000 },
      closed,
      lostAt: closed === 'NodeNotReady' ? madeMs + 220_000 : undefined,
      tasks: 0,
      allocated: {},
      revocable: {},
      used: {},
      offered: {},
    });
  }
  return agents;
}

/** One rack has lost its switch, another is in maintenance, and here and there one is cordoned. */
function closedOf(rack: number, place: number, count: number): string | undefined {
  if (count < 20) return undefined;
  if (rack === 17 && place < 9) return 'NodeNotReady';
  if (rack === 22) return 'InMaintenance';
  return rack % 9 === 4 && place === 3 ? 'NodeCordoned' : undefined;
}
