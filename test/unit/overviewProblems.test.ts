import { expect, test } from '@jest/globals';
import { CHECKS, decideReport } from '../../cli/src/doctor/decideReport.ts';
import type { Facts } from '../../cli/src/doctor/facts.ts';
import type { WaitCause } from '../../common/model/causes/waitCause.ts';
import { ORDINARY_REASONS } from '../../common/model/problems/ordinaryReasons.ts';
import { problemsIn } from '../../common/model/problems/problemOf.ts';
import { PROBLEM_RULES } from '../../common/model/problems/problemTable.ts';
import type { FeedRows } from '../../common/schema/http/feed.ts';
import { NAMESPACES } from '../../common/schema/kubeKinds.ts';
import { POD_SETS, ROLES } from '../../common/schema/mezzoKinds.ts';
import { decideHealthProblems } from '../../console/server/overview/decideHealthProblems.ts';
import { decideProblems, type ProblemFacts } from '../../console/server/overview/decideProblems.ts';
import { jobReason, jobShown } from '../../console/words/states.ts';
import { adhocJobRow, serviceJobRow } from '../../operator/src/views/feed/decideRows.ts';
import { gatherOwnerRow } from '../../operator/src/views/feed/gatherOwnerRow.ts';
import { OTHER_CODES } from '../../tools/generate/reasons/otherCodes.ts';
import { REASON_SECTIONS } from '../../tools/generate/reasons/reasonsPage.ts';
import { HEALTHY, NOW_MS, quota, role, work } from '../support/doctorFacts.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { OperatorWorld } from '../support/operatorWorld.ts';
import { namespaceIn, ownedPod } from '../support/ownedPod.ts';
import { anyCause, PROBLEM_CAUSES, pendingFor } from '../support/waits.ts';

// What `mezzo job why` or `mezzo doctor` calls a problem is one on the console's overview too.

const SUMS = { tasks: 0, allocated: {}, revocable: {}, offered: {} };
const ago = (minutes: number) => new Date(NOW_MS - minutes * 60_000).toISOString();

function conditions(text: string, message = 'why') {
  const [type = '', status = '', reason = ''] = text.split(' ');
  return [{ type, status, reason, message }];
}

const overview = (facts: Partial<ProblemFacts>): readonly string[] =>
  decideProblems({
    state: { operator: 'live', since: 0 },
    jobs: [],
    roles: [],
    agents: [],
    frameworks: [],
    objects: [],
    nowMs: NOW_MS,
    ...facts,
  }).map(({ title }) => title);

const jobOf = (status: object, metadata = {}) =>
  ({
    metadata: { namespace: 'shop', name: 'web', ...metadata },
    spec: { role: 'shop' },
    status,
  }) as never;
const service = (status: object) => serviceJobRow(jobOf(status), SUMS);
const batch = (status: object, metadata = {}) => adhocJobRow(jobOf(status, metadata), SUMS);

/** The sections of the reference that have no reason of a condition. */
const EVENT_SECTIONS = [
  'Tasks',
  'Events of jobs',
  'Getting and losing capacity',
  ...OTHER_CODES.map(({ title }) => title),
];
/** The reasons in other sections that only events have. */
const EVENT_REASONS = [
  'AgentDraining',
  'OffersHoarded',
  'RequestIgnored',
  'TaskRefused',
  'SettingIgnored',
  'NotBound',
  'ReleasedWithoutNode',
  'RoomLost',
  'KubeSchedulerPreempted',
  'DeletedWhileGated',
  'GateRemoved',
  'OverLimit',
  'Replaced',
  'RolloutBlocked',
  'GangSizeUnclear',
  'OwnerUnreadable',
  'GangHoldExpired',
  'DeadlineExtended',
  'JobDeadline',
  'RunLimitIgnored',
  'PodSetRefused',
];

test('every reason of a condition is in PROBLEMS or in ORDINARY_REASONS, and not in both', () => {
  const problems = new Set<string>(PROBLEM_RULES.flatMap(([, { reasons }]) => reasons));
  const ordinary = new Set<string>([...Object.values(ORDINARY_REASONS).flat(), ...EVENT_REASONS]);
  const all = REASON_SECTIONS.filter(({ title }) => !EVENT_SECTIONS.includes(title)).flatMap(
    ({ reasons }) => Object.keys(reasons),
  );
  expect(all.filter((reason) => problems.has(reason) === ordinary.has(reason))).toEqual([]);
});

/** One state of a cluster, as doctor reads it and as the overview gets it. */
type Scene = readonly [doctor: Partial<Facts>, overview: readonly string[]];

function ofAgent(text: string): Scene {
  const problems = problemsIn('Agent', conditions(text));
  return [
    { agents: conditions(text).map((ready) => ({ name: 'n1', ready })) },
    overview({ agents: [{ ...SUMS, agent: 'n1', capacity: {}, lent: {}, problems }] }),
  ];
}

function ofObject(kind: 'Role' | 'Quota', text: string, message?: string): Scene {
  const own = conditions(text, message);
  const link = { text: 'Role', path: 'roles/shop' };
  const objects = problemsIn(kind, own).map((problem) => ({ ...problem, about: 'shop', link }));
  const row = {
    ...SUMS,
    role: 'shop',
    weight: 1,
    guaranteed: {},
    limit: {},
    reserved: {},
    consumed: {},
    bounds: {},
  };
  return [
    kind === 'Role' ? { roles: [role({}, own)] } : { quotas: [quota({}, own)] },
    overview({ objects, roles: [{ ...row, overCommitted: message }] }),
  ];
}

function ofJob(kind: 'ServiceJob' | 'AdhocJob', status: object, more: object = {}): Scene {
  const row = kind === 'ServiceJob' ? service(status) : batch(status);
  return [{ work: [work({ kind, ...status, ...more })] }, overview({ jobs: [row] })];
}

const NO_CAPACITY = anyCause('no capacity');
const waits = (causes: readonly WaitCause[], minutes = 1) => ({
  counts: { pending: 1 },
  pending: { since: ago(minutes), ...pendingFor(...causes), heldBack: [] },
});

function ofHealth(change: Partial<Facts['health']>): Scene {
  const health = { ...HEALTHY.health, ...change };
  const problems = decideHealthProblems(health, NOW_MS);
  return [{ health }, problems.map(({ title }) => title)];
}

const certificate = (endMs: number) => ofHealth({ selfChecks: { certificates: { api: endMs } } });

/** The checks that the overview makes too, with its title for each. */
const SHARED: { readonly [check: string]: readonly [title: string, scene: Scene] } = {
  GateFails: ['Gate fails', ofHealth({ selfChecks: { gate: 'failed', certificates: {} } })],
  CertificateExpired: ['Certificate expired', certificate(NOW_MS - 1)],
  CertificateExpires: ['Certificate expires', certificate(NOW_MS + 86_400_000)],
  JournalBehind: ['Journal is not written', ofHealth({ journalBehindSeconds: 400 })],
  JournalLostEntries: ['Journal lost entries', ofHealth({ journalLostSecondsAgo: 5 })],
  WatchStale: ['Operator has old data', ofHealth({ watches: { Pod: 4_000 } })],
  UnreadableObjects: ['Unreadable objects', ofHealth({ unreadable: { Role: 1 } })],
  NodeAgentSilent: ['Usage not reported', ofAgent('Ready False NodeAgentSilent')],
  ActuatorFails: ['Actuator fails', ofAgent('Lending False NoActuator')],
  LendingFails: ['Oversubscription fails', ofAgent('Lending False NoPodCgroups')],
  NodeRejectsPods: ['Node rejects Pods', ofAgent('DevicesReady False DevicesPaused')],
  NotInEffect: ['Not in effect', ofObject('Quota', 'Ready False GuaranteeAboveLimit')],
  GuaranteeTooLarge: [
    'Quota over-committed',
    ofObject('Quota', 'OverCommitted True AboveBounds', 'guarantees'),
  ],
  AboveLimit: [
    'Quota over-committed',
    ofObject('Quota', 'OverCommitted True AboveBounds', 'limit'),
  ],
  GuaranteeOccupied: [
    'Guarantee occupied',
    ofObject('Quota', 'GuaranteeOccupied True HeldByProduction'),
  ],
  UnlimitedProduction: [
    'Production above share',
    ofObject('Role', 'UnlimitedProduction True AboveWeightedShare'),
  ],
  PoolWithoutNodes: ['Pool lacks nodes', ofObject('Quota', 'Ready True PoolEmpty')],
  WorkRefused: [
    'Refused',
    ofJob('AdhocJob', { conditions: conditions('Succeeded Unknown RoleNotFound') }),
  ],
  ReclaimOff: ['Waits', ofJob('AdhocJob', waits([PROBLEM_CAUSES.ReclaimOff]))],
  EssentialPodsKeepRoom: [
    'Waits',
    ofJob('AdhocJob', waits([PROBLEM_CAUSES.EssentialPodsKeepRoom])),
  ],
  NeverFits: ['Waits', ofJob('AdhocJob', waits([PROBLEM_CAUSES.NeverFits]), { tier: 'revocable' })],
  PoolWouldHelp: ['Waits', ofJob('AdhocJob', waits([NO_CAPACITY, PROBLEM_CAUSES.PoolWouldHelp]))],
  WorkStarves: ['Waits', ofJob('AdhocJob', waits([NO_CAPACITY], 31), { tier: 'production' })],
  ServiceDown: ['Waits', ofJob('ServiceJob', waits([NO_CAPACITY]))],
  RolloutStuck: [
    'Rollout stuck',
    [
      // A stuck rollout has a ready Pod, which `doctorChecks.test.ts` builds.
      {},
      overview({
        jobs: [
          service({
            conditions: conditions('Ready False UpdateHeld'),
            update: { startedAt: ago(3) },
          }),
        ],
      }),
    ],
  ],
  NoLeader: ['Operator silent', [{}, overview({ state: { operator: 'away', since: 0 } })]],
};

/**
 * The checks that need objects which the console does not read, by the words with which the overview
 * refers to `mezzo doctor`. A heading of `CHECKS` stands for all its checks.
 */
const DOCTOR_ONLY = {
  installation: [
    'NotInstalled',
    'StrandedPods',
    'SecondRelease',
    'CrdMissing',
    'CrdOutdated',
    'VersionsDiffer',
    'NodeAgentsDiffer',
    'PartNotReady',
    'GateMissing',
    'GateUntested',
  ],
  security: ['Security'],
  namespaces: ['Namespaces', 'Changes since 0.6.0'],
  'the use of roles': ['UnusedRole', 'QuotaWithoutNode', 'TaskSizeUnset'],
  'revocable Pods': [
    'BorrowerAboveMemory',
    'BorrowerScalesOnUtilization',
    'LimitRangeRefusesBorrowers',
    'RevocableButNotBorrowing',
  ],
  'the objects of other programs': [
    'ServiceWithoutPods',
    'BudgetSpent',
    'Autoscalers, schedulers and other controllers',
    "Kueue's queues",
  ],
};

test('every check of doctor is made by the overview, or is one that it refers to doctor', () => {
  const known = new Set([...Object.keys(SHARED), ...Object.values(DOCTOR_ONLY).flat()]);
  const names = Object.entries(CHECKS).flatMap(([heading, checks]) =>
    known.has(heading) ? heading : checks.map(({ name }) => name),
  );
  expect(new Set(names)).toEqual(known);
});

test.each(Object.entries(SHARED))('the overview reports %s', (_check, [title, [, shown]]) => {
  expect(shown).toEqual([title]);
});

test.each(Object.entries(SHARED).filter(([, [, [facts]]]) => Object.keys(facts).length > 0))(
  'doctor reports %s for the same state',
  (check, [, [facts]]) => {
    const { findings } = decideReport({ facts: { ...HEALTHY, ...facts }, unread: {} });
    expect(findings.map((finding) => finding.check)).toContain(check);
  },
);

const ended = (reason: string) => ({
  result: 'Failed',
  conditions: conditions(`Succeeded False ${reason}`),
});
const RUN = { ownerReferences: [{ kind: 'CronJob', name: 'report' }] };

test.each<[string, FeedRows['jobs'], readonly string[]]>([
  ['a failed batch job', batch(ended('InstancesFailed')), ['Failed']],
  [
    'its skipped dependent',
    batch({ ...ended('Skipped'), after: { state: 'Skipped' } }),
    ['Skipped'],
  ],
  ['a job that its user has stopped', batch(ended('Stopped')), []],
  ['a failed run, for which its CronJob stands', batch(ended('InstancesFailed'), RUN), []],
  [
    'a missing image',
    batch({ conditions: conditions('Succeeded Unknown ErrImagePull') }),
    ['Tasks failing'],
  ],
  [
    'a failing process',
    service({ conditions: conditions('ProcessesWorking False ProcessFailing') }),
    ['Process failing'],
  ],
  ['a warning', service({ conditions: conditions('ConfigFollowed False Forbidden') }), ['Warning']],
  ['a healthy update', service({ conditions: conditions('Ready False Updating') }), []],
  [
    'an update that has just begun to wait',
    service({ conditions: conditions('Ready False UpdateHeld'), update: { startedAt: ago(1) } }),
    [],
  ],
  ['a batch job that has waited for a minute', batch(waits([NO_CAPACITY])), []],
])('the overview for %s', (_name, row, titles) => {
  expect(overview({ jobs: [row] })).toEqual(titles);
});

test('Pods with a missing image are a problem, and a gang says when it is evicted', () => {
  const all = new OperatorWorld(new FakeClock());
  all.make(ROLES, 'web', { path: 'web' });
  all.api.create(NAMESPACES, namespaceIn('web'));
  const waiting = { reason: 'ImagePullBackOff', message: 'no such image' };
  const status = { phase: 'Pending', containerStatuses: [{ name: 'app', state: { waiting } }] };
  all.pod({ ...ownedPod('train-a', { owner: 'Job/train' }), status } as never);
  const shown = () => {
    const row = { ...SUMS, ...gatherOwnerRow(all.world, 'Job/apps/train') } as FeedRows['jobs'];
    return [overview({ jobs: [row] }), jobShown(row).label, jobReason(row)];
  };
  expect(shown()).toEqual([
    ['Tasks failing'],
    'Tasks failing',
    'Pod train-a on node-1 is not ready: no such image',
  ]);
  const name = all.world.pods.list()[0]?.guest?.set ?? '';
  const message = 'the gang is evicted unless it runs by noon';
  all.make(POD_SETS, name, {
    owner: { apiVersion: 'batch/v1', kind: 'Job', name: 'train' },
    role: 'web',
    tier: 'preemptible',
    priority: 0,
  });
  const stored = conditions('Ready False GangIncomplete', message).map((each) => ({
    ...each,
    lastTransitionTime: ago(1),
  }));
  all.api.patch(
    POD_SETS,
    { namespace: 'apps', name },
    'merge',
    { status: { conditions: stored } },
    { subresource: 'status' },
  );
  expect(shown()).toEqual([['Gang stuck'], 'Gang stuck', message]);
});
