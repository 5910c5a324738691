import { expect, test } from '@jest/globals';
import type { TaskRow } from '../../data/taskList.ts';
import { decideStrip } from './decideStrip.ts';

test('takes the state of finished and failed instances from the job status, and of other instances from their newest task', () => {
  const tasks = [
    { task: 'a', instance: 0, generation: 0, state: 'FINISHED' },
    { task: 'b', instance: 2, generation: 1, state: 'RUNNING' },
    { task: 'c', instance: 2, generation: 0, state: 'FAILED' },
  ] as unknown as readonly TaskRow[];
  const strip = decideStrip(4, tasks, { finished: '0', failed: '1' });
  expect(strip.map(({ kind }) => kind)).toEqual(['new', 'failed', 'old', 'waiting']);
  expect(strip[2]?.task).toBe('b');
});
