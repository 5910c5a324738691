import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { gatherSnapshot } from '../../../../test/support/gatherSnapshot.ts';
import { OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { decideReplaceable } from '../../placement/decideReplaceable.ts';
import { roomForUpdate } from './roomForUpdate.ts';

test.each([
  ['of the same size reads only its own node', 1000, [1]],
  ['that grows reads all nodes, once', 2000, [3]],
])('while an earlier successor needs room, one %s', (_, cpus, expected) => {
  const all = new OperatorWorld(new FakeClock());
  const { world } = all;
  for (const name of ['a', 'b', 'c']) all.node(name, { cpu: '4', memory: '4Gi', pods: '10' });
  all.api.create(PODS, taskPod({ job: 'shop', agent: 'a', cpus: '1', mem: '1Gi' }));
  const none = { assumed: [], offers: [], holds: [], frameworks: [], filters: [], counts: [] };
  const snapshot = () =>
    gatherSnapshot({ ...none, world, reservations: new Map(), inMaintenance: new Set(), nowMs: 0 });
  const { tasks } = snapshot().ledger;
  const group = { ...tasks[0], resources: { cpus }, constraints: [] } as TaskGroup;
  const wish = { candidates: tasks, count: 1, leaving: [], owed: 1 };
  const agentsRead: number[] = [];
  const found = roomForUpdate(
    { world, snapshot, currentSnapshot: snapshot, coming: () => [], nowMs: 0 },
    { ...wish, group, sinceMs: 0 },
    (simulation) => {
      agentsRead.push(simulation.hosts.length);
      return decideReplaceable(simulation, group, wish);
    },
  );
  expect([...(found.agents?.values() ?? [])]).toEqual(['a']);
  expect(agentsRead).toEqual(expected);
});
