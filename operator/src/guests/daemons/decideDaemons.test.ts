import { expect, test } from '@jest/globals';
import { type GuestShape, guestPod, namesOf } from '../../../../test/support/guestPod.ts';
import { limitedTo } from '../../../../test/support/limitedRole.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import type { RoleTasks } from '../rules/givingWay.ts';
import { decideDaemons } from './decideDaemons.ts';

const daemon = (name: string, shape: GuestShape = {}, hasQuota = false) =>
  taskViewOf({
    ...guestPod(name, 'gated', { owner: 'DaemonSet/logs', ...shape }),
    ...(hasQuota && { hasQuota }),
  });
const running = (name: string, shape: GuestShape = {}) =>
  taskViewOf(guestPod(name, 'ready', shape));
const [D, E] = [daemon('d'), daemon('e')];
const [A, B] = [running('a'), running('b')];
const NO_CPU = running('z', { cpus: 0 });

interface Row extends Partial<RoleTasks> {
  readonly when: string;
  readonly replacements?: readonly TaskView[];
  readonly others: readonly TaskView[];
  readonly promised?: readonly TaskView[];
  /** Each step, with its Pod and its victims. */
  readonly steps: string;
}

// biome-ignore format: a table
test.each<Row>([
  { when: 'both fit', others: [E, D], steps: 'admit d, admit e' },
  { when: 'the older Pod takes the last quota', others: [daemon('d', { createdMs: 1000 }), E], needed: [A], steps: 'admit e, wait d' },
  { when: 'a Pod has been promised quota', others: [D, daemon('e', { createdMs: 1000 }, true)], needed: [A], steps: 'admit e, wait d' },
  { when: 'a Pod replaces one that has ended', replacements: [E], others: [D], needed: [A], steps: 'admit e, wait d' },
  { when: 'admitted Pods are not bound yet', others: [D], promised: [A, B], steps: 'wait d' },
  { when: 'a Pod that cannot fit keeps no quota', others: [daemon('d', { cpus: 3 }), daemon('e', { cpus: 2 })], steps: 'wait d, admit e' },
  { when: 'a Pod is leaving', others: [D], leaving: [A], spare: [B], evictable: [B], steps: 'promise d' },
  { when: 'spare Pods can be evicted', others: [D, E], spare: [NO_CPU, A, B], evictable: [NO_CPU, A, B], steps: 'promise d a, promise e b' },
  { when: 'the evictable Pods are not enough', others: [daemon('d', { cpus: 2 })], spare: [A, B], evictable: [A], steps: 'promise d' },
  { when: 'a leaving Pod and a victim are enough', others: [daemon('d', { cpus: 2 })], leaving: [A], spare: [B], evictable: [B], steps: 'promise d b' },
  { when: 'a needed Job will end', others: [D], needed: [A, running('j', { owner: 'Job/j' })], steps: 'promise d' },
  { when: 'a system Pod fills the limit', others: [D], needed: [A, running('j', { owner: 'Job/j', spec: { priorityClassName: 'system-node-critical' } })], steps: 'wait d' },
])('under a limit of 2 CPUs, if $when: $steps', ({ replacements = [], others, promised = [], steps, ...lists }) => {
  const role = { leaving: [], spare: [], evictable: [], needed: [], ...lists };
  const consumption = limitedTo(2, [...role.leaving, ...role.spare, ...role.needed]);
  const decided = decideDaemons({ replacements, others, promised, consumption, tasksOf: () => role, wouldPreempt: () => false });
  expect(decided.map(({ kind, task, victims = [] }) => `${kind} ${namesOf([task, ...victims])}`).join(', ')).toBe(steps);
});
