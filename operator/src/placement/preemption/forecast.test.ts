import { expect, test } from '@jest/globals';
import { agentId, offerId } from '../../../../common/model/ids.ts';
import { cpuAgent, cpuTask } from '../../../../test/support/placement/smallCluster.ts';
import { preemptionState } from '../../../../test/support/preemptionState.ts';
import { taskAllocation } from '../../capacity/snapshot.ts';

test.each([
  [[], ['1', '2']],
  [['1'], ['2']],
  [['1', '2'], []],
])('after rescinding %j, the offers %j can still be rescinded', (gone, left) => {
  const offers = ['1', '2'].map((id) => ({
    ...taskAllocation(cpuTask(id, 1, 'A')),
    kind: 'offer' as const,
    id: offerId(id),
  }));
  const { forecast } = preemptionState({ agents: [cpuAgent('A', 4)], tasks: [], offers });
  forecast.rescind(gone.map(offerId));
  expect(forecast.offersOn(agentId('A')).map(({ id }) => id)).toEqual(left);
});
