import { expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import { FRAMEWORKS, type FrameworkObject, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { job, nodes, quota, role, Trial } from '../support/trial.ts';
import { plainWorld } from './exampleWorld.ts';
import { type JobPlan, TOPOLOGY } from './model/changes.ts';
import { readCluster } from './model/observed/cluster.ts';
import { configFor } from './swarm/stageFor.ts';

const [AFTER, MIN_RUN] = [10, 60];
/** The time in which a victim stops, and the pending Pod starts. */
const SLACK = 10;
const onNode = (at: number) => ({ nodeSelector: { [TOPOLOGY.host]: `node-${at}` } });

/**
 * Role `modest` has two old Pods on node 1, within its fair share. Role `greedy` has filled the other
 * two nodes 20 s ago, and borrows whatever role `owed` asks for.
 */
async function fullCluster(greedy: Partial<JobPlan> = {}) {
  const policy = { reclaim: 'FairShare', afterSeconds: AFTER, minRunSeconds: MIN_RUN } as const;
  const trial = new Trial(configFor(policy), true);
  await trial.play(
    [...nodes(3, { cpus: 2 }), ...['modest', 'greedy', 'owed'].map((each) => role(each))],
    2,
  );
  await trial.play([job('modest', 2, { isAdhoc: true, ...onNode(1) })], MIN_RUN + 5);
  await trial.play([job('greedy', 4, { isAdhoc: true, ...greedy })], 20);
  const podsOf = (name: string) =>
    readCluster(trial.api).pods.filter((pod) => pod.task?.role === name && pod.state === 'running');
  const modest = podsOf('modest').map(({ uid }) => uid);
  expect([modest.length, podsOf('greedy').length]).toEqual([2, 4]);
  trial.apply([quota('owed', { guarantees: { cpus: 2 } })]);
  return {
    trial,
    untilRunning: (count: number) => trial.until(() => podsOf('owed').length >= count),
    lostByModest: () => 2 - podsOf('modest').filter(({ uid }) => modest.includes(uid)).length,
  };
}

test.each<[string, Partial<JobPlan>]>([
  ['a job', {}],
  ['a gang', { spec: { gang: { minCount: 2 } } }],
  ['a Deployment', { isGuest: true }],
])(
  'the guarantee of %s waits for young borrowed Pods, and spares a fair share',
  async (_, plan) => {
    const { trial, untilRunning, lostByModest } = await fullCluster();
    trial.apply([job('owed', 2, plan)]);
    expect(await untilRunning(2)).toBeLessThanOrEqual(MIN_RUN - 20 + SLACK);
    expect(lostByModest()).toBe(0);
    trial.close([]);
  },
);

test('so does the guarantee of a framework', async () => {
  const world = plainWorld([2, 2, 2]);
  for (const path of ['modest', 'greedy', 'owed']) world.role(path);
  const sharing = {
    reclaim: 'FairShare',
    afterMs: AFTER * 1000,
    minRunMs: MIN_RUN * 1000,
  } as const;
  const operator = await world.startLeader({ config: { sharing } });
  const podsOf = (name: string) =>
    world.live.filter(({ metadata }) => metadata.labels?.[LABEL.role] === name);
  const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
  world.make(SERVICE_JOBS, 'modest', { role: 'modest', instances: 2, template });
  await world.clock.advance((MIN_RUN + 5) * 1000);
  world.make(SERVICE_JOBS, 'greedy', { role: 'greedy', instances: 4, template });
  await world.clock.advance(20_000);
  const modest = podsOf('modest').map(({ metadata }) => metadata.uid);
  world.quota('owed', { guarantees: { cpus: '1' } });
  const framework = Object.assign(new PretendFramework(world.clock, 'owed'), { wanted: 1 });
  await framework.subscribe(operator);
  const [{ metadata }] = [...world.api.all(FRAMEWORKS)] as [FrameworkObject];
  world.api.patch(FRAMEWORKS, metadata, 'merge', { spec: { taskSize: template.resources } });
  await world.clock.advance((MIN_RUN - 20 + SLACK) * 1000);
  expect(podsOf('owed')).toHaveLength(1);
  expect(podsOf('modest').map((pod) => pod.metadata.uid)).toEqual(modest);
});

test('borrowed Pods that are replaced again and again do not prolong the wait', async () => {
  const { trial, lostByModest } = await fullCluster({ isAdhoc: false });
  await trial.play([job('owed', 1, { cpus: 2 })], AFTER + SLACK);
  expect([trial.running('owed'), lostByModest()]).toEqual([0, 0]);
  for (let waited = SLACK; waited < MIN_RUN + SLACK; waited += 15)
    await trial.play([{ kind: 'restart', name: 'greedy' }], 15);
  expect(trial.running('owed')).toBe(1);
  trial.close([]);
});

test('the Pod that waits reads who borrows, and when that capacity comes back', async () => {
  const { trial } = await fullCluster();
  await trial.play([job('owed', 2)], AFTER + SLACK);
  expect(trial.why('owed')).toContain(
    'role owed is below its guarantee while role greedy borrows capacity, which may be reclaimed after a wait of 10 s from tasks that have run 60 s',
  );
  expect(trial.why('owed')).not.toMatch(/would not help|blocked/);
  trial.close([]);
});

test('a guarantee does not wait for young borrowed Pods on a node that it cannot use', async () => {
  const { trial, untilRunning, lostByModest } = await fullCluster();
  trial.apply([job('owed', 1, onNode(1))]);
  expect(await untilRunning(1)).toBeLessThanOrEqual(AFTER + SLACK);
  expect(lostByModest()).toBe(1);
  trial.close([]);
});

// One Pod beyond the minimum is essential too, because a drain needs it.
test.each([
  { who: 'no Pod', spare: 'none', minAvailable: 4, lost: 2 },
  { who: 'only one Pod', spare: 'one', minAvailable: 2, lost: 1 },
])(
  '$who waits if a budget leaves $spare of the young Pods spare',
  async ({ minAvailable, lost }) => {
    const { trial, untilRunning, lostByModest } = await fullCluster();
    const spec = { minAvailable, selector: { matchLabels: { app: 'greedy' } } };
    trial.apply([{ kind: 'create', of: 'budget', name: 'greedy', spec }, job('owed', 2)]);
    expect(await untilRunning(lost)).toBeLessThanOrEqual(AFTER + SLACK);
    expect(await untilRunning(2)).toBeLessThanOrEqual(MIN_RUN);
    expect(lostByModest()).toBe(lost);
    trial.close([]);
  },
);
