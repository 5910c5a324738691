import { describe, expect, test } from '@jest/globals';
import {
  agentWith,
  preemptionState,
  roleWith,
  runningTask,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { booksOf, reclaiming, tasksOf } from '../../../../test/support/shareBooks.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { Rights } from './rights.ts';
import { expectEnd } from './state.ts';

const OWNED = { ownerReferences: [{ kind: 'Pod', name: 'head' }] };

describe.each([
  { link: 'expects', head: { gang: { size: 2, childResources: { cpus: 1 } } }, job: 'head' },
  { link: 'owns', head: { ownsPods: true }, job: 'workers' },
])('a parent that $link children, under a guarantee of 8 CPUs', ({ head, job }) => {
  function member(cpus: number, at: number): TaskView {
    const task = runningTask(at ? `worker-${at}` : 'head', { cpus }, { job: at ? job : 'head' });
    const guest = { isEvictable: true, isTierNamed: true, owner: {}, ...(at === 0 && head) };
    const metadata = { ...task.pod.metadata, ...(at > 0 && job === 'workers' && OWNED) };
    return { ...task, pod: { ...task.pod, metadata, guest } } as unknown as TaskView;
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
    for (const task of tasks) {
      if (rights.ruleFor(task)?.recordedAs !== 'ReclaimFairShare') continue;
      victims.push(task.key);
      expectEnd(state, task);
    }
    expect(victims).toEqual(taken);
  });
});

test('a parent stays if only its grandchild, of a higher priority, takes it beyond a guarantee', () => {
  const member = (name: string, cpus: number, parent?: string): TaskView => {
    const task = runningTask(name, { cpus }, { job: name, priority: cpus > 500 ? 5 : 0 });
    const guest = { isEvictable: true, isTierNamed: true, owner: {}, ownsPods: cpus === 500 };
    const ownerReferences = parent ? [{ kind: 'Pod', name: parent }] : [];
    const metadata = { ...task.pod.metadata, ownerReferences };
    return { ...task, pod: { ...task.pod, metadata, guest } } as unknown as TaskView;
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
