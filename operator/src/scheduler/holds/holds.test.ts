import { expect, test } from '@jest/globals';
import { agentId, rolePath } from '../../../../common/model/ids.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { PURPOSES } from '../../capacity/hold.ts';
import { combineWorkloads } from '../combineWorkloads.ts';
import type { HoldRequest } from './holdBook.ts';
import { Holds } from './holds.ts';

const REQUEST: HoldRequest = {
  purpose: PURPOSES.lateSuccessor,
  agent: agentId('node-1'),
  role: rolePath('web'),
  jobKey: 'Workload/apps/shop',
  instance: 0,
  resources: { cpus: 1000 },
  victims: [],
};

test('a hold that returns after a gap waits for a new verdict', () => {
  const clock = new FakeClock();
  const { world } = new OperatorWorld(clock);
  const allocation = () => {
    throw new Error('no source of this test reads the allocation');
  };
  let requests = [REQUEST];
  const holds = new Holds({ world, clock, workloads: combineWorkloads([]), allocation }, [
    { addTo: (book) => requests.map((request) => book.add(request)) },
  ]);
  const statesWith = (now: HoldRequest[]) => {
    requests = now;
    return holds.list().map(({ state }) => state);
  };
  holds.judge([{ target: REQUEST, state: 'usable' }]);
  expect([[REQUEST], [], [REQUEST]].map(statesWith)).toEqual([['usable'], [], ['waiting']]);
});
