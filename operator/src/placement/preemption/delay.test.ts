import { expect, test } from '@jest/globals';
import { limited, offerOf, task } from '../../../../test/support/placement/evictions.ts';
import {
  cpuAgent,
  poolAgent,
  reservedAgent,
} from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  roleWith,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { delayOn, occupy } from './delay.ts';

const [A, B] = [cpuAgent('A', 4), cpuAgent('B', 4)];
const GROUP = waitingGroup({ cpus: 2000 });
const own = (id: string, cpus: number, agent: string) => offerOf(id, cpus, agent, 'web');
const IN_RESERVATION = {
  agents: [reservedAgent('A', 4, 2)],
  offers: [{ ...own('o', 1, 'A'), reserved: { cpus: 1000 } }],
};
const IN_POOL = roleWith('web', { pools: [{ name: 'a', limits: { cpus: 3000 }, guarantees: {} }] });

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; rescind: string[]; awaitsTasks?: boolean }>([
  { when: 'one of three offers is in the way', offers: ['1', '2', '3'].map((id) => offerOf(id, 1)), rescind: ['3'] },
  { when: 'it must wait for a stopping task anyway', tasks: [task('a', 3, 'A', { deleting: true })], offers: [offerOf('o', 1)], rescind: [], awaitsTasks: true },
  { when: 'an offer has its reserved capacity', ...IN_RESERVATION, roles: [limited('web', 2)], rescind: ['o'] },
  { when: 'that matters to no quota', ...IN_RESERVATION, input: { quota: undefined }, rescind: [] },
  { when: 'one offer has its capacity and its quota', offers: [own('here', 3, 'A'), own('there', 1, 'B')], roles: [limited('web', 4)], rescind: ['here'] },
  { when: "an offer has its pool's quota", agents: [poolAgent('A', 4, 'a'), poolAgent('B', 4, 'b')], offers: [own('there', 2, 'B'), own('here', 2, 'A')], roles: [IN_POOL], rescind: ['here'] },
  { when: "no offer counts in its tier's limit", offers: [own('o', 2, 'B')], roles: [roleWith('web', { tierLimits: { production: { cpus: 1000 } } })], rescind: [] },
])('a task on A rescinds $rescind if $when', ({ agents = [A, B], tasks = [], rescind, awaitsTasks = false, ...cluster }) => {
  const { forecast } = preemptionState({ agents, tasks, ...cluster });
  expect(occupy(forecast, GROUP, agents[0] ?? A)).toEqual({ rescind, awaitsTasks, awaitsQuota: false });
  expect(forecast.offers()).toEqual(cluster.offers?.filter(({ id }) => !rescind.includes(id)));
});

// biome-ignore format: a table
test.each([[undefined, true], [() => true, false]])('a task awaits the quota of a stopping task, unless it has its own (%#)', (hasQuota, awaits) => {
  const tasks = [task('b', 2, 'B', { role: 'web', deleting: true })];
  const { forecast } = preemptionState({ agents: [A, B], tasks, roles: [limited('web', 2)] });
  expect(delayOn(forecast, GROUP, A, hasQuota)).toEqual({ rescind: [], awaitsTasks: awaits, awaitsQuota: awaits });
});
