import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import { amountOf, resources } from '../../../common/model/resources.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import { allocate } from '../../../test/support/snapshotAllocator/allocate.ts';
import type { Allocation, AllocatorAgent, AllocatorSnapshot } from '../allocator/types.ts';
import { quotaUseOf, quotaVeto, withTask } from './quotaChecks.ts';

const taints = [{ key: 'pool', effect: 'NoSchedule' }] as const;
const STATES = {
  open: { schedulable: true },
  tainted: { schedulable: false, backing: 'tainted', taints },
  cordoned: { schedulable: false, backing: 'none', taints },
  atPodLimit: { schedulable: false, backing: 'untainted' },
  dead: { schedulable: false, backing: 'none' },
} as const;
type State = keyof typeof STATES;
const STATE_NAMES = Object.keys(STATES) as State[];
const JOBS = frameworkId('jobs');

/** A cluster with at most one agent in each state, named after the state. */
interface Cluster {
  readonly gpus: { readonly [Name in State]?: number };
  readonly guarantees: { readonly [role: string]: number };
  readonly limits?: { readonly [role: string]: number };
  readonly tasks?: readonly (readonly [role: string, agent: State, gpus: number])[];
}

const taskOf = (role: string, agent: string, gpus: number) => ({
  jobUid: 'job',
  role: rolePath(role),
  tier: 'production' as const,
  agent: agentId(agent),
  resources: resources({ gpus }),
  revocable: {},
});

function snapshotOf({ gpus, guarantees, limits = {}, tasks = [] }: Cluster): AllocatorSnapshot {
  return {
    agents: STATE_NAMES.filter((state) => state in gpus).map(
      (state): AllocatorAgent => ({
        id: agentId(state),
        total: resources({ gpus: gpus[state] ?? 0 }),
        revocable: {},
        reservations: [],
        attributes: {},
        hasGpus: true,
        ...STATES[state],
      }),
    ),
    roles: Object.keys({ ...guarantees, ...limits }).map((path) => ({
      path: rolePath(path),
      weightMilli: 1000,
      guarantees: resources({ gpus: guarantees[path] ?? 0 }),
      limits: limits[path] === undefined ? {} : { gpus: limits[path] },
    })),
    frameworks: [],
    allocations: tasks.map(
      (task): Allocation => ({ ...taskOf(...task), framework: JOBS, kind: 'task' }),
    ),
    filters: [],
  };
}

/** Runs the allocator with a framework for each role. `tolerant` are the roles that tolerate the taint. */
function offers(snapshot: AllocatorSnapshot, roles: string[], tolerant: string[], seed = 1) {
  const frameworks = roles.map((role, index) => ({
    id: index === 0 ? JOBS : frameworkId(role),
    roles: [rolePath(role)],
    suppressedRoles: [],
    active: true,
    capabilities: { revocable: false, gpu: true },
    tolerations: tolerant.includes(role) ? [{ key: 'pool' }] : [],
  }));
  const options = { nowMs: 0, seed, minAllocatable: [], fairnessExclude: [] };
  return allocate({ ...snapshot, frameworks }, { ...options, mode: 'mezzo' }).offers;
}

/** The GPUs that the allocator offers to a role on one agent, if the role declines all others. */
function offeredOn(cluster: Cluster, role: string, agent: string): number {
  const snapshot = snapshotOf(cluster);
  const refusal = { framework: JOBS, role: rolePath(role), refusedRevocable: {}, untilMs: 1 };
  const filters = snapshot.agents
    .filter(({ id }) => id !== agent)
    .map(({ id, total }) => ({ ...refusal, agent: id, refused: total }));
  const [offer] = offers({ ...snapshot, filters }, [role], [role]);
  return amountOf(offer?.resources ?? {}, 'gpus');
}

/** The largest task that the quota checks allow on one agent. The tasks are added one by one. */
function allowedOn(cluster: Cluster, role: string, id: string): number {
  const { tasks = [] } = cluster;
  const empty = snapshotOf({ ...cluster, tasks: tasks.slice(0, 1) });
  const use = tasks
    .slice(1)
    .reduce((sum, task) => withTask(sum, taskOf(...task), 1), quotaUseOf(empty, []));
  const agent = empty.agents.find((candidate) => candidate.id === id) as AllocatorAgent;
  let gpus = tasks.reduce(
    (free, [, where, used]) => (where === id ? free - used : free),
    amountOf(agent.total, 'gpus'),
  );
  while (gpus > 0 && quotaVeto(use, { ...taskOf(role, id, gpus), agent }) !== undefined) gpus--;
  return gpus;
}

interface Case extends Cluster {
  readonly name: string;
  readonly role?: string;
  /** The GPUs that the role may take on each agent. */
  readonly gets: Cluster['gpus'];
}

const CASES: readonly Case[] = [
  {
    name: 'is kept on tainted nodes if only they have the resource',
    gpus: { open: 0, tainted: 8 },
    guarantees: { idle: 1 },
    gets: { tainted: 7 },
  },
  {
    name: 'that is kept on tainted nodes is given to its role',
    gpus: { open: 0, tainted: 8 },
    guarantees: { idle: 1 },
    tasks: [['busy', 'tainted', 7]],
    role: 'idle',
    gets: { tainted: 1 },
  },
  {
    name: 'is kept on untainted nodes if they are large enough',
    gpus: { open: 6, tainted: 8 },
    guarantees: { idle: 4 },
    gets: { open: 2, tainted: 8 },
  },
  {
    name: 'closes no tainted node when the untainted nodes are full',
    gpus: { open: 4, tainted: 8 },
    guarantees: { idle: 4 },
    tasks: [['busy', 'open', 4]],
    gets: { tainted: 8 },
  },
  {
    name: 'closes no tainted node when the untainted nodes are at their Pod limit',
    gpus: { atPodLimit: 4, tainted: 8 },
    guarantees: { idle: 4 },
    gets: { tainted: 8 },
  },
  {
    name: 'is kept on tainted nodes as far as it exceeds the untainted nodes',
    gpus: { open: 2, tainted: 8 },
    guarantees: { idle: 3 },
    gets: { open: 0, tainted: 7 },
  },
  {
    name: 'is not kept on dead or cordoned nodes',
    gpus: { dead: 8, cordoned: 8, tainted: 8 },
    guarantees: { idle: 1 },
    gets: { cordoned: 8, tainted: 7 },
  },
  {
    name: "keeps capacity below a parent's limit on every node",
    gpus: { open: 20, tainted: 8 },
    guarantees: { 'eng/idle': 6 },
    limits: { eng: 10 },
    role: 'eng/busy',
    gets: { open: 4, tainted: 4 },
  },
];

describe('a guarantee', () => {
  test.each(CASES)('$name', ({ role = 'busy', gets, ...cluster }) => {
    for (const [agent, gpus] of Object.entries(gets)) {
      expect([agent, offeredOn(cluster, role, agent)]).toEqual([agent, gpus]);
      expect([agent, allowedOn(cluster, role, agent)]).toEqual([agent, gpus]);
    }
  });

  test.each([[['busy']], [['busy', 'owed']]])(
    'is served from untainted agents when the roles %j tolerate the taint',
    (tolerant) => {
      const snapshot = snapshotOf({ gpus: { open: 4, tainted: 8 }, guarantees: { owed: 4 } });
      for (let seed = 0; seed < 8; seed++)
        expect(offers(snapshot, ['busy', 'owed'], tolerant, seed)).toMatchObject([
          { role: 'busy', agent: 'tainted' },
          { role: 'owed', agent: 'open' },
        ]);
    },
  );

  test("is not met by offers of agents that only another role's tasks tolerate", () => {
    const snapshot = snapshotOf({ gpus: { tainted: 8 }, guarantees: { owed: 1 } });
    expect(offers(snapshot, ['busy', 'owed'], ['busy'])).toMatchObject([
      { role: 'busy', resources: { gpus: 7 } },
    ]);
  });
});

test('the quota checks allow exactly what the allocator offers', () => {
  const role = fc.constantFrom('a', 'a/b', 'a/b/c', 'a/d', 'e');
  const byRole = (max: number) =>
    fc.array(fc.tuple(role, fc.nat(max)), { maxLength: 3 }).map(Object.fromEntries);
  const size = fc.nat(8);
  const given = fc.record({
    gpus: fc.record({ open: size, tainted: size, cordoned: size, atPodLimit: fc.nat(2) }),
    guarantees: byRole(8),
    limits: byRole(12),
    tasks: fc.uniqueArray(
      fc.tuple(role, fc.constantFrom<State>('open', 'tainted', 'cordoned', 'dead'), fc.nat(4)),
      { selector: ([, agent]) => agent },
    ),
  });
  fc.assert(
    fc.property(given, role, ({ gpus, tasks, ...quotas }, asking) => {
      const sizes: Cluster['gpus'] = gpus;
      const fitting = tasks.filter(([, agent, used]) => used <= (sizes[agent] ?? used));
      const cluster = { ...quotas, gpus, tasks: fitting };
      for (const agent of ['open', 'tainted', 'cordoned'])
        expect(allowedOn(cluster, asking, agent)).toBe(offeredOn(cluster, asking, agent));
    }),
    { numRuns: 100 },
  );
});
