import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { QUOTAS } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { Holds, type HoldsOptions } from './holds.ts';

/** Each of 600 services has lost its task with a node. `visited` names the workloads that were read. */
function afterLostZone() {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const [visited, scaledDown] = [new Set<string>(), new Set<string>()];
  const get = (key: string) => {
    visited.add(key);
    const uid = `uid-${key.split('/').at(-1)}`;
    return {
      key,
      uid,
      role: 'web',
      tier: 'preemptible',
      pending: [],
      needs: () => !scaledDown.has(key),
    };
  };
  const unspent = (promises: readonly { jobKey: string }[]) =>
    promises.filter(({ jobKey }) => visited.add(jobKey));
  const holds = new Holds({
    world: all.world,
    clock,
    launcher: { follow: () => undefined },
    workloads: { get, preempting: () => [], accumulating: () => [] },
    allocation: () => ({
      watchAgents: () => undefined,
      launches: () => [],
      unspent,
      limits: { lacksQuota: () => false },
    }),
  } as unknown as HoldsOptions);
  all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '600' } });
  for (let at = 0; at < 600; at += 1)
    all.pod(
      taskPod({ job: `s${at}`, status: RUNNING, annotations: { [ANNOTATION.lost]: 'true' } }),
    );
  const promised = (): number => {
    holds.list();
    return holds.successors.promises().length;
  };
  return { clock, all, holds, visited, scaledDown, promised };
}

test('every task of a lost zone keeps its quota until its successor has had time to start', async () => {
  const { clock, promised } = afterLostZone();
  expect(promised()).toBe(600);
  await clock.advance(9_999);
  expect(promised()).toBe(600);
  await clock.advance(1);
  expect(promised()).toBe(0);
});

test('after a lost zone, a start or a scale-down reads no other workload', () => {
  const { all, holds, visited, scaledDown, promised } = afterLostZone();
  promised();
  const before = promised();
  const key = [...visited].find((each) => each.endsWith('/s2')) ?? '';
  visited.clear();
  all.pod(taskPod({ job: 's1', generation: 1, agent: 'node-2' }));
  expect([before - promised(), visited.size]).toEqual([1, 0]);
  scaledDown.add(key);
  holds.successors.noteWorkload(key);
  expect([before - promised(), visited.size]).toEqual([2, 1]);
});

test('a recount changes no replacement', () => {
  const { holds, visited, scaledDown, promised } = afterLostZone();
  promised();
  promised();
  const [key = ''] = visited;
  // Without `noteWorkload`, only a recount sees the scale-down.
  scaledDown.add(key);
  expect(holds.recount()).toBeDefined();
  expect(holds.successors.recountPromises(true)).toHaveLength(599);
  expect(holds.successors.vacanciesOf(key)).toHaveLength(1);
  expect(promised()).toBe(600);
});
