import { expect, test } from '@jest/globals';
import { agentId, JOBS_FRAMEWORK, rolePath } from '../../../../common/model/ids.ts';
import { createSeededRng } from '../../../../common/model/seededRng.ts';
import { reclaiming } from '../../../../test/support/shareBooks.ts';
import { IncrementalAllocator } from '../incrementalAllocator.ts';
import type { Allocation } from '../types.ts';
import { Core } from './core.ts';
import { engineOptionsOf } from './options.ts';
import { NONE, ROOT } from './roleTree.ts';

const OPTIONS = { mode: 'mezzo', minAllocatable: [], fairnessExclude: [] } as const;
const PATHS = ['a', 'a/x', 'a/y', 'b', 'c'];
const ROLES = [
  reclaiming('Guarantee'),
  ...PATHS.slice(0, -1).map((path) => ({
    ...reclaiming('Guarantee', path),
    guarantees: { cpus: 6 },
  })),
];
const AGENT = {
  id: agentId('node'),
  total: { cpus: 100 },
  revocable: {},
  reservations: [],
  attributes: {},
  schedulable: true,
  hasGpus: false,
};

/** Returns a function that sets the tasks, and returns what the root and role `a` keep. */
function newLedger() {
  const core = new Core(engineOptionsOf(OPTIONS));
  const allocator = new IncrementalAllocator(OPTIONS, core);
  allocator.setRoles(ROLES);
  return (allocations: readonly Allocation[]) => {
    allocator.setAgent(AGENT.id, { agent: AGENT, allocations });
    allocator.begin({ nowMs: 0, seed: 1 }).step(1000);
    const { quota, roles } = core.ledger;
    return [ROOT, roles.find('a') ?? NONE].map((row) => quota.maxKept?.(false)(row));
  };
}

test('after each change, guarantees keep as much as in a new ledger', () => {
  const kept = newLedger();
  const rng = createSeededRng('loans');
  let tasks: readonly Allocation[] = [];
  for (let step = 0; step < 200; step++) {
    tasks = tasks
      .toSpliced(rng.int(4), rng.int(3), {
        agent: AGENT.id,
        framework: JOBS_FRAMEWORK,
        role: rolePath(PATHS[rng.int(PATHS.length)] ?? ''),
        tier: rng.int(2) === 0 ? 'production' : 'preemptible',
        resources: { cpus: 4 },
        revocable: {},
        kind: 'task',
      })
      .slice(0, 6);
    expect(kept(tasks)).toEqual(newLedger()(tasks));
  }
});
