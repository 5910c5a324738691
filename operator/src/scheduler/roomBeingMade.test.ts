import { expect, test } from '@jest/globals';
import { roomBeingMade } from './roomBeingMade.ts';

const victim = { pod: 'apps/batch-0-0', uid: 'u', job: 'Batch/apps/batch', role: 'eng' };

test('reports the number of tasks being preempted, and their agents', () => {
  expect(roomBeingMade([])).toBeUndefined();
  expect(roomBeingMade([{ phase: 'Held', agent: 'node-1', victims: [victim] }])).toBeUndefined();
  expect(roomBeingMade([{ phase: 'Intended', agent: 'node-1', victims: [victim] }])).toBe(
    '1 task is being stopped on node-1 to make room',
  );
  expect(
    roomBeingMade([
      { phase: 'Evicting', agent: 'node-1', victims: [victim, victim] },
      { phase: 'Intended', agent: 'node-2', victims: [victim] },
      { phase: 'Completed', agent: 'node-3', victims: [victim] },
    ]),
  ).toBe('3 tasks are being stopped on node-1, node-2 to make room');
});
