import { readFileSync } from 'node:fs';
import { afterEach, expect, jest, test } from '@jest/globals';
import type { Answer } from '../../cli/src/command.ts';
import { WHY_COMMAND } from '../../cli/src/job/whyCommand.ts';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { ClusterInMemory } from '../compat/clusterInMemory.ts';
import { type ExampleWorld, plainWorld } from './exampleWorld.ts';

const ONE_PER_NODE = [{ attribute: 'hostname', operator: 'MaxPerValue', limit: 1 }];
const NO_HELP = 'preemption would not help';

afterEach(() => {
  jest.restoreAllMocks();
});

interface Case {
  readonly cpus?: string;
  readonly spec?: object;
  /** The tier of the two small tasks that already run. */
  readonly others?: string;
  readonly prepare?: (world: ExampleWorld) => void;
}

/** Returns what `mezzo job why` prints for a production service of three instances on two nodes. */
async function whyOf({ cpus = '100m', spec, others = 'preemptible', prepare }: Case) {
  const world = plainWorld([2, 2]);
  const { api, clock } = world;
  world.role('eng');
  world.quota('eng', { guarantees: { cpus: '1', mem: '1Gi' } });
  const template = { image: 'good:1', resources: { cpus: '100m', mem: '32Mi' } };
  world.make(SERVICE_JOBS, 'batch', { role: 'eng', tier: others, instances: 2, template });
  await world.startLeader();
  await clock.advance(5_000);
  prepare?.(world);
  world.make(SERVICE_JOBS, 'hello', {
    role: 'eng',
    tier: 'production',
    instances: 3,
    template: { ...template, resources: { ...template.resources, cpus } },
    ...spec,
  });
  await clock.advance(30_000);
  // No operator is served, so the command notes that it shows the stored status.
  jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const cluster = new ClusterInMemory({ api, url: '' }, 'apps');
  const call = { cluster, args: ['hello'], options: {}, now: new Date(clock.nowMs()) };
  return ((await WHY_COMMAND.run(call)) as Answer).text;
}

const taint =
  (...nodes: readonly string[]) =>
  (world: ExampleWorld) => {
    for (const node of nodes)
      world.edit(NODES, node, { taints: [{ key: 'gpu', effect: 'NoSchedule' }] });
  };

test('the sample in the README is the whole output of the command', async () => {
  const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  const [, sample] = /mezzo job why hello\n```\s+```text\n([^`]+)\n```/.exec(readme) ?? [];
  expect(await whyOf({ spec: { constraints: ONE_PER_NODE } })).toBe(sample);
});

// biome-ignore format: a table
test.each<Case & { when: string; ends: string }>([
  { when: 'a constraint excludes all nodes', spec: { constraints: ONE_PER_NODE }, others: 'production', ends: 'break the constraint on hostname' },
  { when: 'all nodes have a taint', prepare: taint('node-1', 'node-2'), ends: 'which the job does not tolerate' },
  { when: 'the role is at its limit', cpus: '900m', prepare: (world) => world.quota('eng', { limits: { cpus: '2' } }), ends: 'stop other work of the role' },
  { when: 'the victims are too small', cpus: '1500m', ends: `${NO_HELP}: too little capacity would come free` },
  { when: 'one node is full and one has a taint', cpus: '1500m', prepare: taint('node-1'), ends: `${NO_HELP}: too little capacity would come free` },
  { when: 'there are no victims', cpus: '1500m', others: 'production', ends: '"higher priority")' },
  { when: 'the job is too large', cpus: '3', ends: 'add a larger node' },
])('a reason says each thing once if $when', async ({ ends, ...given }) => {
  const [reason = ''] = (await whyOf(given)).split('\n');
  const clauses = reason.split(/[;:,] | \(| and /);
  expect(clauses).toEqual([...new Set(clauses)]);
  expect(reason.slice(-ends.length)).toBe(ends);
});
