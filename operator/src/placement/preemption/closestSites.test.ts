import { expect, test } from '@jest/globals';
import type { MemberBatch } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { idsOf } from '../../../../test/support/placement/evictions.ts';
import { cpuAgent } from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { closestSites, levelsOf } from './closestSites.ts';

/** Each agent is `block/rack/cpus`, and has the next letter as its name. */
const racks = (...agents: string[]) =>
  agents.map((text, at) => {
    const [block = '', rack = '', cpus] = text.split('/');
    return cpuAgent(String.fromCodePoint(65 + at), Number(cpus), {
      ...(block && { block }),
      ...(rack && { rack }),
    });
  });

// biome-ignore format: a table
test.each<[string, string[] | undefined, string | undefined, string[]]>([
  ['there are none', undefined, undefined, []],
  ['no node has one of them', ['row', 'block'], undefined, ['block']],
  ["no node has the gang's key", ['block'], 'row', ['block']],
  ['its key is among them', ['block', 'rack'], 'block', ['block', 'rack']],
  ['its key is the widest', ['rack'], 'block', ['block', 'rack']],
  ['its key lies between two', ['block', 'hostname'], 'rack', ['block', 'rack', 'hostname']],
])('the levels of a gang if %s', (_when, levels, preferredTopologyKey, expected) => {
  const whole = { members: [], levels, ...(preferredTopologyKey && { preferredTopologyKey }) };
  expect(levelsOf(whole, [racks('a/1/1', 'a/1/1', 'a/2/1', 'b/3/1', '//1')])).toEqual(expected);
});

const RACKS = racks('b/1/4', 'b/2/3', 'b/3/1');
const GROUP = waitingGroup({ cpus: 1000 });
const part = (name: string, resources: TaskGroup['resources']) => ({
  name,
  minCount: 1,
  resources,
});
const LAUNCHER = {
  ...GROUP,
  gang: { minCount: 2, part: 'b', parts: [part('a', { gpus: 1000 }), part('b', {})] },
};

function sitesOf(
  cluster: ClusterSetting,
  batches: readonly MemberBatch[],
  levels: readonly string[],
) {
  const { forecast } = preemptionState(cluster);
  return [...closestSites(forecast, batches, { domains: [cluster.agents], levels })];
}

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; count: number; second?: TaskGroup; levels?: string[]; sites: string }>([
  { when: 'two racks are enough', count: 3, sites: 'B A B ABC' },
  { when: 'no rack is', count: 5, sites: 'AC ABC' },
  { when: 'all together are not', count: 9, sites: '' },
  { when: 'two further members follow', count: 3, second: GROUP, sites: 'B A B AC ABC' },
  { when: 'they are launchers', count: 3, second: LAUNCHER, sites: 'B A B ABC' },
  { when: 'the capacity is too little for those', count: 7, second: GROUP, sites: 'AB ABC ABC' },
  { when: 'a node has no Pod slot', count: 3, input: { podSlots: { left: (id) => Number(id !== 'B') } }, sites: 'A A AC' },
  { when: 'racks are equal', agents: racks('b/2/1', 'b/1/1'), count: 1, sites: 'B A B AB' },
])('$count members try the sites "$sites" if $when', ({ agents = RACKS, count, second, levels = ['rack'], sites, ...cluster }) => {
  const batches = [{ group: GROUP, count }, ...(second ? [{ group: second, count: 2 }] : [])];
  const found = sitesOf({ agents, tasks: [], ...cluster }, batches, levels);
  expect(found.map((site) => idsOf(site.agents)).join(' ')).toBe(sites);
});

test('of 40 racks, a gang tries the 16 fullest and the 16 emptiest', () => {
  const sizes = Array.from({ length: 40 }, (_, at) => at + 1);
  const agents = racks(...sizes.map((cpus) => `b/${cpus}/${cpus}`));
  const tried = sitesOf({ agents, tasks: [] }, [{ group: GROUP, count: 1 }], ['rack']).slice(0, -2);
  expect(tried.map((site) => Number(site.agents[0]?.attributes['rack']))).toEqual([
    ...sizes.slice(0, 16),
    ...sizes.slice(-16),
  ]);
});
