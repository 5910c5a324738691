import { expect, test } from '@jest/globals';
import { frameworkId, JOBS_FRAMEWORK } from '../../../../../common/model/ids.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  roleWith,
  runningTask,
  type TaskSetting,
  waitingGroup,
} from '../../../../../test/support/preemptionState.ts';
import { booksOf, reclaiming, tasksOf } from '../../../../../test/support/shareBooks.ts';
import { decideRequests } from './decideRequests.ts';

const task = (name: string, more: TaskSetting = {}) =>
  runningTask(
    name,
    { cpus: 1000 },
    { tier: 'production', framework: frameworkId('spark'), ...more },
  );
const guaranteed = (role: string, cpus: number) =>
  roleWith(role, { guarantees: { cpus: cpus * 1000 } });
const WEB = guaranteed('web', 2);
const [A, B] = [task('a'), task('b')];

/** By default, reclaim takes 30 s and a task is safe for 300 s. */
const DUE_MS = 340_000;

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; policy?: 'Never' | 'Guarantee'; nowMs?: number; asked: Record<string, number> }>([
  { when: 'a guarantee covers it', asked: { spark: 2 } },
  { when: 'reclaim may still free capacity', nowMs: DUE_MS - 1, asked: {} },
  { when: 'the guarantee is too small', roles: [guaranteed('web', 1)], asked: {} },
  { when: 'reclaim is off', policy: 'Never', asked: {} },
  { when: 'two frameworks are in the way', tasks: [A, task('f', { framework: frameworkId('flink') }), task('p', { tier: 'preemptible' })], asked: { spark: 1, flink: 1 } },
  { when: "Mezzo's own tasks are in the way", tasks: [A, task('j', { framework: JOBS_FRAMEWORK }), task('p', { tier: 'preemptible' })], asked: {} },
  { when: "the framework's role stays at its guarantee", roles: [WEB, guaranteed('batch', 1)], asked: { spark: 2 } },
  { when: 'it would fall below', roles: [WEB, guaranteed('batch', 2)], asked: {} },
  { when: 'the tasks are of its own role', roles: [guaranteed('web', 9)], tasks: ['a', 'b', 'c'].map((name) => task(name, { role: 'web' })), asked: {} },
])('for a task of 2 CPUs on a full agent, if $when, these CPUs are asked for: $asked', ({ nowMs = DUE_MS, asked, policy = 'Guarantee', roles: quotas = [WEB], tasks = [A, B, task('c')] }) => {
  const roles = [reclaiming(policy), ...quotas];
  const group = waitingGroup({ cpus: 2000 });
  const { forecast } = preemptionState({ agents: [agentWith('A', { cpus: 3000 })], tasks, roles, sharesOf: (index) => booksOf(index, roles, [tasksOf('web', 1, group)]) });
  const requests = decideRequests(forecast, { group, instance: 0, generation: 0, podName: 'p', sinceMs: 10_000 }, nowMs);
  const unavailability = { startMs: DUE_MS, durationMs: Infinity };
  expect(requests).toEqual(Object.entries(asked).map(([framework, cpus]) => ({ framework, agent: 'A', resources: { cpus: cpus * 1000 }, unavailability })));
  expect(tasks.filter((each) => forecast.isGone(each))).toEqual([]);
});
