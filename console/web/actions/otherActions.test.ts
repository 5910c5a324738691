import { expect, test } from '@jest/globals';
import type { CronJobObject } from '../../../common/schema/mezzoKinds.ts';
import { cronJobActions } from './cronJobActions.ts';
import type { Action, Plan, Values } from './plan.ts';
import { rightText } from './rightText.ts';

function planOf(action: Action | undefined, values: Values = {}): Plan {
  const decided = action?.decide(values);
  if (typeof decided !== 'object') throw new Error(String(decided));
  return decided;
}

test('a manual run is owned by its CronJob and can be undone', () => {
  const job = {
    metadata: { name: 'nightly', namespace: 'data', uid: 'u1' },
    spec: { schedule: '@daily', jobTemplate: { spec: { role: 'data' } } },
  } as unknown as CronJobObject;
  const run = cronJobActions(job).shown.find(({ name }) => name === 'run');
  const { object, write, noUndo } = planOf(run, { nonce: '0.5' });
  expect(object).toBe('apis/mezzo.dev/v1alpha1/namespaces/data/adhocjobs/nightly-5500000000');
  expect(write.body).toMatchObject({
    metadata: { labels: { 'mezzo.dev/cron-job': 'nightly' }, ownerReferences: [{ uid: 'u1' }] },
  });
  expect(noUndo).toBeUndefined();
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

test('formats a missing permission the same way as the operator', () => {
  const right = { verb: 'patch', group: 'mezzo.dev', resource: 'servicejobs' } as const;
  expect(rightText(right)).toBe('patch servicejobs.mezzo.dev');
  expect(rightText({ ...right, subresource: 'scale', namespace: 'shop', name: 'web' })).toBe(
    'patch servicejobs/scale.mezzo.dev "web" in namespace "shop"',
  );
});

test.each([
  ['QuotaExceeded', ['the run may not start: why']],
  ['NeverFires', []],
])('a run of a CronJob that is not ready for %s promises no start', (reason, warnings) => {
  const job = {
    metadata: { name: 'nightly', namespace: 'data' },
    spec: { schedule: '@daily', jobTemplate: { spec: { role: 'data' } } },
    status: { conditions: [{ type: 'Ready', status: 'False', reason, message: 'why' }] },
  } as unknown as CronJobObject;
  const run = cronJobActions(job).shown.find(({ name }) => name === 'run');
  const summary = 'One run of nightly is created.';
  expect(planOf(run, { nonce: '0.5' })).toMatchObject({ summary, warnings });
});
