import { expect, test } from '@jest/globals';
import type { TaskRow } from '../data/taskList.ts';
import { replaceAction } from './taskActions.ts';

const TASK = { task: 'shop/web-1', job: 'ServiceJob/shop/web', state: 'RUNNING' } as TaskRow;

test('replacing a task deletes its Pod by uid, so a successor with the same name is not deleted', () => {
  expect(replaceAction(TASK, 'u1')?.decide({})).toHaveProperty('write.body', {
    preconditions: { uid: 'u1' },
  });
  expect(replaceAction(TASK, undefined)?.decide({})).toMatch(
    /^its Pod was deleted, or you may not/,
  );
});

test.each([{ state: 'FAILED', ended: 5 }, { state: 'FINISHED', ended: 5 }, { state: 'KILLING' }])(
  'a task with %j has no button',
  (cells) => {
    expect(replaceAction({ ...TASK, ...cells }, 'u1')).toBeUndefined();
  },
);

test.each([
  ['AdhocJob/shop/load', 'Replace', 'from the beginning'],
  ['Deployment/shop/web', 'Delete Pod', 'only its controller'],
  [undefined, 'Delete Pod', 'its framework decides'],
])('a starting task of %s has the button %s', (job, title, effect) => {
  const action = replaceAction({ ...TASK, job, state: 'STARTING' }, 'u1');
  expect(action?.title).toBe(title);
  expect(action?.decide({})).toMatchObject({
    changes: [{ before: 'Starting', after: expect.stringContaining(effect) }],
  });
});
