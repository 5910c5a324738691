import { expect, test } from '@jest/globals';
import { agentId } from '../../../common/model/ids.ts';
import { cpus } from '../../../test/support/handBooks.ts';
import { cpuTask, poolAgent } from '../../../test/support/placement/smallCluster.ts';
import { roleWith, waitingGroup } from '../../../test/support/preemptionState.ts';
import type { Allocation } from '../allocator/types.ts';
import { NO_PROMISES, type QuotaLedger } from '../capacity/quotaLedger.ts';
import { type GatheredSnapshot, taskAllocation } from '../capacity/snapshot.ts';
import { clusterFigures, holdsIn, ledgerWithoutHolds, quotaLedgerAt } from './clusterFigures.ts';

/** Role `web` has a limit in pool a. On its agent there are a task, an offer, a hold and a promised start. */
function gather(): GatheredSnapshot {
  const group = waitingGroup(cpus(1));
  const task = taskAllocation(cpuTask('task', 1, 'A', { role: 'web' }));
  const holder = { ...group, instance: 0, replaces: [] };
  const allocations: Allocation[] = [
    task,
    { ...task, kind: 'offer' },
    { ...task, kind: 'hold', heldFor: 'held', holder },
  ];
  const roles = [
    roleWith('web', { limits: cpus(9), pools: [{ name: 'a', guarantees: {}, limits: cpus(9) }] }),
  ];
  const promises = {
    ...NO_PROMISES,
    starts: [{ ...holder, jobKey: 'starting', agent: task.agent }],
    rollbacks: [{ ...group, jobKey: 'updating' }],
  };
  const snapshot = {
    agents: [poolAgent('A', 4, 'a')],
    roles,
    allocations,
    frameworks: [],
    filters: [],
  };
  return { snapshot, promises } as unknown as GatheredSnapshot;
}

const wordsOf = (ledger: QuotaLedger) =>
  ledger.map(({ jobKey, limit }) => `${jobKey} in ${limit.pool ?? 'all'}`);

test('tasks and holds take room and quota, and offers do not', () => {
  const { snapshot } = gather();
  const { consumption, roomOn, attributesOf } = clusterFigures(snapshot);
  expect(consumption.consumed.get('web')).toEqual(cpus(2));
  expect(snapshot.agents.flatMap((agent) => roomOn(agent).taken.map(({ kind }) => kind))).toEqual([
    'task',
    'hold',
  ]);
  expect(holdsIn(snapshot).map(({ kind }) => kind)).toEqual(['hold']);
  expect(['A', 'gone'].map((id) => attributesOf(agentId(id))['hostname'])).toEqual([
    'A',
    undefined,
  ]);
});

test('the ledger has each promise in the pool of its agent, and can leave the holds out', () => {
  const others = ['starting in all', 'starting in a', 'updating in all'];
  expect(wordsOf(quotaLedgerAt(gather()))).toEqual(['held in all', 'held in a', ...others]);
  expect(wordsOf(ledgerWithoutHolds(gather()))).toEqual(others);
});
