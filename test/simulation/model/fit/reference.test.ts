import { expect, test } from '@jest/globals';
import { dueByRank } from '../../progress/due/judgeDue.ts';
import { judgeReasons } from '../../safety/reports/judgeReasons.ts';
import { faultsOfPod } from '../../safety/starts/placementLog.ts';
import type { Quota } from '../facts/quotaRules.ts';
import type { Agent, Cluster, Job, LivePod, PreemptionRecord } from '../observed/cluster.ts';
import { judgeAccumulation } from './accumulated.ts';
import { freeRoom, legalPreemption } from './reference.ts';

type Cause = NonNullable<NonNullable<Job['status']['pending']>['causes']>[number];

const agent = (name: string, more: Partial<Agent> = {}): Agent => ({
  name,
  labels: { host: name, zone: 'a' },
  allocatable: { cpus: 2 },
  isReady: true,
  isCordoned: false,
  taints: [],
  ...more,
});

const job = (name: string, more: Partial<Job> = {}): Job => ({
  name,
  role: 'eng/web',
  tier: 'preemptible',
  priority: 0,
  mayPreempt: true,
  instances: 1,
  labels: { app: name },
  amounts: { cpus: 2 },
  ports: [],
  tolerates: [],
  affinity: [],
  antiAffinity: [],
  maxPerValue: [],
  status: {},
  ...more,
});

const LOW = job('low');
const OPS = job('ops', { role: 'ops' });

const pod = (owner: Job, node: string, more: Partial<LivePod> = {}): LivePod => ({
  ...owner,
  name: `${owner.name}@${node}`,
  node,
  task: { job: owner.name, role: owner.role, tier: owner.tier },
  reserved: {},
  state: 'running',
  ...more,
});

const quota = (role: string, more: Partial<Quota>): Quota => ({
  role,
  guarantees: {},
  limits: {},
  tierLimits: {},
  ...more,
});

const SMALL = { amounts: { cpus: 1 } };
const FULL = [pod(LOW, 'n1'), pod(OPS, 'n2')];
const ENG_LIMIT = [quota('eng', { limits: { cpus: 2 } })];

interface Case {
  readonly name: string;
  /** Differences from two empty agents of 2 CPUs. */
  readonly cluster: Partial<Cluster>;
  /** Differences from a production job of 2 CPUs in `eng/web`. */
  readonly waiting?: Partial<Job>;
  readonly answer: string;
}

const CASES: readonly Case[] = [
  { name: 'finds free room', cluster: { pods: [pod(LOW, 'n1')] }, answer: 'n2' },
  { name: 'lets production preempt a lower tier', cluster: { pods: FULL }, answer: 'n1 low@n1' },
  {
    name: 'compares priorities within a role only',
    cluster: { pods: FULL },
    waiting: { tier: 'preemptible', priority: 5, role: 'ops' },
    answer: 'n2 ops@n2',
  },
  {
    name: 'takes another victim when a budget refuses',
    cluster: { pods: FULL, budgets: [{ name: 'apps/low', labels: { app: 'low' }, allowed: 0 }] },
    answer: 'n2 ops@n2',
  },
  {
    name: 'needs a budget that allows all victims together',
    cluster: {
      agents: [agent('n1')],
      pods: [pod(LOW, 'n1', SMALL), pod(LOW, 'n1', SMALL)],
      budgets: [{ name: 'apps/low', labels: { app: 'low' }, allowed: 1 }],
    },
    answer: 'none',
  },
  {
    name: 'takes victims on several agents when a limit is in the way',
    cluster: { pods: [pod(LOW, 'n1', SMALL), pod(LOW, 'n2', SMALL)], quotas: ENG_LIMIT },
    answer: 'n1 low@n1 low@n2',
  },
  {
    name: "does not charge a task again inside a parent's reservation",
    cluster: {
      pods: [pod(LOW, 'n2', { reserved: { cpus: 2 } })],
      pools: [{ node: 'n2', role: 'eng', amounts: { cpus: 2 } }],
      quotas: ENG_LIMIT,
    },
    answer: 'n2 low@n2',
  },
  {
    name: "keeps a task out of another role's reservation",
    cluster: { pools: [{ node: 'n1', role: 'ops', amounts: { cpus: 1 } }] },
    answer: 'n2',
  },
  {
    name: 'charges no quota for a lost task',
    cluster: {
      agents: [agent('n1', { isReady: false }), agent('n2')],
      pods: [pod(LOW, 'n1', { state: 'lost' })],
      quotas: ENG_LIMIT,
    },
    answer: 'n2',
  },
  {
    name: 'charges quota for a stuck Pod',
    cluster: { pods: [pod(LOW, 'n1', { state: 'stuck' })], quotas: ENG_LIMIT },
    answer: 'none',
  },
  {
    name: 'leaves the quota of a Pod without a node',
    cluster: { unplaced: [pod(LOW, '')], quotas: ENG_LIMIT },
    waiting: { tier: 'preemptible' },
    answer: 'none',
  },
  {
    name: 'gives the quota of a Pod without a node to a higher rank',
    cluster: { unplaced: [pod(LOW, '')], quotas: ENG_LIMIT },
    answer: 'n1',
  },
  {
    name: 'counts a Pod without a node only in the limits of its own role',
    cluster: { unplaced: [pod(OPS, '')], quotas: ENG_LIMIT },
    waiting: { tier: 'preemptible' },
    answer: 'n1',
  },
  {
    name: 'lets a Pod without a node use its own quota',
    cluster: { unplaced: [pod(job('urgent', { tier: 'production' }), '')], quotas: ENG_LIMIT },
    answer: 'n1',
  },
  {
    name: 'frees nothing by a victim within its guarantee',
    cluster: {
      agents: [agent('n2')],
      pods: [pod(OPS, 'n2')],
      quotas: [quota('ops', { guarantees: { cpus: 2 } })],
    },
    answer: 'none',
  },
  {
    name: 'keeps a guarantee on the untainted agents',
    cluster: {
      agents: [agent('n1'), agent('n2', { taints: ['gpu'] })],
      quotas: [quota('ops', { guarantees: { cpus: 1 } })],
    },
    waiting: { tolerates: ['gpu'] },
    answer: 'n2',
  },
  {
    name: 'takes a victim on another agent against anti-affinity in a zone',
    cluster: { agents: [agent('n1', { isCordoned: true }), agent('n2')], pods: [pod(LOW, 'n1')] },
    waiting: { antiAffinity: [{ topologyKey: 'zone', labels: { app: 'low' } }] },
    answer: 'n2 low@n1',
  },
  {
    name: 'does not stop the Pod that the affinity of the task requires',
    cluster: { pods: FULL },
    waiting: { affinity: [{ topologyKey: 'host', labels: { app: 'low' } }] },
    answer: 'none',
  },
];

test.each(CASES)('the reference $name', ({ cluster: differences, waiting, answer }) => {
  const urgent = job('urgent', { tier: 'production', ...waiting });
  const cluster: Cluster = {
    agents: [agent('n1'), agent('n2')],
    jobs: [LOW, OPS, urgent],
    pods: [],
    quotas: [],
    reservations: [],
    pools: [],
    budgets: [],
    ...differences,
  };
  const free = freeRoom(cluster, urgent);
  const witness = free
    ? { agent: free, victims: [] }
    : legalPreemption(cluster, urgent, () => false);
  const found = witness && [witness.agent, ...witness.victims].map(({ name }) => name).join(' ');
  expect(found ?? 'none').toBe(answer);
});

const accumulating = (node: string): Job['status'] => ({
  gathering: {
    phase: 'Gathering',
    places: [{ agent: node, instances: '0' }],
    resources: {},
    baseline: {},
    since: '',
    until: '',
  },
});
const BATCH = job('batch', { ...SMALL, isAdhoc: true });

/** `large` accumulates on n1, where 1 CPU is free and `batch` has the other. `ops` fills n2. */
const whileAccumulating = (waiting: Job, large: Partial<Job> = {}): Cluster => ({
  agents: [agent('n1'), agent('n2')],
  jobs: [
    BATCH,
    { ...OPS, tier: 'production' },
    job('large', { status: accumulating('n1'), ...large }),
    waiting,
  ],
  pods: [pod(BATCH, 'n1'), pod({ ...OPS, tier: 'production' }, 'n2')],
  quotas: [quota('db', { guarantees: { cpus: 1 } })].filter(({ role }) => role === waiting.role),
  reservations: [],
  pools: [],
  budgets: [],
});

test.each<[string, Partial<Job>, boolean]>([
  ['is kept from a job of the same rank', {}, false],
  ['is due to a job that outranks the gatherer', { priority: 1 }, true],
  ['is due to a service that ran before', { isEstablished: true }, true],
  ['is due to a job within its guarantee', { role: 'db' }, true],
])('gathered room %s', (_name, more, isDue) => {
  const findings = dueByRank(whileAccumulating(job('small', { ...SMALL, ...more })), () => false);
  expect(findings.map(({ kind }) => kind)).toEqual(isDue ? ['free room is not used'] : []);
});

test.each<[string | undefined, Partial<Job>]>([
  [undefined, {}],
  ['room is gathered for a job that does not wait', { instances: 0 }],
  ['room is gathered where it cannot become enough', { status: accumulating('n2') }],
  ['room is gathered where it cannot become enough', { amounts: { cpus: 3 } }],
])('the verdict on gathered room is: %s', (kind, large) => {
  expect(judgeAccumulation(whileAccumulating(LOW, large))[0]?.kind).toBe(kind);
});

test.each<[string, number, boolean]>([
  ['HeldForOtherJob', 1, true],
  ['HeldForOtherJob', 2, false],
  ['HeldForThisJob', 1, false],
])('the cause %s for a task of %d CPUs is %s', (cause, cpus, isTrue) => {
  const heldBack = [{ check: 'Insufficient:cpus', cause, agents: 1 }];
  const pending = {
    instances: 1,
    since: '',
    summary: '',
    causes: [{ code: 'NoNodeFits' }],
    heldBack,
  };
  const cluster = whileAccumulating(job('small', { amounts: { cpus }, status: { pending } }));
  const messages = judgeReasons(cluster).map(({ message }) => message);
  expect(messages.filter((message) => message.includes('small reports'))).toEqual(
    isTrue ? [] : [expect.stringContaining(`heldBack is false: ${cause} (it has 1 × Insufficient`)],
  );
});

/** `low` starts on n1. Role `ops` is guaranteed 2 CPUs, and `holder` has preempted on n2. */
test.each<[string, Partial<Job>, Partial<Agent>, string[]]>([
  ['meets the guarantee of its role', { role: 'ops' }, { taints: ['gpu'] }, []],
  ['is not free for the guarantee of another role', { role: 'db' }, {}, ['HeldForGuarantee:ops']],
])('the hold of a preemption %s', (_name, holder, second, faults) => {
  const preemptions = [{ phase: 'Held', agent: 'n2', instance: 0 } as PreemptionRecord];
  const cluster: Cluster = {
    agents: [agent('n1'), agent('n2', second)],
    jobs: [LOW, job('holder', { ...holder, status: { preemptions } })],
    pods: [pod(LOW, 'n1', { uid: 'new' })],
    quotas: [quota('ops', { guarantees: { cpus: 2 } })],
    reservations: [],
    pools: [],
    budgets: [],
  };
  expect(faultsOfPod(cluster, 'new')).toEqual(faults);
});

const BY_BUDGET = 'preemption is blocked by PodDisruptionBudget apps/low';
const BY_SHARE = 'preemption is blocked by a Pod that is within the fair share of role ops';
const CAUSES: Record<string, Cause> = {
  [BY_BUDGET]: { code: 'PreemptionBlocked', detail: 'DisruptionBudget' },
  [BY_SHARE]: { code: 'PreemptionBlocked', detail: 'EssentialPods' },
};
const NO_PREEMPTION = 'no preemption against Insufficient';

// `urgent` must evict `low` on n1, or the only Pod of the guest `ops` on n2.
// biome-ignore format: a table
test.each([
  { summary: BY_SHARE, budgetsFor: ['low'], isCovered: true, kinds: [] },
  { summary: BY_BUDGET, budgetsFor: ['low'], isCovered: true, kinds: [] },
  { summary: BY_BUDGET, budgetsFor: ['low'], isCovered: false, kinds: [NO_PREEMPTION] },
  { summary: 'no agent fits', budgetsFor: ['low'], isCovered: true, kinds: [NO_PREEMPTION] },
  { summary: BY_SHARE, budgetsFor: ['low', 'ops'], isCovered: true, kinds: ['the budget is not named'] },
])('"$summary" with budgets for $budgetsFor, covered $isCovered, gives $kinds', (row) => {
  const causes = [CAUSES[row.summary] ?? { code: 'NoNodeFits' }];
  const pending = { instances: 1, since: '', summary: row.summary, causes, heldBack: [] };
  const guest = { ...OPS, isGuest: true, isUnnamed: true, needed: 1 };
  const cluster: Cluster = {
    agents: [agent('n1'), agent('n2')],
    jobs: [LOW, guest, job('urgent', { tier: 'production', status: { pending } })],
    pods: FULL,
    quotas: [],
    reservations: [],
    pools: [],
    budgets: row.budgetsFor.map((app) => ({ name: `apps/${app}`, labels: { app }, allowed: 0 })),
  };
  const findings = [...dueByRank(cluster, () => row.isCovered), ...judgeReasons(cluster)];
  expect(findings.map(({ kind }) => kind)).toEqual(row.kinds);
});

test.each([true, false])(
  'a report of a pause is %s if that is what the attempts show',
  (isPaused) => {
    const pending = {
      instances: 1,
      since: '',
      summary: '',
      causes: [{ code: 'PreemptionPaused' }],
      heldBack: [],
    };
    const findings = judgeReasons(
      whileAccumulating(job('small', { isPaused, status: { pending } })),
    );
    expect(findings.some(({ kind }) => kind === '"preemption pauses" is false')).toBe(!isPaused);
  },
);

test.each<[Cause, string]>([
  [{ code: 'RoleLimit', role: 'eng' }, 'at its limit'],
  [{ code: 'TierLimit', role: 'eng' }, 'limits tier'],
  [{ code: 'LargerThanNodes' }, 'all of them even when empty'],
  [{ code: 'NodesTooSmall', count: 1 }, 'too small'],
  [{ code: 'WaitsForTurn' }, 'waiting for its turn'],
  [{ code: 'StoppingVictims' }, 'being stopped'],
  [{ code: 'NodesRefuse', detail: 'HeldForGuarantee:db' }, 'guaranteed to role'],
  [{ code: 'ReservingCapacity', nodes: ['n2'] }, 'room is being gathered'],
  [{ code: 'NoLowerRank' }, 'preemption would not help'],
  [{ code: 'RoleMayNotPreempt' }, 'other tasks might free capacity'],
])('the cause %j is false for a job that only lacks a preemption', (cause, claim) => {
  const pending = { instances: 1, since: '', summary: '', causes: [cause] };
  const urgent = job('urgent', { tier: 'production', status: { pending } });
  const cluster = { ...whileAccumulating(urgent), jobs: [LOW, OPS, urgent], pods: FULL };
  expect(judgeReasons(cluster).map(({ kind }) => kind)).toEqual([`"${claim}" is false`]);
});
