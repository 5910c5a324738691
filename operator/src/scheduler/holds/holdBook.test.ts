import { expect, test } from '@jest/globals';
import { agentId, rolePath } from '../../../../common/model/ids.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { taskPod } from '../../../../test/support/operatorWorld.ts';
import { type HoldState, PURPOSES } from '../../capacity/hold.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { HoldBook, type HoldRequest } from './holdBook.ts';
import { HoldTable } from './holdTable.ts';

const REQUEST: HoldRequest = {
  purpose: PURPOSES.preemption,
  agent: agentId('node-1'),
  role: rolePath('web'),
  jobKey: 'Batch/apps/shop',
  instance: 0,
  resources: { cpus: 3_000 },
  victims: [],
};
const victimOn = (agent: string) => taskViewOf(taskPod({ job: 'batch', cpus: '2', agent }));
const bookWith = (state: HoldState) =>
  new HoldBook(new HoldTable(new FakeClock()), {
    version: 0,
    verdictOn: () => ({ state }),
    figuresOf: () => undefined,
    maybeEnd: () => false,
    isStarting: () => false,
  });

interface Row {
  readonly name: string;
  readonly request?: Partial<HoldRequest>;
  readonly verdict?: HoldState;
  readonly expected: readonly [state: HoldState, cpuMillis: number, podSlots: number];
}

test.each<Row>([
  { name: 'is usable if the pass allows it and no victim runs', expected: ['usable', 3_000, 1] },
  {
    name: 'keeps its capacity while it waits',
    verdict: 'waiting',
    expected: ['waiting', 3_000, 1],
  },
  {
    name: 'leaves out the resources and the Pod slot of a victim on its node',
    request: { victims: [victimOn('node-1')] },
    expected: ['waiting', 1_000, 0],
  },
  {
    name: 'waits for a victim on another node, and keeps all its capacity',
    request: { victims: [victimOn('node-2')] },
    expected: ['waiting', 3_000, 1],
  },
  {
    name: 'takes no Pod slot while gathered capacity is too small',
    request: { purpose: PURPOSES.accumulated, needs: { cpus: 4_000 } },
    expected: ['waiting', 3_000, 0],
  },
  {
    name: 'takes a Pod slot once gathered capacity is usable',
    request: { purpose: PURPOSES.accumulated },
    expected: ['usable', 3_000, 1],
  },
  {
    name: 'is usable in part beside a volume',
    request: { purpose: PURPOSES.volume, needs: { cpus: 4_000 } },
    expected: ['usable', 3_000, 1],
  },
])('a hold $name', ({ request, verdict = 'usable', expected }) => {
  const book = bookWith(verdict);
  book.add({ ...REQUEST, ...request });
  const held = book.holds.map(({ state, resources, podSlots }) => [
    state,
    resources['cpus'],
    podSlots,
  ]);
  expect(held).toEqual([expected]);
});

test('a partial request without room is listed, and holds nothing', () => {
  const book = bookWith('usable');
  book.add({ ...REQUEST, purpose: PURPOSES.predecessor, resources: {} });
  expect([book.requests.length, book.holds]).toEqual([1, []]);
});

test('an instance keeps the hold of the first source that requests one', () => {
  const book = bookWith('usable');
  book.add(REQUEST);
  book.add({ ...REQUEST, purpose: PURPOSES.successor, agent: agentId('node-2') });
  expect(book.holds.map(({ agent }) => agent)).toEqual(['node-1']);
});
