import { expect, test } from '@jest/globals';
import { wordsOf } from '../../../../test/support/waits.ts';
import { roomBeingMade } from './roomBeingMade.ts';

const victim = { pod: 'apps/batch-0-0', uid: 'u', job: 'Batch/apps/batch', role: 'eng' };
const times = { startedAt: '2026-01-05T10:00:00Z', graceDeadline: '2026-01-05T10:00:30Z' };

test('reports the number of tasks being preempted, and their agents', () => {
  expect(roomBeingMade([])).toBeUndefined();
  expect(
    roomBeingMade([{ ...times, phase: 'Held', agent: 'node-1', victims: [victim] }]),
  ).toBeUndefined();
  expect(
    wordsOf(roomBeingMade([{ ...times, phase: 'Intended', agent: 'node-1', victims: [victim] }])),
  ).toBe('1 task is being stopped to free capacity on node-1');
  expect(
    wordsOf(
      roomBeingMade([
        { ...times, phase: 'Evicting', agent: 'node-1', victims: [victim, victim] },
        { ...times, phase: 'Intended', agent: 'node-2', victims: [victim] },
        { ...times, phase: 'Completed', agent: 'node-3', victims: [victim] },
      ]),
    ),
  ).toBe('3 tasks are being stopped to free capacity on node-1, node-2');
});
