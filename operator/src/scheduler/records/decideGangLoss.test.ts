import { expect, test } from '@jest/globals';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { runningTask } from '../../../../test/support/preemptionState.ts';
import type { Preempted } from '../workload.ts';
import { decideGangLoss } from './decideGangLoss.ts';

test.each([
  { when: 'the members are older', pod: 'gone', stopsGang: true, created: [4, 5], isLoss: true },
  { when: 'the gang survives it', pod: 'gone', stopsGang: false, created: [4], isLoss: false },
  { when: 'its Pod still runs', pod: 'm1', stopsGang: true, created: [4, 4], isLoss: false },
  { when: 'no member is older', pod: 'gone', stopsGang: true, created: [5], isLoss: false },
  { when: 'a member is younger', pod: 'gone', stopsGang: true, created: [4, 6], isLoss: false },
  {
    when: 'a member is being created',
    pod: 'gone',
    stopsGang: true,
    created: [4, 0],
    isLoss: false,
  },
])(
  'an eviction at 5 s stops the present gang if $when: $isLoss',
  ({ pod, stopsGang, created, isLoss }) => {
    const loss = { pod, stopsGang, at: isoTime(5000) } as Preempted;
    const staying = created.map((seconds, at) =>
      runningTask(`m${at}`, {}, { createdAtMs: seconds * 1000 }),
    );
    expect(decideGangLoss([loss], staying)).toBe(isLoss ? loss : undefined);
  },
);
