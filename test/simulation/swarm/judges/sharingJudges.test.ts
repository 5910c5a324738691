import { expect, test } from '@jest/globals';
import { placing } from '../../model/fit/room.ts';
import type { LivePod } from '../../model/observed/cluster.ts';
import { type Policy, ROOT, type Scene, type SharedJob } from '../../model/observed/scene.ts';
import { entitlements } from '../../model/shares/entitlements.ts';
import { dueByShares } from '../../progress/due/judgeDue.ts';
import { accumulation } from '../../progress/judgeAccumulation.ts';
import { loops } from '../../safety/evictions/judgeLoops.ts';
import { reclaim } from '../../safety/evictions/judgeReclaim.ts';
import { type Decision, type Moment, type Past, SLACK_SECONDS } from './oracle.ts';

// Made-up scenes on two agents of 4 CPUs. Amounts in the tests are whole CPUs.

const NOW_MS = 100_000;
const GIB = 2 ** 30;
const iso = (ms: number): string => new Date(ms).toISOString();

type Setting = Partial<Pick<Scene, 'quotas' | 'budgets'>>;

/** A job with the agents of its running tasks. */
type Placed = SharedJob & { readonly on: readonly string[] };

const job = (role: string, cpus: number, on: string, more: Partial<SharedJob> = {}): Placed => ({
  name: `${role}-${cpus}`,
  role,
  tier: 'preemptible',
  priority: 0,
  mayPreempt: true,
  instances: Math.max(1, on.length),
  amounts: { cpus: cpus * 1000, mem: 1 },
  labels: { app: `${role}-${cpus}` },
  ports: [],
  tolerates: [],
  affinity: [],
  antiAffinity: [],
  maxPerValue: [],
  status: {},
  isAdhoc: false,
  finished: 0,
  runSecondsLeft: Infinity,
  retryMs: -Infinity,
  waitsSinceMs: 0,
  gang: undefined,
  places: [],
  on: on.split(''),
  ...more,
});

/** A Deployment that may not shrink, and needs this many Pods with the extra one. */
const rollingOut = (needed: number): Partial<SharedJob> => ({
  isUnnamed: true,
  needed,
  rollout: { needed, replicas: needed - 1 },
});

const guaranteeing = (role: string, cpus: number): Setting => ({
  quotas: [{ role, guarantees: { cpus: cpus * 1000 }, limits: {}, tierLimits: {} }],
});

function moment(
  jobs: readonly Placed[],
  more: Setting = {},
  { reclaim: kind = 'FairShare', ...past }: Partial<Past & Policy> = {},
): Moment {
  const policy = { reclaim: kind, afterSeconds: 0, minRunSeconds: 0 };
  const allocatable = { cpus: 4000, mem: 8 * GIB };
  let scene: Scene = {
    nowMs: NOW_MS,
    agents: ['1', '2'].map((name) => ({
      name,
      labels: {},
      allocatable,
      isReady: true,
      isCordoned: false,
      taints: [],
    })),
    roles: new Map(
      [ROOT, 'a', 'a/x', 'a/y', 'b', 'c'].map((path) => [path, { weight: 1, policy }]),
    ),
    jobs,
    pods: [],
    quotas: [],
    reservations: [],
    pools: [],
    budgets: [],
    createdMs: new Map(jobs.map(({ name }) => [`${name}-next`, NOW_MS - 10_000])),
    ...more,
  };
  for (const owner of jobs) for (const node of owner.on) scene = placing(scene, owner, node);
  scene = {
    ...scene,
    pods: scene.pods.map((pod, at) => ({ ...pod, uid: `${at}`, state: 'running' })),
  };
  const times = { editedMs: 0, reconfiguredMs: 0, leaderSinceMs: 0 };
  const lists = { edits: [], finishedMs: [], launches: [], evictions: [] };
  return { scene, entitled: entitlements(scene), past: { ...times, ...lists, ...past } };
}

test("sub-roles inherit their parent's guarantee in whole tasks", () => {
  const wanting = ['a/x', 'a/y'].map((role) => job(role, 1, '', { instances: 4 }));
  const { ofTasks } = moment(wanting, guaranteeing('a', 3)).entitled;
  expect(['a/x', 'a/y'].map((role) => ofTasks('guaranteed', role).cpus)).toEqual([2000, 1500]);
});

test('roles get equal dominant shares of different resources', () => {
  const { ofBranch } = moment([
    job('a', 1, '', { instances: 8 }),
    job('b', 0.5, '', { instances: 8, amounts: { cpus: 500, mem: 2 * GIB } }),
  ]).entitled;
  // Two thirds of the CPUs for `a`, and two thirds of the memory for `b`.
  expect(['a', 'b'].map((role) => ofBranch('entitled', role).cpus)).toEqual([5333, 2666]);
});

const gang = (minCount: number): Partial<SharedJob> => ({ gang: { minCount } });
const PRODUCTION = { tier: 'production' };
const budget = (app: string, allowed: number): Setting => ({
  budgets: [{ name: app, labels: { app }, allowed }],
});

test.each<[string, Moment, string | undefined]>([
  [
    'a gang that is larger than its entitlement',
    moment([job('a', 2, '1122', gang(4)), job('b', 1, '')]),
    'fair share',
  ],
  [
    'a gang, for production',
    moment([job('a', 2, '1122', gang(4)), job('b', 1, '', PRODUCTION)]),
    'does not preempt',
  ],
  [
    'a task whose budget allows it',
    moment([job('a', 2, '1122'), job('b', 1, '')], budget('a-2', 1)),
    'fair share',
  ],
  [
    'no task whose budget forbids it',
    moment([job('a', 2, '1122'), job('b', 1, '')], budget('a-2', 0)),
    undefined,
  ],
  [
    'a task, for an inherited guarantee',
    moment([job('b', 1, '1112222'), job('a/y', 1, '1'), job('a/x', 1, '')], guaranteeing('a', 2), {
      reclaim: 'Guarantee',
    }),
    'guarantee back',
  ],
  [
    'a borrower, for production, while another borrower backs the guarantee',
    moment([job('a', 4, '12'), job('b', 4, '', PRODUCTION)], guaranteeing('c', 4)),
    'does not preempt',
  ],
  [
    'no borrower, for production, if a budget protects the others',
    moment([job('a', 4, '12'), job('b', 4, '', PRODUCTION)], {
      ...guaranteeing('c', 4),
      ...budget('a-4', 1),
    }),
    undefined,
  ],
  [
    'the replicas that a rollout has borrowed',
    moment([job('a', 1, '11112222', rollingOut(8)), job('b', 1, '', { instances: 4 })]),
    'fair share',
  ],
  [
    'the extra Pod of a rollout that exceeds its share only by that Pod',
    moment([job('a', 1, '11112', rollingOut(5)), job('b', 1, '222', { instances: 4 })]),
    'fair share',
  ],
  [
    'no borrower that a guarantee needs, for production',
    moment([job('a', 4, '12'), job('b', 4, '', PRODUCTION)], guaranteeing('c', 5)),
    undefined,
  ],
])('the reference demands %s', (_name, now, kind) => {
  const [owed] = dueByShares(now, now.scene.jobs.at(-1) as SharedJob);
  expect(owed?.kind).toEqual(kind && expect.stringContaining(kind));
});

/** Judges a preemption for the last job, whose victim is the first task of the named job. */
function faultsOfReclaim(
  now: Moment,
  victim: string,
  rule = 'ReclaimFairShare',
): readonly string[] {
  const pod = now.scene.pods.find(({ task }) => task?.job === victim) as LivePod;
  const records = [{ rule, agent: pod.node, tasks: [pod] }] as unknown as Decision['records'];
  return [
    ...(reclaim.onDecision?.({ ...now, job: now.scene.jobs.at(-1) as SharedJob, records }) ?? []),
  ];
}

test('an entitled victim is allowed only if the borrowed tasks do not suffice', () => {
  // `a` is entitled to 2 CPUs, and holds them. `b` is entitled to 5 and holds 6.
  const jobs = [job('a', 2, '1'), job('b', 1, '112222'), job('c', 1, '')];
  const judge = (more: Setting) =>
    faultsOfReclaim(moment(jobs, { ...guaranteeing('c', 1), ...more }), 'a-2', 'ReclaimGuarantee');
  expect(judge(budget('b-1', 0))).toEqual([]);
  expect(judge(budget('b-1', 1))).toEqual([expect.stringContaining('would have sufficed')]);
});

test.each([
  ['below its guarantee, for a higher priority', '1', 5],
  ['below its guarantee, for an equal priority', '1', 0],
  ['at its guarantee, for a higher priority', '11', 5],
])('a role may not reclaim beyond its guarantee while it is %s', (_name, on, priority) => {
  const jobs = [job('a', 2, '221'), job('c', 1, on), job('c', 2, '', { priority })];
  const faults = faultsOfReclaim(moment(jobs, guaranteeing('c', 2)), 'a-2', 'ReclaimGuarantee');
  expect(faults).toContain('the taker ends above its guarantee');
});

test("a task within its part of a parent's guarantee is no victim", () => {
  const jobs = [job('a/x', 2, '1'), job('a/y', 1, '112222'), job('b', 1, '')];
  const now = moment(jobs, guaranteeing('a', 4));
  expect(faultsOfReclaim(now, 'a/y-1')).toEqual([]);
  expect(faultsOfReclaim(now, 'a/x-2')).toContain('a guaranteed task is reclaimed');
});

const eviction = (node: string, atMs = NOW_MS) => ({ job: 'a-1', node, rule: undefined, atMs });

test.each([
  ['1', []],
  ['2', ['startsBy is postponed without a cause']],
])('a hold on agent 1 is postponed after an eviction on agent %s', (node, faults) => {
  const hold = (startsByMs: number) => ({
    phase: 'Gathering' as const,
    places: [{ agent: '1', instances: '0' }],
    resources: {},
    since: iso(0),
    until: iso(10 * NOW_MS),
    startsBy: iso(startsByMs),
  });
  const big = job('b', 4, '', { status: { gathering: hold(3 * NOW_MS) } });
  const now = moment([job('a', 1, '12'), big], {}, { evictions: [eviction(node)] });
  const change = { ...now, job: big, before: hold(2 * NOW_MS), beforeMs: 0, isAfterRestart: false };
  expect([...(accumulation.onHoldChange?.(change) ?? [])]).toEqual(faults);
});

const ADHOC = { isAdhoc: true };

test.each<[string, Placed, Placed, Setting, boolean]>([
  ['although it has run before', job('a', 1, '2', ADHOC), job('a', 4, '1'), {}, true],
  ['but not where its own task runs', job('a', 1, '2'), job('a', 4, '1', ADHOC), {}, false],
  ['against a role with a higher share', job('b', 2, '2', ADHOC), job('a', 4, ''), {}, true],
  [
    'but not against a role within its guarantee',
    job('b', 2, '2', ADHOC),
    job('a', 4, ''),
    guaranteeing('b', 2),
    false,
  ],
  [
    'against a role with a lower share, if its own role is within its guarantee',
    job('b', 1, '2', ADHOC),
    job('a', 4, '1'),
    guaranteeing('a', 8),
    true,
  ],
])('an overtaken job must gather room %s', (_when, small, running, more, must) => {
  const big = { ...running, instances: running.on.length + 1 };
  const { scene } = moment([big]);
  const launches = [{ job: big, node: '1', scene: { ...scene, nowMs: 0 } }];
  const now = moment([small, big], more, { launches });
  const kinds = [...(accumulation.onState?.(now) ?? [])].map(({ kind }) => kind);
  expect(kinds.includes('no room is gathered for an overtaken job')).toBe(must);
});

test.each([
  [1, true],
  [2, false],
])(
  'a gang with %i of 2 members finished must gather beside a single task: %s',
  (finished, must) => {
    const big = job('a', 4, '', { ...gang(2), finished, instances: 3 - finished });
    const single = job('b', 4, '', { places: ['1'], waitsSinceMs: NOW_MS });
    const now = moment([job('a', 1, '2', ADHOC), single, big]);
    const kinds = [...(accumulation.onState?.(now) ?? [])].map(({ kind }) => kind);
    expect(kinds.includes('no room is gathered for an overtaken job')).toBe(must);
  },
);

test('a task that finishes does not hide a loop', () => {
  const countLoops = (evictions: number): number => {
    const past = {
      evictions: Array.from({ length: evictions }, () => eviction('1', 1000)),
      finishedMs: [2000],
    };
    return [...(loops.onState?.(moment([job('a', 1, '1')], {}, past)) ?? [])].length;
  };
  expect([countLoops(4), countLoops(5)]).toEqual([0, 1]);
});

test.each([
  { of: 'the last Pod of a drained service', on: '', drainedMs: NOW_MS, mustWait: false },
  { of: 'its second Pod', on: '2', drainedMs: NOW_MS, mustWait: true },
  { of: 'a service that was not drained', on: '', drainedMs: undefined, mustWait: true },
  { of: 'a service that was drained long ago', on: '', drainedMs: -300_000, mustWait: false },
])('$of must wait for minRunSeconds: $mustWait', ({ on, drainedMs, mustWait }) => {
  const now = moment([
    job('a', 1, '1111222'),
    job('b', 1, on, { instances: 2, needed: 1, drainedMs }),
  ]);
  const policy = { reclaim: 'FairShare', afterSeconds: 0, minRunSeconds: 300 } as const;
  const roles = new Map(now.scene.roles).set(ROOT, { weight: 1, policy });
  const faults = faultsOfReclaim({ ...now, scene: { ...now.scene, roles } }, 'a-1');
  expect(faults.includes('a victim has not run minRunSeconds')).toBe(mustWait);
});

test.each([
  { borrowed: 'would make room', avoids: false, seconds: 300 },
  { borrowed: 'are of no use', avoids: true, seconds: 0 },
])('a guarantee may wait $seconds s if young borrowed tasks $borrowed', ({ avoids, seconds }) => {
  const owed = job('b', 2, '', avoids ? { nodeSelector: { name: '1' } } : {});
  const now = moment(
    [
      job('c', 2, '1'),
      job('a', 2, '22'),
      job('a', 2, '1', { name: 'fixed', tier: 'production' }),
      owed,
    ],
    guaranteeing('b', 2),
  );
  const policy = { reclaim: 'FairShare', afterSeconds: 0, minRunSeconds: 300 } as const;
  const { agents, pods, roles } = now.scene;
  const scene = {
    ...now.scene,
    agents: agents.map((agent) => ({ ...agent, labels: { name: agent.name } })),
    roles: new Map(roles).set(ROOT, { weight: 1, policy }),
    createdMs: new Map(
      pods.map(({ name, task }) => [name, task?.role === 'c' ? NOW_MS - 900_000 : NOW_MS]),
    ),
  };
  expect(
    dueByShares({ ...now, scene, entitled: entitlements(scene) }, scene.jobs.at(-1) as SharedJob)[0]
      ?.seconds,
  ).toBe(seconds + SLACK_SECONDS);
});
