import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../common/model/job.ts';
import { agentWith, waitingGroup } from '../../../test/support/preemptionState.ts';
import type { SeenCluster } from './podRules/seen.ts';
import { roomWhenEmpty } from './roomWhenEmpty.ts';

type Attributes = Readonly<Record<string, string>>;

/** Counts tasks of one CPU on agents of four CPUs that have these attributes. */
function countOn(all: readonly Attributes[], more: Partial<TaskGroup>, podLimit = 110): number {
  const agents = all.map((attributes, at) =>
    agentWith(`n${at}`, { cpus: 4 }, { attributes: { hostname: `n${at}`, ...attributes } }),
  );
  const node = (name: string) => ({ name, labels: {}, taints: [], podLimit });
  const cluster = { node } as unknown as SeenCluster;
  return roomWhenEmpty(agents, waitingGroup({ cpus: 1 }, more), { cluster, enough: 100 });
}

const atMost = (limits: Readonly<Record<string, number>>): Partial<TaskGroup> => ({
  constraints: Object.entries(limits).map(([attribute, limit]) => ({
    attribute,
    operator: 'MaxPerValue',
    limit,
  })),
});
const ZONES = ['a', 'b', 'b', 'b'].map((zone) => ({ zone }));

test('an agent takes no more tasks than its Pod limit', () => {
  expect(countOn(ZONES, {}, 3)).toBe(12);
});

test('nested limits apply together', () => {
  expect(countOn(ZONES, atMost({ hostname: 1, zone: 2 }))).toBe(3);
});

test('crossing limits never give too low a count, whatever the order of the agents', () => {
  const agents = ['a1', 'a2', 'b1'].map(([zone = '', power = '']) => ({ zone, power }));
  expect(countOn(agents, atMost({ zone: 1, power: 1 }))).toBe(2);
});

test('only the largest domain counts for a gang with a topology key', () => {
  expect(countOn(ZONES, { gang: { minCount: 2, topologyKey: 'zone' } })).toBe(12);
});
