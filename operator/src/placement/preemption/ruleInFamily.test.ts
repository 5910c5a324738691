import { describe, expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  asGuest,
  budgetOf,
  FIXED,
  guaranteed,
  keysOf,
  type Setting,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { FAIR, groupOf, sharedState } from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent } from '../../../../test/support/placement/smallCluster.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  roleWith,
  runningTask,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { booksOf, reclaiming, tasksOf } from '../../../../test/support/shareBooks.ts';
import { EVICTION_RULES } from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { Rights } from './rights.ts';
import { ruleForMember } from './ruleInFamily.ts';
import { expectEnd } from './state.ts';

const OWNED = { ownerReferences: [{ kind: 'Pod', name: 'head' }] };

describe.each([
  { link: 'expects', head: { gang: { size: 2, childResources: { cpus: 1 } } }, job: 'head' },
  { link: 'owns', head: { ownsPods: true }, job: 'workers' },
])('a parent that $link children, under a guarantee of 8 CPUs', ({ head, job }) => {
  function member(cpus: number, at: number): TaskView {
    const own = runningTask(at ? `worker-${at}` : 'head', { cpus }, { job: at ? job : 'head' });
    const guest = { isEvictable: true, isTierNamed: true, owner: {}, ...(at === 0 && head) };
    const metadata = { ...own.pod.metadata, ...(at > 0 && job === 'workers' && OWNED) };
    return { ...own, pod: { ...own.pod, metadata, guest } } as unknown as TaskView;
  }

  test.each([
    { sizes: [500, 4000, 4000], taken: ['worker-1'] },
    { sizes: [3000, 3000, 3000], taken: ['worker-1'] },
    { sizes: [500, 4000, 3500], taken: [] },
    { sizes: [9000, 1000], taken: ['head'] },
  ])('loses $taken of $sizes', ({ sizes, taken }) => {
    const tasks = sizes.map(member);
    const roles = [reclaiming('FairShare'), roleWith('batch', { guarantees: { cpus: 8000 } })];
    const state = preemptionState({
      agents: [agentWith('A', { cpus: 12_000 })],
      tasks,
      roles,
      sharesOf: (index) => booksOf(index, roles, [tasksOf('web', 4)]),
    });
    const rights = new Rights(state, waitingGroup({ cpus: 1000 }, { tier: 'preemptible' }));
    const victims: string[] = [];
    for (const own of tasks) {
      if (rights.ruleFor(own)?.recordedAs !== 'ReclaimFairShare') continue;
      victims.push(own.key);
      expectEnd(state, own);
    }
    expect(victims).toEqual(taken);
  });
});

test('a parent stays if only its grandchild, of a higher priority, takes it beyond a guarantee', () => {
  const member = (name: string, cpus: number, parent?: string): TaskView => {
    const own = runningTask(name, { cpus }, { job: name, priority: cpus > 500 ? 5 : 0 });
    const guest = { isEvictable: true, isTierNamed: true, owner: {}, ownsPods: cpus === 500 };
    const ownerReferences = parent ? [{ kind: 'Pod', name: parent }] : [];
    const metadata = { ...own.pod.metadata, ownerReferences };
    return { ...own, pod: { ...own.pod, metadata, guest } } as unknown as TaskView;
  };
  const head = member('head', 500);
  const roles = [reclaiming('FairShare'), roleWith('batch', { guarantees: { cpus: 8000 } })];
  const state = preemptionState({
    agents: [agentWith('A', { cpus: 12_000 })],
    tasks: [head, member('driver', 500, 'head'), member('worker', 8000, 'driver')],
    roles,
    sharesOf: (index) => booksOf(index, roles, [tasksOf('web', 4)]),
  });
  const rights = new Rights(state, waitingGroup({ cpus: 1000 }, { tier: 'preemptible' }));
  expect(rights.ruleFor(head)).toBeUndefined();
});

const EXPECTS = { gang: { size: 2, childResources: { cpus: 1000 } } };
const relative = (
  name: string,
  cpus: number,
  more: Setting = {},
  guest: Parameters<typeof asGuest>[1] = {},
) => asGuest(task(name, cpus, 'A', { job: 'set', ...more }), guest);
const HEAD = relative('head', 1, {}, EXPECTS);
const workers = (more: Setting = {}, guest: Parameters<typeof asGuest>[1] = {}) =>
  ['w0', 'w1'].map((name) => relative(name, 3, more, guest));
const GUARANTEE = [FAIR, guaranteed('web', 6)];
const GONE = relative('gone', 3);
const GONE_GRANDCHILD = relative('gone', 3, { job: 'g' }, { reading: { parent: 'w0' } } as never);

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; tasks: TaskView[]; group?: Partial<TaskGroup>; victims: string }>([
  { when: 'the children take their parent beyond the share', tasks: [HEAD, ...workers()], victims: 'w0 w1' },
  { when: 'a third child is a victim already', tasks: [HEAD, GONE, ...workers()], victims: 'w0 w1' },
  { when: 'the parent is beyond it by itself', tasks: [relative('head', 7, {}, EXPECTS), relative('w', 1)], victims: 'head' },
  { when: 'the children cannot be evicted', tasks: [HEAD, ...workers({}, { isEvictable: false })], victims: '' },
  { when: 'a guarantee meets those', tasks: [HEAD, ...workers({}, { isEvictable: false })], roles: GUARANTEE, victims: 'head' },
  { when: 'a budget protects them', tasks: [HEAD, ...workers()], budgets: [budgetOf('set', 0)], victims: '' },
  { when: 'they have a higher priority', tasks: [HEAD, ...workers({ priority: 1 })], victims: '' },
  { when: 'one of those is a victim already', tasks: [HEAD, GONE, ...workers({ priority: 1 })], victims: '' },
  { when: 'one has a child of its own', tasks: [HEAD, relative('w0', 2, {}, { ownsPods: true, isTierNamed: true }), relative('w1', 2), relative('g', 2, { job: 'g' }, { reading: { parent: 'w0' } } as never)], victims: 'w1' },
  { when: 'the parent is a member of a gang', tasks: [relative('head', 1, { gang: { minCount: 1 } }, EXPECTS), ...workers()], victims: 'head' },
  { when: 'the taker has a higher priority in their role', tasks: [HEAD, ...workers()], group: { role: rolePath('batch'), priority: 1 }, victims: 'head w0 w1' },
  { when: 'a guest without children borrows beside a family', tasks: [HEAD, relative('single', 6, { job: 'single' }), relative('second', 6, { job: 'single' })], victims: 'head single second' },
  { when: 'a victim was the only child of a child', tasks: [HEAD, relative('w0', 3, {}, { ownsPods: true, isTierNamed: true }), relative('w1', 3), GONE_GRANDCHILD], victims: 'w0 w1' },
])('with a share of 6 CPUs, a family may lose "$victims" if $when', ({ group, victims, ...cluster }) => {
  const taker = groupOf('web', 1, group);
  const state = sharedState({ agents: [cpuAgent('A', 12)], ...cluster }, [[taker, 1], [groupOf('web', 1), 12]]);
  for (const each of cluster.tasks) if (each.key === 'gone') expectEnd(state, each);
  const rights = new Rights(state, taker);
  expect(keysOf(cluster.tasks.filter((each) => each.key !== 'gone' && rights.ruleFor(each)))).toBe(victims);
});

const PARTS = [
  { name: 'worker', minCount: 2, resources: { cpus: 3000 } },
  { name: 'launcher', minCount: 1, resources: { cpus: 1000 } },
];
const ofPart = (part: string, count: number, more: Setting = {}) =>
  several(part, count, part === 'worker' ? 3 : 1, 'A', {
    jobUid: 'g',
    gang: { minCount: 3, parts: PARTS, part, needsEachPart: true },
    ...more,
  }).map((each) => asGuest(each, { gang: { size: 3, part } }));
const WORKERS = ofPart('worker', 3);

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; tasks: TaskView[]; judged: string }>([
  { when: 'it is in the main part', tasks: [...WORKERS, ...ofPart('launcher', 1)], judged: '3 of 3 CPUs' },
  { when: 'its gang needs it', tasks: [...ofPart('launcher', 1), ...WORKERS], judged: '2 of 3 CPUs' },
  { when: 'another can stand for it', tasks: [...ofPart('launcher', 2), ...WORKERS], judged: '2 of 1 CPUs' },
  { when: 'it has another priority', tasks: [...ofPart('launcher', 1, { priority: 1 }), ...WORKERS], judged: '1 of 1 CPUs' },
  { when: 'it has another tier', tasks: [...ofPart('launcher', 1, FIXED), ...WORKERS], judged: '1 of 1 CPUs' },
  { when: 'the main part does not run', tasks: ofPart('launcher', 1), judged: '1 of 1 CPUs' },
  { when: 'reclaim is off', tasks: [...ofPart('launcher', 1), ...WORKERS], input: { hasReclaim: false }, judged: '1 of 1 CPUs' },
])('a member is judged as the last of $judged if $when', ({ judged, ...cluster }) => {
  const state = sharedState({ agents: [cpuAgent('A', 12)], ...cluster }, []);
  const asked: string[] = [];
  const rule = ruleForMember(state, cluster.tasks[0] as TaskView, (running) => {
    asked.push(`${state.forecast.books?.in().countOf(running)} of ${(running.resources['cpus'] ?? 0) / 1000} CPUs`);
    return EVICTION_RULES.fairShare;
  });
  expect([asked, rule]).toEqual([[judged], EVICTION_RULES.fairShare]);
});
