import { expect, test } from '@jest/globals';
import { type AgentId, agentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { recountingCluster } from '../../../test/support/placement/handCluster.ts';
import {
  cpuAgent,
  nearTo,
  poolAgent,
  preferring,
  withRules,
} from '../../../test/support/placement/smallCluster.ts';
import { agentWith, waitingGroup } from '../../../test/support/preemptionState.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import { decideCommonSizes } from './commonSizes.ts';
import { decideStarts } from './decideStarts.ts';
import { isPackedService } from './deviceFit.ts';
import { JobPlaces, leftOver, reservedPart, ZONE } from './jobPlaces.ts';
import { HOSTNAME_LABEL } from './nodeTerms.ts';
import type { Refusal } from './refusals.ts';
import { type Sample, sampleHosts, sampleSize } from './sampleHosts.ts';
import { decideScarceDevices } from './scarceDevices.ts';
import { Simulation } from './simulation.ts';

interface Case {
  readonly when: string;
  /** By default, A is the better fit. */
  readonly agents?: readonly AllocatorAgent[];
  readonly group?: Partial<TaskGroup>;
  /** The agents of the job's running tasks. */
  readonly running?: string;
  readonly failures?: Readonly<Record<string, number>>;
  readonly refusal?: Partial<Refusal>;
  readonly reservedOnB?: Resources;
  /** The size of each running task that has devices. */
  readonly common?: Resources;
}

const zoned = (id: string, cpus: number, zone: string) =>
  cpuAgent(id, cpus, { [ZONE]: zone, [HOSTNAME_LABEL]: id });
const [A, B, C] = [zoned('A', 2, 'x'), zoned('B', 3, 'x'), zoned('C', 4, 'y')];
const withDevice = (agent: AllocatorAgent, count: number, name = 'gpus') => ({
  ...agent,
  total: { ...agent.total, [name]: count * 1000 },
});
const GPU_TASK = { resources: { cpus: 100, gpus: 1000 } };
const GPU_AGENTS = [withDevice(A, 4), withDevice(B, 5), withDevice(C, 6)];

function simulate({
  agents = [A, B],
  group: more,
  running = '',
  failures = {},
  refusal,
  reservedOnB,
  common,
}: Case) {
  const group = waitingGroup({ cpus: 1000 }, more);
  const nodes = agents.map(({ id, attributes, total }) => ({
    name: id,
    labels: attributes,
    taints: [],
    capacity: total,
  }));
  const tallies = {
    keys: () => (common ? ['size'] : []),
    of: () => ({ tasks: 1, allocated: common }),
  };
  const simulation = new Simulation({
    hosts: agents.map((agent) => ({
      agent,
      role: group.role,
      resources: agent.total,
      revocable: {},
      ...(agent.id === 'B' && reservedOnB && { reserved: reservedOnB }),
    })),
    attributesOf: (id) => agents.find((agent) => agent.id === id)?.attributes ?? {},
    agentsOfJob: () => running.split('').map(agentId),
    refusedBy: () => new Map<AgentId, Refusal>(refusal ? [[agentId('A'), refusal as Refusal]] : []),
    cluster: {
      ...recountingCluster(nodes, []),
      failuresOf: () => new Map(Object.entries(failures)),
      scarceDevices: () => decideScarceDevices(nodes),
      commonSizes: () =>
        decideCommonSizes(tallies as unknown as Parameters<typeof decideCommonSizes>[0]),
    },
  });
  return { simulation, group };
}

// biome-ignore format: a table
test.each<Case & { starts: string }>([
  { when: 'only the fit differs', starts: 'AAB' },
  { when: 'memory counts too: 4 GiB as one CPU', agents: [agentWith('A', { cpus: 2000, mem: 5 * 2 ** 30 }), agentWith('B', { cpus: 3000 })], starts: 'B' },
  { when: 'others must join the task', group: nearTo('vip', HOSTNAME_LABEL), starts: 'BBB' },
  { when: 'A has refused a task before', refusal: { isFresh: false }, group: preferring('hostname', 'A'), starts: 'BBBA' },
  { when: "B's pool comes first", agents: [poolAgent('A', 2, 'a', 2), poolAgent('B', 3, 'b', 1)], group: preferring('hostname', 'A'), starts: 'BBBA' },
  { when: "B's pool is equal, and has the first name", agents: [poolAgent('A', 2, 'z'), poolAgent('B', 3, 'b')], starts: 'B' },
  { when: 'the job prefers B, although it has failed there', group: preferring('hostname', 'B'), failures: { B: 1 }, starts: 'B' },
  { when: 'the job has failed on A', failures: { A: 1 }, starts: 'BBBA' },
  { when: 'a service has failed there once', group: { spread: true }, failures: { A: 1 }, starts: 'AB' },
  { when: 'a service has failed there twice', group: { spread: true }, failures: { A: 2 }, starts: 'BBB' },
  { when: 'a service has failed on both', group: { spread: true }, failures: { A: 3, B: 2 }, starts: 'BAB' },
  { when: 'A has a GPU that the task does not use', agents: [withDevice(A, 1), B], starts: 'BBBA' },
  { when: 'half of the nodes have a device', agents: [withDevice(A, 1, 'a.io/nic'), B], starts: 'B' },
  { when: 'most nodes have it', agents: [withDevice(A, 1, 'a.io/nic'), withDevice(B, 1, 'a.io/nic'), C], starts: 'A' },
  { when: 'most nodes have a GPU', agents: [withDevice(A, 1), withDevice(B, 1), C], starts: 'C' },
  { when: 'a service spreads over nodes, and then zones', agents: [A, B, C], group: { spread: true }, starts: 'ACB' },
  { when: 'it runs on A and B', agents: [A, B, C], group: { spread: true }, running: 'AB', starts: 'CC' },
  { when: 'a service with GPUs takes a second zone, and then packs', agents: GPU_AGENTS, group: { ...GPU_TASK, spread: true }, starts: 'ACAA' },
  { when: 'there is only one zone', agents: GPU_AGENTS.slice(0, 2), group: { ...GPU_TASK, spread: true }, starts: 'ABA' },
  { when: 'a reservation on B covers one task', reservedOnB: { cpus: 1000, mem: 5 }, agents: [A, zoned('B', 9, 'x')], starts: 'BA' },
  { when: 'B has fewer free GPUs', agents: [withDevice(A, 4), withDevice(B, 2)], group: GPU_TASK, starts: 'BBA' },
  { when: 'the task would strand the GPUs of A', agents: [withDevice(zoned('A', 32, 'x'), 4), withDevice(zoned('B', 64, 'x'), 4)], group: { resources: { cpus: 24_000, gpus: 1000 } }, common: { cpus: 8000, gpus: 1000 }, starts: 'B' },
  { when: 'a job has failed more often on A than on B', failures: { A: 3, B: 2 }, starts: 'BBBA' },
])('if $when, tasks start on $starts', ({ starts, ...row }) => {
  const { simulation, group } = simulate(row);
  const pending = starts.split('').map((podName, instance) => ({ group, instance, generation: 0, podName, sinceMs: 0 }));
  expect(decideStarts(simulation, pending).join('')).toBe(starts);
});

test('held room goes before reserved room and the best fit, but after spreading', () => {
  const best = (more: Partial<Case>) => {
    const { simulation, group } = simulate({
      when: '',
      agents: [A, B, C],
      reservedOnB: { cpus: 1000 },
      ...more,
    });
    return new JobPlaces(simulation, group, simulation.hosts).best(() => true, agentId('C'))?.agent
      .id;
  };
  expect([best({}), best({ group: { spread: true }, running: 'C' })]).toEqual(['C', 'B']);
});

// biome-ignore format: a table
test.each<Case & { hosts: string; recheck?: string; isRuled?: boolean }>([
  { when: 'the first is good', hosts: 'A' },
  { when: 'it has refused the job before', refusal: { isFresh: false }, hosts: 'AB' },
  { when: 'it has just refused it', refusal: { isFresh: true }, hosts: 'B', recheck: 'A' },
  { when: 'the job has failed there', failures: { A: 1 }, hosts: 'AB' },
  { when: 'it has a scarce device', agents: [withDevice(A, 1), B, C], hosts: 'AB' },
  { when: 'all its devices are free', agents: [withDevice(A, 2), withDevice(B, 1), C], group: GPU_TASK, hosts: 'AB' },
  { when: 'it is closed', agents: [{ ...A, schedulable: false }, B], hosts: 'B' },
  { when: 'a rule about other Pods excludes it', group: { constraints: [{ attribute: 'hostname', operator: 'MaxPerValue', limit: 1 }] }, running: 'A', hosts: 'AB', isRuled: true },
  { when: 'the task takes all its devices', agents: [withDevice(A, 1), withDevice(B, 1)], group: GPU_TASK, hosts: 'A' },
])('a sample of one good agent has $hosts if $when', ({ hosts, recheck = '', isRuled = false, ...row }) => {
  const { simulation, group } = simulate({ agents: [A, B, C], ...row });
  const sample: Sample = { hosts: [], recheck: [], isRuled: false };
  type Rooms = Parameters<typeof sampleHosts>[1];
  sampleHosts((simulation as unknown as Rooms).hosts, simulation as unknown as Rooms, { group, size: 1, isAllowed: () => true, sample });
  expect([sample.hosts.map(({ agent }) => agent.id).join(''), sample.recheck.join(''), sample.isRuled]).toEqual([hosts, recheck, isRuled]);
});

const avoiding = (topologyKey: string) =>
  withRules({
    affinity: {
      podAntiAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [
          { weight: 1, podAffinityTerm: { topologyKey, labelSelector: {} } },
        ],
      },
    },
  });

test.each<[string, Partial<TaskGroup>, number]>([
  ['no rules', {}, 103],
  ['a preference for a node', preferring('a', 'b'), Infinity],
  ['a wish to be on different nodes', avoiding(HOSTNAME_LABEL), 103],
  ['a wish to be in different zones', avoiding(ZONE), Infinity],
  ['Pods that must join it', nearTo('vip', HOSTNAME_LABEL), Infinity],
  ['an affinity to other Pods', nearTo('db', HOSTNAME_LABEL), 103],
  ['an affinity within a zone', nearTo('vip', ZONE), 103],
])('the size of the sample for three tasks with %s', (_rules, group, size) => {
  expect(sampleSize(waitingGroup({}, group), 3)).toBe(size);
});

test('what a task leaves over counts a CPU as 4,000 MiB, and a Reservation by the part that it covers', () => {
  const MIB = 2 ** 20;
  const group = waitingGroup({ cpus: 1000, mem: 4 * MIB });
  const host = {
    agent: A,
    role: group.role,
    resources: { cpus: 2000, mem: 7 * MIB },
    revocable: {},
  };
  expect(leftOver(host, group)).toBe(4003);
  expect(reservedPart({ ...host, reserved: { cpus: 3000, mem: MIB, gpus: 1 } }, group)).toBe(1.25);
});

test('a device is scarce on at most half of the nodes, a GPU on all but one, and nothing else is', () => {
  const capacities = [
    { gpus: 1, 'a.io/x': 1, 'a.io/y': 1, disk: 1 },
    { gpus: 1, 'a.io/x': 1, 'a.io/y': 1 },
    { gpus: 1, 'a.io/y': 1 },
    {},
  ];
  const scarce = decideScarceDevices(
    capacities.map((capacity, at) => ({ name: `n${at}`, capacity })),
  );
  expect(Object.fromEntries(scarce)).toEqual({
    n0: ['gpus', 'a.io/x'],
    n1: ['gpus', 'a.io/x'],
    n2: ['gpus'],
  });
  const isPacked = (name: string, spread = true) =>
    isPackedService(waitingGroup({ cpus: 1, [name]: 1 }, { spread }), scarce);
  expect(['a.io/x', 'nvidia.com/mig-1g.5gb', 'a.io/y'].map((name) => isPacked(name))).toEqual([
    true,
    true,
    false,
  ]);
  expect(isPacked('gpus', false)).toBe(false);
});

test('the common sizes are the 32 whose tasks hold the most devices', () => {
  const keys = Array.from({ length: 33 }, (_, at) => String(at + 1));
  const of = (key: string) => ({ tasks: 2, allocated: { cpus: 6, gpus: 2 * Number(key) } });
  const sizes = decideCommonSizes({ keys: () => keys, of } as unknown as Parameters<
    typeof decideCommonSizes
  >[0]);
  expect(sizes.map(({ devices }) => devices)).toEqual(keys.slice(1).map(Number).toReversed());
  expect(sizes[0]).toEqual({
    amounts: [
      ['cpus', 3],
      ['gpus', 33],
    ],
    device: 'gpus',
    devices: 33,
    tasks: 2,
  });
});
