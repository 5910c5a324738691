import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { bindableAmong } from './binding.ts';
import { ChargedRoom } from './chargedRoom.ts';
import { UNRESERVED } from './operationRecords.ts';
import { reservedByAgent } from './reservedByAgent.ts';

const AGENTS = ['x', 'y', 'z'];
const GONE: ReservationObject = {
  metadata: { name: 'gone' },
  spec: { role: 'ops', resources: {} },
};

function figuresOf(all: readonly ReservationObject[]) {
  const charged = new ChargedRoom(all, new Set());
  return {
    bindable: bindableAmong(all),
    reserved: [...reservedByAgent(all)],
    charged: AGENTS.map((agent) => [charged.on(agent, undefined), charged.on(agent, 'r0')]),
  };
}

test.each([1, 2, 3, 4])('figures that follow changes equal new ones, in order, seed %i', (seed) => {
  const rng = createSeededRng(String(seed));
  const objects = new Map<string, ReservationObject>();
  const states = Array.from({ length: 100 }, () => {
    for (let left = 1 + rng.int(2); left > 0; left--) {
      const [name, resources] = [`r${rng.int(8)}`, { cpus: String(1 + rng.int(3)) }];
      if (rng.int(8) === 0) objects.delete(name);
      else
        objects.set(name, {
          metadata: { name, annotations: rng.int(5) === 0 ? { [UNRESERVED]: '' } : {} },
          spec: { role: 'ops', resources, ...(name > 'r5' && { parent: 'r0' }) },
          status: { agents: AGENTS.filter(() => rng.int(3) === 0), resources },
        });
    }
    const all = [...objects.values()];
    return { all, followed: figuresOf(all) };
  });
  for (const { all, followed } of states) {
    // A deletion makes the next figures start from nothing.
    figuresOf([GONE]);
    expect(followed).toEqual(figuresOf([...all]));
  }
});
