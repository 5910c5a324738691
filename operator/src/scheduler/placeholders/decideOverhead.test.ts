import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { Resources } from '../../../../common/model/resources.ts';
import { waitingGroup } from '../../../../test/support/preemptionState.ts';
import { type AgentSize, decideOverhead } from './decideOverhead.ts';

const size = (room: Resources, perAgent: Resources, ...taints: boolean[]): AgentSize => ({
  room,
  perAgent,
  agents: (taints.length > 0 ? taints : [false]).map((isTainted) => ({
    node: { name: 'n', labels: {}, taints: isTainted ? [{ key: 'k', effect: 'NoSchedule' }] : [] },
    attributes: { zone: 'a' },
  })),
});
const TIGHT = size({ cpus: 1000 }, { cpus: 100, mem: 5 });
const ON_ONE_NODE = { gang: { minCount: 3, topologyKey: 'hostname' } };

// biome-ignore format: a table
test.each<{ when: string; sizes: AgentSize[]; group?: Partial<TaskGroup>; overhead: Resources }>([
  { when: '`perAgent` jobs make a node too small', sizes: [size({ cpus: 1100 }, { cpus: 200 }, true, false), TIGHT], overhead: { cpus: 200 } },
  { when: 'it lacks only what the task requests', sizes: [TIGHT], overhead: { cpus: 100 } },
  { when: 'the task fits beside them', sizes: [size({ cpus: 1100 }, { cpus: 100 })], overhead: {} },
  { when: 'the node is too small anyway', sizes: [size({ cpus: 999 }, { cpus: 100 })], overhead: {} },
  { when: 'the node is tainted', sizes: [size({ cpus: 1000 }, { cpus: 100 }, true)], overhead: {} },
  { when: 'a constraint excludes it', sizes: [TIGHT], group: { constraints: [{ attribute: 'zone', operator: 'In', values: ['b'] }] }, overhead: {} },
  { when: 'a gang shares one node', sizes: [size({ cpus: 3000 }, { cpus: 100 })], group: ON_ONE_NODE, overhead: { cpus: 34 } },
  { when: 'it lacks a device there', sizes: [size({ gpus: 3000 }, { gpus: 1000 })], group: { ...ON_ONE_NODE, resources: { gpus: 1000 } }, overhead: { gpus: 1000 } },
])('if $when, a placeholder of 1 CPU adds $overhead', ({ sizes, group, overhead }) => {
  expect(decideOverhead({ group: waitingGroup({ cpus: 1000 }, group), count: 5 }, sizes)).toEqual(overhead);
});
