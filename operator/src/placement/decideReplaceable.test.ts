import { describe, expect, test } from '@jest/globals';
import { agentId, rolePath } from '../../../common/model/ids.ts';
import { type PlacementConstraint, TIERS } from '../../../common/model/job.ts';
import { sumOf } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { taskPod } from '../../../test/support/operatorWorld.ts';
import { handCluster } from '../../../test/support/placement/handCluster.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import { decideReplaceable } from './decideReplaceable.ts';
import { readPlacement } from './podRules/placementOf.ts';
import { type ExistingTask, Simulation } from './simulation.ts';

const WEB = rolePath('web');

interface Case {
  readonly name: string;
  /** Free milli-CPU per agent while the old tasks run. Each agent has 2000 in total. */
  readonly free: { readonly [agent: string]: number };
  /** Agent of each old task (500 milli-CPU each), in replacement order. */
  readonly old: readonly string[];
  /** Milli-CPU of a successor. */
  readonly next: number;
  readonly count?: number;
  readonly limit?: number;
  readonly tierLimit?: number;
  /** Unused guarantee of role db, in milli-CPU. */
  readonly guarantee?: number;
  readonly leaving?: readonly string[];
  readonly owed?: number;
  readonly cordoned?: string;
  readonly constraints?: readonly PlacementConstraint[];
  /** If set, all tasks need host port 80, and other Pods already use it on these agents. */
  readonly portTakenOn?: readonly string[];
  /** Indices into `old` of the tasks that are expected to be replaced. */
  readonly replaced: readonly number[];
  readonly held?: string;
}

const ONE_PER_HOST: readonly PlacementConstraint[] = [
  { attribute: 'hostname', operator: 'MaxPerValue', limit: 1 },
];

const CASES: readonly Case[] = [
  {
    name: 'replaces a task whose successor fits in the capacity it frees',
    free: { a: 0 },
    old: ['a'],
    next: 500,
    replaced: [0],
  },
  {
    name: 'replaces a task whose successor fits on another node',
    free: { a: 0, b: 900 },
    old: ['a'],
    next: 900,
    replaced: [0],
  },
  {
    name: 'names the closest node when the successor fits nowhere',
    free: { a: 100, b: 300 },
    old: ['a'],
    next: 700,
    replaced: [],
    held: 'none of 2 nodes fits; 2 nodes have too little cpus free (nearest: a, which lacks 100m cpus)',
  },
  {
    name: 'counts the capacity of an old task on an open node, although the first task is on a cordoned one',
    free: { a: 0, b: 100 },
    old: ['a', 'b'],
    cordoned: 'a',
    next: 700,
    replaced: [],
    held: 'none of 2 nodes fits; 1 node has too little cpus free (nearest: b, which lacks 100m cpus); 1 node is cordoned',
  },
  {
    name: 'no node is large enough, even when empty',
    free: { a: 1500 },
    old: ['a'],
    next: 3000,
    replaced: [],
    held: 'no node has 3 cpus even when empty; the largest has 2; ask for less cpus or add a larger node',
  },
  {
    name: 'a replaceable task does not wait for a task that cannot be replaced',
    free: { a: 0, b: 300 },
    old: ['a', 'b'],
    next: 700,
    replaced: [1],
  },
  {
    name: 'two tasks whose successors need the same capacity are replaced in turn',
    free: { a: 0, b: 700, c: 0 },
    old: ['a', 'c'],
    next: 700,
    count: 2,
    replaced: [0],
    held: 'none of 3 nodes fits; 3 nodes have too little cpus free (nearest: a, which lacks 200m cpus)',
  },
  {
    name: 'capacity needed by the successor of a stopping task is not available',
    free: { a: 0, b: 700, c: 0 },
    old: ['a'],
    next: 700,
    leaving: ['c'],
    replaced: [],
    held: 'none of 3 nodes fits; 3 nodes have too little cpus free (nearest: a, which lacks 200m cpus)',
  },
  {
    name: 'capacity needed by a pending successor is not available',
    free: { a: 0, b: 700 },
    old: ['a'],
    next: 700,
    owed: 1,
    replaced: [],
    held: 'none of 2 nodes fits; 2 nodes have too little cpus free (nearest: a, which lacks 200m cpus)',
  },
  {
    name: 'quota needed by a pending successor is not available, even if it has yet to preempt for capacity',
    free: { a: 500 },
    old: ['a'],
    next: 1000,
    owed: 1,
    limit: 1500,
    replaced: [],
    held: 'role web is at its limit: cpus limit 1500m, consumed 1, one instance needs 1; raise the Quota or stop other work of the role; these figures leave out the instance that would be stopped',
  },
  {
    name: 'quota needed by the successor of a stopping task is not available, even if it has no capacity yet',
    free: { a: 500, b: 0 },
    old: ['a'],
    next: 1000,
    leaving: ['b'],
    limit: 1500,
    replaced: [],
    held: 'role web is at its limit: cpus limit 1500m, consumed 1, one instance needs 1; raise the Quota or stop other work of the role; these figures leave out the instance that would be stopped',
  },
  {
    name: 'a larger successor waits while a pending successor does not fit in the quota',
    free: { a: 1500 },
    old: ['a'],
    next: 1000,
    owed: 1,
    limit: 1000,
    replaced: [],
    held: 'the quota that is left is kept for an instance that was stopped earlier',
  },
  {
    name: 'a successor of the same size does not wait for a pending successor without quota',
    free: { a: 1500 },
    old: ['a'],
    next: 500,
    owed: 1,
    limit: 500,
    replaced: [0],
  },
  {
    name: 'checks the role limit without counting the old task',
    free: { a: 1000 },
    old: ['a', 'a'],
    next: 600,
    limit: 1000,
    replaced: [],
    held: 'role web is at its limit: cpus limit 1, consumed 500m, one instance needs 600m; raise the Quota or stop other work of the role; these figures leave out the instance that would be stopped',
  },
  {
    name: 'a role at its limit can replace tasks with tasks of the same size',
    free: { a: 1000 },
    old: ['a', 'a'],
    next: 500,
    limit: 1000,
    replaced: [0],
  },
  {
    name: 'a tier at its limit can replace tasks with tasks of the same size',
    free: { a: 1000 },
    old: ['a', 'a'],
    next: 500,
    tierLimit: 1000,
    replaced: [0],
  },
  {
    name: 'a successor of the same size does not wait for an unmet guarantee',
    free: { a: 500, b: 0 },
    old: ['a'],
    next: 500,
    guarantee: 600,
    replaced: [0],
  },
  {
    name: 'a larger successor cannot use capacity held for an unmet guarantee',
    free: { a: 500, b: 0 },
    old: ['a'],
    next: 600,
    guarantee: 600,
    replaced: [],
    held: 'none of 2 nodes fits; 1 node has free capacity that is guaranteed to role db; 1 node has too little cpus free (nearest: b, which lacks 600m cpus)',
  },
  {
    name: 'a guarantee that still fits next to the successor does not block it',
    free: { a: 800 },
    old: ['a', 'a'],
    next: 600,
    count: 2,
    guarantee: 600,
    replaced: [0, 1],
  },
  {
    name: 'an old task does not count against its own successor in MaxPerValue',
    free: { a: 0, b: 0 },
    old: ['a', 'b'],
    next: 500,
    constraints: ONE_PER_HOST,
    replaced: [0],
  },
  {
    name: 'the port of an old task is free for its successor',
    free: { a: 1500, b: 1500 },
    old: ['a', 'b'],
    next: 500,
    count: 2,
    portTakenOn: [],
    replaced: [0, 1],
  },
  {
    name: 'a pending successor takes the host port only on a node without an old task',
    free: { a: 1500, b: 1500 },
    old: ['a'],
    next: 700,
    owed: 2,
    portTakenOn: [],
    replaced: [0],
  },
  {
    name: 'a host port used by other Pods stays unavailable',
    free: { a: 0, b: 1500 },
    old: ['a'],
    next: 700,
    portTakenOn: ['b'],
    replaced: [],
    held: 'none of 2 nodes fits; 1 node has port 80 taken; 1 node has too little cpus free (nearest: a, which lacks 200m cpus)',
  },
];

const agentOf = (name: string): AllocatorAgent => ({
  id: agentId(name),
  total: { cpus: 2000 },
  revocable: {},
  reservations: [],
  attributes: { hostname: name },
  schedulable: true,
  hasGpus: false,
});
const withPort = (pod: Pod): Pod => ({
  ...pod,
  spec: {
    ...pod.spec,
    containers: pod.spec.containers.map((container) => ({ ...container, ...PORT.containers[0] })),
  },
});
const PORT = { containers: [{ ports: [{ containerPort: 80, hostPort: 80 }] }] };
const placement = readPlacement({ spec: PORT }, 'apps');
const clusterWithPorts = (given: Case, old: readonly ExistingTask[]) =>
  handCluster(
    Object.keys(given.free).map((name) => ({ name })),
    [...old.map(({ agent }) => agent), ...(given.portTakenOn ?? [])].map((on) => ({
      on,
      spec: PORT,
    })),
  );

const oldOn = (name: string): ExistingTask => ({
  pod: withPort(taskPod({ agent: name })),
  agent: agentId(name),
  jobUid: 'uid',
  role: WEB,
  tier: 'preemptible',
  resources: { cpus: 500 },
  revocable: {},
});

function decide(given: Case) {
  const candidates = given.old.map(oldOn);
  const leaving = (given.leaving ?? []).map(oldOn);
  const all = [...candidates, ...leaving];
  const held = sumOf(all.map((task) => task.resources));
  const tierLimits =
    given.tierLimit === undefined ? {} : { tierLimits: { preemptible: { cpus: given.tierLimit } } };
  const group = {
    jobKey: 'Workload/apps/shop',
    jobUid: 'uid',
    role: WEB,
    tier: TIERS[1],
    priority: 0,
    resources: { cpus: given.next },
    revocable: {},
    constraints: given.constraints ?? [],
    ...(given.portTakenOn === undefined ? {} : { placement }),
  };
  const hosts = Object.entries(given.free).map(([name, cpus]) => ({
    agent: {
      ...agentOf(name),
      ...(name === given.cordoned && { schedulable: false, unschedulableReason: 'NodeCordoned' }),
    },
    role: WEB,
    resources: { cpus },
    revocable: {},
  }));
  const simulation = new Simulation({
    hosts,
    attributesOf: (hostname) => ({ hostname }),
    agentsOfJob: () => all.map((task) => task.agent),
    cluster: given.portTakenOn === undefined ? undefined : clusterWithPorts(given, all),
    quota: {
      kept: [],
      free: sumOf(hosts.map((host) => host.resources)),
      roles: [
        {
          path: WEB,
          weightMilli: 1000,
          guarantees: {},
          limits: given.limit === undefined ? {} : { cpus: given.limit },
          ...tierLimits,
        },
        {
          path: rolePath('db'),
          weightMilli: 1000,
          guarantees: given.guarantee === undefined ? {} : { cpus: given.guarantee },
          limits: {},
        },
      ],
      consumed: new Map([[WEB, held]]),
      tierUse: new Map([[WEB, { preemptible: held }]]),
    },
  });
  const found = decideReplaceable(simulation, group, {
    candidates,
    count: given.count ?? 1,
    leaving,
    owed: given.owed ?? 0,
  });
  return { held: found.held, tasks: found.tasks.map((task) => candidates.indexOf(task)) };
}

describe('decideReplaceable', () => {
  test.each(CASES)('$name', (given) => {
    const { replaced, held } = given;
    expect(decide(given)).toEqual({ tasks: replaced, held });
  });
});
