import { expect, test } from '@jest/globals';
import type { CronJobObject, QuotaObject, RoleObject } from '../../../common/schema/mezzoKinds.ts';
import type { TaskRow } from '../data/taskList.ts';
import { agentActions } from './agentActions.ts';
import { cronJobActions } from './cronJobActions.ts';
import type { Action, Plan, Values } from './plan.ts';
import { rightText } from './rightText.ts';
import { limitAction, weightAction } from './roleActions.ts';
import { replaceAction } from './taskActions.ts';

function planOf(action: Action | undefined, values: Values = {}): Plan {
  const decided = action?.decide(values);
  if (typeof decided !== 'object') throw new Error(String(decided));
  return decided;
}

test('draining an agent creates a time-limited maintenance window and warns which tasks will move', () => {
  const actions = agentActions({ agent: 'node-7', tasks: 41, jobs: ['shop/web'], nowMs: 5_000 });
  const { write, warnings, undo } = planOf(
    actions.find(({ name }) => name === 'drain'),
    { hours: '2' },
  );
  expect(write.path).toBe('apis/mezzo.dev/v1alpha1/maintenancewindows');
  expect(write.body).toMatchObject({
    kind: 'MaintenanceWindow',
    metadata: { name: 'drain-node-7-5', labels: { 'mezzo.dev/agent-drain': 'true' } },
    spec: { agents: ['node-7'], durationSeconds: 7_200, mode: 'Drain' },
  });
  expect(warnings[0]).toBe('41 tasks move: shop/web');
  expect(undo).toEqual({ kind: 'delete' });
});

const QUOTA = {
  metadata: { name: 'eng' },
  spec: { role: 'eng', limits: { cpus: '100', mem: '64Gi' } },
  status: { consumed: { cpus: '90' } },
} as unknown as QuotaObject;

test('patches only the changed limit, and warns if consumption exceeds it', () => {
  const { write, undo, warnings } = planOf(limitAction(QUOTA), { cpus: '80', mem: '64Gi' });
  expect(write.body).toEqual({ spec: { limits: { cpus: '80' } } });
  expect(undo).toEqual({ kind: 'patch', patch: { spec: { limits: { cpus: '100' } } } });
  expect(warnings).toHaveLength(1);
  expect(limitAction(QUOTA).decide({ cpus: 'many', mem: '64Gi' })).toMatch(/^cpus must be/);
  expect(limitAction(QUOTA).decide({ cpus: '100', mem: '64Gi' })).toBe('nothing is changed');
});

test('replaces a GPU limit that has the Kubernetes name', () => {
  const quota = { ...QUOTA, spec: { role: 'eng', limits: { 'nvidia.com/gpu': '1' } } };
  const { write } = planOf(limitAction(quota), { gpus: '4' });
  expect(write.body).toEqual({ spec: { limits: { gpus: '4', 'nvidia.com/gpu': null } } });
});

test.each(['0', '-1', '1.0001', 'x', '2'])('the weight "%s" is refused with a reason', (weight) => {
  const role = { metadata: { name: 'eng' }, spec: { path: 'eng', weight: 2 } } as RoleObject;
  expect(typeof weightAction(role).decide({ weight })).toBe('string');
});

test('a manual run is owned by its CronJob and can be undone', () => {
  const job = {
    metadata: { name: 'nightly', namespace: 'data', uid: 'u1' },
    spec: { schedule: '@daily', jobTemplate: { spec: { role: 'data' } } },
  } as unknown as CronJobObject;
  const run = cronJobActions(job).shown.find(({ name }) => name === 'run');
  const { object, write, undo } = planOf(run, { nonce: '0.5' });
  expect(object).toBe('apis/mezzo.dev/v1alpha1/namespaces/data/adhocjobs/nightly-5500000000');
  expect(write.body).toMatchObject({
    metadata: { labels: { 'mezzo.dev/cron-job': 'nightly' }, ownerReferences: [{ uid: 'u1' }] },
  });
  expect(undo).toEqual({ kind: 'delete' });
});

test('a run beside an active one needs the typed name, unless the policy allows it', () => {
  const planUnder = (collisionPolicy: string) => {
    const job = {
      metadata: { name: 'nightly', namespace: 'data' },
      spec: { schedule: '@daily', collisionPolicy, jobTemplate: { spec: { role: 'data' } } },
      status: { active: ['nightly-1'] },
    } as unknown as CronJobObject;
    const run = cronJobActions(job).shown.find(({ name }) => name === 'run');
    return planOf(run, { nonce: '0.5', message: 'urgent' });
  };
  const annotations = { 'mezzo.dev/overlap': 'true', 'kubernetes.io/change-cause': 'urgent' };
  expect(planUnder('CancelNew')).toMatchObject({
    typed: 'nightly',
    warnings: [expect.stringContaining('run nightly-1 is active')],
    write: { body: { metadata: { annotations } } },
  });
  expect(planUnder('Allow')).not.toHaveProperty('typed');
});

test('replacing a task deletes its Pod by uid, so a successor with the same name is not deleted', () => {
  const task = { task: 'shop/web-1' } as TaskRow;
  const { write } = planOf(replaceAction(task, 'u1'));
  expect(write.body).toEqual({ preconditions: { uid: 'u1' } });
  expect(replaceAction(task, undefined).decide({})).toMatch(/^its Pod was deleted, or you may not/);
});

test('formats a missing permission the same way as the operator', () => {
  const right = { verb: 'patch', group: 'mezzo.dev', resource: 'servicejobs' } as const;
  expect(rightText(right)).toBe('patch servicejobs.mezzo.dev');
  expect(rightText({ ...right, subresource: 'scale', namespace: 'shop', name: 'web' })).toBe(
    'patch servicejobs/scale.mezzo.dev "web" in namespace "shop"',
  );
});
