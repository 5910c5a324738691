import { expect, test } from '@jest/globals';
import type { Commit } from '../../../support/fakeApiServer.ts';
import { MoveClaims } from './moveClaims.ts';
import type { PodRecord } from './podRecord.ts';

function statusWith(phase: string): Commit {
  const moves = [{ uid: 'web-0', from: 'node-1', to: 'node-2', instance: 1 }];
  const object: object = {
    metadata: { uid: 'large' },
    status: { preemptions: [{ id: 'a', phase, moves }] },
  };
  return { change: { object } } as Commit;
}

test.each([
  { isStoppedFirst: true, isMove: true },
  { isStoppedFirst: false, isMove: false },
])('a stop in the millisecond in which its move is abandoned: %j', ({ isStoppedFirst, isMove }) => {
  const claims = new MoveClaims(() => isStoppedFirst);
  claims.note(statusWith('Intended'), 0);
  claims.note(statusWith('Abandoned'), 1000);
  const record = { pod: { metadata: { uid: 'web-0' } }, stopped: { atMs: 1000 } } as PodRecord;
  expect(claims.of(record) !== undefined).toBe(isMove);
});
