import { describe, expect, test } from '@jest/globals';
import { decideInstanceNumbers, type NumberedPod } from './instanceNumbers.ts';

const pod = (instance: number, more: Partial<NumberedPod> = {}): NumberedPod => ({
  instance,
  state: 'RUNNING',
  ready: true,
  ...more,
});
const UNREADY = { ready: false };
const STARTING = { state: 'STARTING', ready: false } as const;
const ASSIGNED = { state: 'ASSIGNED', ready: false } as const;
const STOPPING = { state: 'KILLING' } as const;

interface Row {
  readonly name: string;
  readonly count: number;
  readonly before?: readonly number[];
  readonly live?: readonly NumberedPod[];
  readonly numbers: readonly number[];
}

const ROWS: readonly Row[] = [
  { name: 'a new job begins at 0', count: 3, numbers: [0, 1, 2] },
  {
    name: 'removes the highest number among healthy instances',
    count: 2,
    before: [0, 1, 2],
    live: [pod(0), pod(1), pod(2)],
    numbers: [0, 1],
  },
  {
    name: 'removes an instance without a Pod before a running instance',
    count: 2,
    before: [0, 1, 2, 3],
    live: [pod(2), pod(3)],
    numbers: [2, 3],
  },
  {
    name: 'removes an unready instance before a ready instance',
    count: 2,
    before: [0, 1, 2, 3],
    live: [pod(0, UNREADY), pod(1, STARTING), pod(2), pod(3)],
    numbers: [2, 3],
  },
  {
    name: 'removes an instance that never started before an unready instance',
    count: 1,
    before: [0, 1],
    live: [pod(0, ASSIGNED), pod(1, UNREADY)],
    numbers: [1],
  },
  {
    name: 'removes a stopping instance before any live instance',
    count: 1,
    before: [0, 1],
    live: [pod(0, STOPPING), pod(1, ASSIGNED)],
    numbers: [1],
  },
  {
    name: 'new instances take the lowest free numbers',
    count: 4,
    before: [2, 5],
    live: [pod(2), pod(5)],
    numbers: [0, 1, 2, 5],
  },
  {
    name: 'an instance keeps its number while its Pod is being replaced',
    count: 2,
    before: [1, 5],
    live: [pod(1)],
    numbers: [1, 5],
  },
  {
    name: 'a surplus instance that is still being stopped does not come back',
    count: 2,
    before: [1, 5],
    live: [pod(0, STOPPING), pod(1)],
    numbers: [1, 5],
  },
  {
    name: 'a job without recorded numbers keeps the numbers of its live Pods',
    count: 3,
    live: [pod(0), pod(2)],
    numbers: [0, 1, 2],
  },
];

describe('decideInstanceNumbers', () => {
  test.each(ROWS)('$name', ({ count, before = [], live = [], numbers }) => {
    expect(decideInstanceNumbers({ count, before: new Set(before), live })).toEqual(numbers);
  });
});
