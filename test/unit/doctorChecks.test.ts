import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { CHECKS, decideReport } from '../../cli/src/doctor/decideReport.ts';
import { describeReport } from '../../cli/src/doctor/describeReport.ts';
import type { Facts } from '../../cli/src/doctor/facts.ts';
import { podFactOf } from '../../cli/src/doctor/podFact.ts';
import type { Grant } from '../../cli/src/doctor/rbac.ts';
import { contentsOf } from '../../cli/src/doctor/releaseContents.ts';
import type { WaitCause } from '../../common/model/causes/waitCause.ts';
import { BATCH_JOBS } from '../../common/schema/kubeKinds.ts';
import { largerThanAll, moreThanEverLent } from '../../operator/src/placement/tooLarge.ts';
import {
  grant,
  HEALTHY,
  NOW_MS,
  OPERATOR,
  part,
  pod,
  quota,
  role,
  SHOP,
  work,
} from '../support/doctorFacts.ts';
import { ownedPod } from '../support/ownedPod.ts';
import { anyCause, PROBLEM_CAUSES, pendingFor } from '../support/waits.ts';

const reportOn = (change: Partial<Facts>) =>
  decideReport({ facts: { ...HEALTHY, ...change }, unread: {} });
const health = (change: Partial<Facts['health']>) => ({ health: { ...HEALTHY.health, ...change } });
const granting = (...grants: readonly Grant[]) => ({ grants: [...HEALTHY.grants, ...grants] });
const lab = (metadata: object) => ({ namespaces: [SHOP, { name: 'lab', ...metadata }] });
const condition = (text: string, message = '') => {
  const [type = '', status = '', reason = ''] = text.split(' ');
  return [{ type, status, reason, message }];
};
const waiting = (minutes: number, cause = anyCause('no capacity')) => ({
  pending: { since: new Date(NOW_MS - minutes * 60_000).toISOString(), ...pendingFor(cause) },
});
const ABOVE_LENDING = moreThanEverLent([{ mostLentCpu: 2_000 }], { cpus: 3_000 });
const ABOVE_NODES = largerThanAll([{ mem: 2 ** 30 }], { mem: 2 ** 31 });
const BLOCKED_BY_ESSENTIAL: WaitCause = {
  code: 'PreemptionBlocked',
  blocker: {
    kind: 'EssentialPods',
    pod: 'db-0',
    namespace: 'lab',
    why: 'owns other Pods',
    remedy: 'labelNamespace',
  },
  rules: ['FairShare'],
};
const revocable = (cause: WaitCause | undefined) => ({
  work: [work({ ...waiting(1, cause), tier: 'revocable' })],
});
const agents = (reason: string) => ({
  agents: condition(`Ready False ${reason}`).map((ready) => ({ name: 'node-1', ready })),
});
const ANN = { kind: 'User', name: 'ann' };
const OLD_CRDS = { crds: [{ name: 'roles', isInstalled: true, lacks: ['spec.sharing'] }] };

const ago = (minutes: number) => new Date(NOW_MS - minutes * 60_000).toISOString();
/** Builds Pods of one owner from `STATE MINUTES [REVISION]`. */
const replicas = (
  states: readonly string[],
  { namespace = 'shop', restartPolicy = 'Always' } = {},
) => ({
  pods: states.flatMap((text, at) => {
    const [state, minutes, revision = 'old'] = text.split(' ');
    const labels = { app: 'web', 'pod-template-hash': revision };
    const shape = { namespace, labels, owner: `ReplicaSet/web-${revision}` };
    const { metadata, spec } = ownedPod(`web-${at}`, {
      ...shape,
      ...(state === 'waits' && { gates: [] }),
    });
    const since = ago(Number(minutes));
    const status = {
      conditions: [
        { type: 'Ready', status: state === 'ready' ? 'True' : 'False', lastTransitionTime: since },
      ],
      containerStatuses:
        state === 'crashes'
          ? [{ restartCount: 9, state: { waiting: { reason: 'CrashLoopBackOff' } } }]
          : [],
    };
    const object = {
      metadata: { ...metadata, creationTimestamp: state === 'waits' ? since : ago(90) },
      spec: { ...spec, restartPolicy },
      ...(state !== 'waits' && { status }),
    };
    return podFactOf(object as never, undefined) ?? [];
  }),
});
const budget = (disruptionsAllowed: number, app = 'web') => ({
  budgets: [
    {
      metadata: { namespace: 'shop', name: 'web' },
      spec: { selector: { matchLabels: { app } } },
      status: { disruptionsAllowed, currentHealthy: 1, desiredHealthy: 1 },
    },
  ],
});
const serviceJob = (more: object) => ({ work: [work({ kind: 'ServiceJob', ...more })] });
const heldUpdate = (minutes: number) => ({
  ...replicas(['ready 60']),
  ...serviceJob({
    updateStartedAt: ago(minutes),
    conditions: condition('Ready False UpdateHeld', 'no capacity'),
  }),
});

const KARPENTER = { autoscalers: { items: [{ name: 'Karpenter', sign: 'NodePool default' }] } };
const DEFAULT_PLACEHOLDERS = {
  ...KARPENTER,
  ...health({ selfChecks: { certificates: {}, hasManagedPlaceholders: true } }),
};
const FORBIDDEN = { what: 'nodes', reason: 'Forbidden', why: 'no', remedy: 'ask' } as const;
const empty = (minutes: number, refusal?: string, namespace = 'shop') => ({
  emptyOwners: [{ title: 'Deployment', namespace, sinceMs: NOW_MS - minutes * 60_000, refusal }],
});
function podIn(namespace: string, spec: object, labels = {}) {
  const object = ownedPod('a', { namespace, labels });
  const changed = { ...object, spec: { ...object.spec, restartPolicy: 'Never', ...spec } };
  return { pods: [podFactOf(changed as never, undefined) ?? []].flat() };
}

function chartPod(component: string, version: string, image: string, namespace: string) {
  const labels = { 'app.kubernetes.io/component': component, 'app.kubernetes.io/version': version };
  return podIn(namespace, { nodeName: 'node-1', containers: [{ name: 'a', image }] }, labels).pods;
}
const agentOf = (version: string, image: string, namespace = HEALTHY.release.namespace) => ({
  pods: [
    ...chartPod('operator', '1.0.0', 'mezzo:1', HEALTHY.release.namespace),
    ...chartPod('agent', version, image, namespace),
  ],
});

const REVOCABLE = { 'mezzo.dev/tier': 'revocable' };
const borrowerUsing = (mem: string) => ({
  pods: [pod({ borrower: 'withoutMemoryLimit' })],
  taskUse: [{ namespace: 'shop', name: 'web-1', allocated: { mem: '32Mi' }, used: { mem } }],
});
const SCALED = { cpuScalers: [{ name: 'web', title: 'Deployment shop/web' }] };

const MISTAKES: readonly (readonly [checks: string, change: Partial<Facts>])[] = [
  ['NotInstalled', { releases: [], leaders: [], parts: [], policies: [] }],
  ['NoLeader', { leaders: [] }],
  ['NoLeader StrandedPods', { leaders: [], pods: [pod({ isGated: true })] }],
  ['KueueSettingIgnored', { ignoredSettings: [{ title: 'Job shop/a', message: 'managed' }] }],
  ['SuspendedInQueue', { suspended: [{ ref: BATCH_JOBS, namespace: 'shop', name: 'a' }] }],
  [
    'OutsideQueues',
    {
      outsideQueues: [
        { namespace: 'shop', kind: 'Job', job: 'a', role: '*', tasks: 3, allocated: {} },
      ],
    },
  ],
  ['SecondRelease', { releases: [HEALTHY.release, { namespace: 'old', name: 'blue' }] }],
  ['CrdMissing', { crds: [{ name: 'roles', isInstalled: false, lacks: [] }] }],
  ['CrdOutdated', OLD_CRDS],
  ['VersionsDiffer', { ...OLD_CRDS, ...health({ version: '0.9.0' }) }],
  ['NodeAgentsDiffer', agentOf('0.9.0', 'mezzo:1')],
  ['NodeAgentsDiffer', agentOf('1.0.0', 'mezzo:2')],
  ['PartNotReady', { parts: [part('operator', { wanted: 2 })] }],
  ['PartNotReady', { parts: [part('operator', { existing: 2 })] }],
  ['GateMissing', { gates: [{ name: 'blue-gate', isComplete: false }] }],
  ['GateFails', health({ selfChecks: { gate: 'failed', certificates: {} } })],
  ['GateUntested', health({ selfChecks: { gate: 'inconclusive', certificates: {} } })],
  ['CertificateExpired', { gates: [{ name: 'blue-gate', isComplete: true, expiresMs: NOW_MS }] }],
  ['CertificateExpires', health({ selfChecks: { certificates: { api: NOW_MS + 1 } } })],
  ['BorrowerAboveMemory', borrowerUsing('300Mi')],
  ['BorrowerScalesOnUtilization', { ...SCALED, pods: [pod({ borrower: 'ordinary' })] }],
  ['LimitRangeRefusesBorrowers', { refusedBorrowers: [{ title: 'Job shop/a', message: '' }] }],
  ['RevocableButNotBorrowing', podIn('shop', {}, REVOCABLE)],
  ['SettingIgnored', podIn('shop', {}, { 'mezzo.dev/tier': 'prod' })],
  ['NodeAgentSilent', agents('UsageNotReported')],
  ['ActuatorFails', agents('NoActuator')],
  ['LendingFails', agents('NoPodCgroups')],
  ['LendingFails', agents('ClockAhead')],
  ['NodeRejectsPods', agents('DevicesPaused')],
  ['JournalBehind', health({ journalBehindSeconds: 301 })],
  ['JournalLostEntries', health({ journalLostSecondsAgo: 5 })],
  ['WatchStale', health({ watches: { pods: 421 } })],
  ['UnreadableObjects', health({ unreadable: { Role: 1 } })],
  ['EvictableDatabase', { pods: [pod({ stateSign: 'runs redis' })] }],
  ['UnknownRole', lab({ annotations: { 'mezzo.dev/role': 'shpo' } })],
  ['UnknownRole', lab({ labels: { 'mezzo.dev/role': 'shop' } })],
  ['MisspeltSetting', lab({ labels: { 'mezzo.io/admit': 'true' } })],
  ['MisspeltSetting', lab({ labels: { 'mezzo.dev/admit': 'yes' } })],
  ['MisspeltSetting', lab({ annotations: { 'mezzo.dev/protect-stateful': 'true' } })],
  ['MisspeltSetting', lab({ annotations: { 'mezzo.dev/roles': 'shop' } })],
  ['MisspeltSetting', lab({ labels: { 'mezzo.dev/tier': 'production' } })],
  ['MisspeltSetting', lab({ annotations: { 'mezzo.dev/tier': 'preemptable' } })],
  ['MisspeltSetting', lab({ labels: { 'mezzo.dev/tiers': 'preemptible' } })],
  ['EssentialPodsKeepRoom', { pods: [], work: [work(waiting(30, BLOCKED_BY_ESSENTIAL))] }],
  ['OutOfReach', { work: [work({ kind: 'ServiceJob', namespace: 'other' })] }],
  ['NamespaceWithoutRole', { pods: [pod({ namespace: 'default' })] }],
  ['UnknownNamespace', { roles: [role({ namespaces: ['shop', 'shpo'] })] }],
  ['NotInEffect', { roles: [role({}, condition('Ready False Duplicate'))] }],
  [
    'GuaranteeTooLarge',
    { quotas: [quota({}, condition('OverCommitted True', 'guarantees add up'))] },
  ],
  ['GuaranteeOccupied', { quotas: [quota({}, condition('GuaranteeOccupied True ReclaimOff'))] }],
  ['AboveLimit', { quotas: [quota({}, condition('OverCommitted True', 'above the limit'))] }],
  ['UnlimitedProduction', { roles: [role({}, condition('UnlimitedProduction True'))] }],
  [
    'WorkRefused',
    {
      pods: [],
      work: [work({ ...waiting(60), conditions: condition('Ready False RoleNotFound') })],
    },
  ],
  ['ReclaimOff', { work: [work(waiting(1, PROBLEM_CAUSES.ReclaimOff))] }],
  ['NeverFits', revocable(ABOVE_LENDING)],
  ['NeverFits', revocable(ABOVE_NODES)],
  ['NeverFits', revocable(moreThanEverLent([{ mostLentCpu: 0 }], { cpus: 1 }))],
  ['NeverFits', { work: [work({ ...waiting(30, PROBLEM_CAUSES.NeverFits), tier: 'production' })] }],
  [
    'PoolWouldHelp',
    { work: [work({ ...waiting(30, PROBLEM_CAUSES.PoolWouldHelp), tier: 'production' })] },
  ],
  ['PoolWithoutNodes', { quotas: [quota({}, condition('Ready False PoolNotFound'))] }],
  ['PoolWithoutNodes', { quotas: [quota({}, condition('Ready True PoolEmpty'))] }],
  [
    'PoolWithoutNodes',
    { pools: [{ ...quota({}, condition('Ready True NoNodesYet')), spec: {} } as never] },
  ],
  ['PoolWithoutNodes', { work: [work(waiting(1, PROBLEM_CAUSES.PoolWithoutNodes))] }],
  [
    'QuotaWithoutNode',
    {
      pods: [pod({ node: undefined, isUnplaced: true })],
      work: [
        work(waiting(5)),
        work({
          title: 'Job shop/small',
          ...waiting(1, {
            code: 'HeldForOthers',
            role: 'shop',
            resource: 'cpus',
            held: 3000,
            largestHolder: undefined,
          }),
        }),
      ],
    },
  ],
  ['WorkStarves', { pods: [pod({ node: undefined })], work: [work(waiting(30))] }],
  ['WorkStarves', { work: [work({ ...waiting(30), tier: 'production' })] }],
  ['ServiceDown', replicas(['waits 2'])],
  [
    'ServiceDown',
    {
      ...replicas(['waits 0']),
      work: [work({ pending: { ...waiting(0).pending, heldBack: [] } })],
    },
  ],
  ['ServiceDown', replicas(['starts 10', 'waits 10 new'])],
  ['ServiceDown', { pods: [], ...serviceJob(waiting(30)) }],
  ['RolloutStuck', replicas(['ready 60', 'starts 10 new'])],
  ['RolloutStuck', replicas(['ready 60', 'ready 1', 'waits 5 new'])],
  ['RolloutStuck', heldUpdate(2)],
  ['BudgetSpent', { ...replicas(['ready 60', 'waits 2']), ...budget(0) }],
  ['TaskSizeUnset', { work: [work({ conditions: condition('DemandKnown False TaskSizeUnset') })] }],
  ['UnusedRole', { roles: [role(), role({ path: 'old', namespaces: ['home'] })] }],
  ['NoScaleUp', KARPENTER],
  ['NoScaleUp', { ...DEFAULT_PLACEHOLDERS, ...serviceJob({}) }],
  ['NotAdmitted', { ...KARPENTER, namespaces: [{ name: 'shop' }] }],
  ['AutoscalerUnknown', { autoscalers: { items: [], unread: FORBIDDEN } }],
  ['OtherScheduler', podIn('shop', { schedulerName: 'hub-user-scheduler' })],
  ['DeletedWhileGated', { abandoned: [{ namespace: 'shop', name: 'step' }] }],
  ['ServiceWithoutPods', empty(2)],
  ['ServiceWithoutPods', empty(0, 'exceeded quota')],
  ['DefaultRoleClosed', serviceJob({ allowedTasks: 2 })],
  [
    'RoleClosed OpenRole',
    {
      roles: [role(), role({ path: 'misc', namespaces: undefined })],
      work: [work({ kind: 'AdhocJob', roles: ['misc'] })],
    },
  ],
  ['PolicyMissing', { policies: HEALTHY.policies.slice(1) }],
  ['PoliciesLapsed', { grants: HEALTHY.grants.slice(1) }],
  [
    'OperatorNamespaceWritable',
    granting(grant({ kind: 'Group', name: 'system:authenticated' }, '* deployments apps')),
  ],
  ['NamespacesWritable', granting(grant({ ...OPERATOR, namespace: 'shop' }, '* * *', 'shop'))],
  [
    'NoTls',
    { parts: [part('operator', { ports: ['http'] })], work: [work({ kind: 'Framework' })] },
  ],
  ['AllNamespaces', granting(grant(OPERATOR, 'create pods'))],
  ['NotAdmitted', { namespaces: [{ name: 'shop' }] }],
  ['GateFailsOpen', { parts: [part('watchdog')] }],
  [
    'StageNamespaces',
    granting(grant(OPERATOR, 'create namespaces'), grant(ANN, 'create stages mezzo.dev')),
  ],
  ['OpenRole', { roles: [role({ namespaces: undefined })], pods: [], work: [work()] }],
  ['ProductionUnbounded', { roles: [role({ tiers: ['preemptible'] })] }],
];

test.each(MISTAKES)('finds only %s (row %#)', (checks, change) => {
  expect(
    reportOn(change)
      .findings.map(({ check }) => check)
      .join(' '),
  ).toBe(checks);
});

test('every check has a row above, and SECURITY.md names each check of security', () => {
  const names = Object.values(CHECKS)
    .flat()
    .map(({ name }) => name);
  expect(new Set(MISTAKES.flatMap(([checks]) => checks.split(' ')))).toEqual(new Set(names));
  const page = readFileSync('SECURITY.md', 'utf8');
  expect(CHECKS.Security.filter(({ name }) => !page.includes(`\`${name}\``))).toEqual([]);
});

test.each<[string, Partial<Facts>]>([
  ['a cluster without node agents and journal', {}],
  ['an operator outside the cluster', { parts: [], ...granting(grant(OPERATOR, 'create pods')) }],
  ['a service that has just been created', replicas(['waits 1'])],
  ['a service that is starting', replicas(['starts 9', 'waits 60'])],
  ['a ServiceJob that has just been created', serviceJob(waiting(1))],
  ['a ServiceJob that is scaled to 0', serviceJob({})],
  ['a revocable service', serviceJob({ ...waiting(9), tier: 'revocable' })],
  [
    'revocable work that waits for idle CPU',
    revocable({
      code: 'NodesRefuse',
      count: 2,
      veto: { code: 'InsufficientRevocable', detail: 'cpus' },
    }),
  ],
  ['work for which an autoscaler may add a larger node', { work: [work(waiting(1, ABOVE_NODES))] }],
  ['a service outside Mezzo', replicas(['waits 9'], { namespace: 'other' })],
  ['a batch Pod that waits', replicas(['waits 9'], { restartPolicy: 'Never' })],
  ['surplus replicas', { ...replicas(['ready 60', 'waits 9']), ...budget(1) }],
  ['a budget of other Pods', { ...replicas(['ready 60', 'waits 9']), ...budget(0, 'db') }],
  ['a budget that is meant to allow nothing', { ...replicas(['ready 60']), ...budget(0) }],
  ['a budget during a drain', { ...replicas(['ready 60', 'starts 1']), ...budget(0) }],
  ['a rollout that advances', replicas(['ready 60', 'ready 1 new', 'waits 9 new'])],
  ['an update that has just begun', heldUpdate(1)],
  [
    'a namespace that names its tier',
    lab({ labels: { 'mezzo.dev/tier': 'preemptible', 'mezzo.dev/stage': 'a' } }),
  ],
  [
    'an autoscaler with placeholders',
    { ...KARPENTER, ...health({ selfChecks: { certificates: {}, hasPlaceholders: true } }) },
  ],
  ['an autoscaler with the default placeholders', DEFAULT_PLACEHOLDERS],
  ["a node agent of the operator's version", agentOf('1.0.0', 'mezzo:1')],
  ['the node of another program', agentOf('0.9.0', 'other:1', 'shop')],
  ['another scheduler outside Mezzo', podIn('other', { schedulerName: 'volcano' })],
  ['a new Deployment without Pods', empty(1)],
  ['a Deployment without Pods outside Mezzo', empty(9, 'exceeded quota', 'other')],
  ['a Pod that names its own role', podIn('default', {}, { 'mezzo.dev/role': 'shop' })],
  ['a Pod without a role that does not run', podIn('default', { nodeName: '' })],
  ['a quiet watch', health({ watches: { nodes: 150 } })],
  ['a node that is down', agents('NodeNotReady')],
  ['a node agent that has just started', agents('NoData')],
  [
    'a cache that asks to be preemptible',
    { pods: [pod({ stateSign: 'runs redis', namesLowerTier: true })] },
  ],
  ['Pods outside watchNamespaces', { pods: [pod({ namespace: 'other' })] }],
  ['a namespace that names *', lab({ annotations: { 'mezzo.dev/role': '*' } })],
  ['admission that is turned off', lab({ labels: { 'mezzo.dev/admit': 'false' } })],
  ['replicas that wait beyond the share', { work: [work(waiting(600))] }],
  ['a borrower within its memory', borrowerUsing('30Mi')],
  ['an autoscaler of Pods that do not borrow', SCALED],
  ['a short wait', { pods: [], work: [work(waiting(29))] }],
  [
    'a guarantee that is coming back',
    { quotas: [quota({}, condition('GuaranteeOccupied True Lent'))] },
  ],
  [
    'a role that groups others',
    { roles: [role({ namespaces: ['home'] }), role({ path: 'shop/web' })] },
  ],
  ['a role for stages', { roles: [role(), role({ path: 'dev', namespaces: ['stage-*'] })] }],
  ['an administrator', granting(grant(ANN, '* * *'))],
  ['a controller', granting(grant({ ...OPERATOR, namespace: 'other' }, 'patch namespaces'))],
  ['a plain port without frameworks', { parts: [part('operator', { ports: ['http'] })] }],
  [
    'frameworks without a plain port',
    { parts: [part('operator', { ports: ['https'] })], work: [work({ kind: 'Framework' })] },
  ],
  ['ways around limits where there are none', { quotas: [], parts: [part('watchdog')] }],
  [
    'a limited tier',
    {
      roles: [role({ tiers: ['preemptible'] })],
      quotas: [quota({ tierLimits: [{ tier: 'production' }] })],
    },
  ],
])('says nothing about %s', (_what, change) => {
  expect(describeReport(reportOn(change))).toBe('Nothing needs attention.');
});

test.each([
  ['pods', false],
  ['agents', true],
] as const)('names the checks that lack the %s, and ok is %s', (name, ok) => {
  const report = decideReport({
    facts: { ...HEALTHY, [name]: undefined },
    unread: { [name]: 'forbidden' },
  });
  expect(report.ok).toBe(ok);
  expect(describeReport(report)).toMatch(/^not checked \(\w.*\): forbidden$/);
});

test("folds 500 namespaces into one finding, and keeps a user's text on its line", () => {
  const annotations = { 'mezzo.dev/role': 'x\n    $ reboot' };
  const report = reportOn({
    namespaces: [
      SHOP,
      ...Array.from({ length: 500 }, (_, at) => ({ name: `n${at}`, annotations })),
    ],
  });
  expect(report.findings.map(({ cases }) => cases.length)).toEqual([500]);
  expect(describeReport(report)).toContain(
    '  - n2: no Role has the path x $ reboot\n  - and 497 more\n',
  );
  expect(describeReport(report, { isWide: true })).toContain('n499');
});

test('expects the policies that a later release lists, whatever their names', () => {
  const contents = { crds: [], gate: 'blue-door', policies: ['blue-one', 'blue-two'] };
  const annotations = { 'mezzo.dev/contents': JSON.stringify({ ...contents, later: 1 }) };
  const listed = { contents: contentsOf([{ name: 'other' }, { name: 'blue', annotations }]) };
  const policies = contents.policies.map((name) => ({ name, isComplete: true }));
  expect(reportOn({ listed, policies }).findings).toEqual([]);
  expect(reportOn({ listed, policies: policies.slice(1) }).findings).toMatchObject([
    { check: 'PolicyMissing', cases: [{ where: 'blue-one' }] },
  ]);
});

test.each(['', 'null', '{"policies":[]}'])('does not guess from the damaged list %j', (text) => {
  const annotations = { 'mezzo.dev/contents': text };
  expect(() => contentsOf([{ name: 'blue', annotations }])).toThrow('of blue is damaged');
});

test('says how to bring back an operator that is scaled to 0', () => {
  const report = reportOn({ parts: [part('operator', { wanted: 0, ready: 0 })] });
  expect(describeReport(report)).toContain(
    '$ kubectl scale -n home deployment/operator --replicas=1',
  );
});

test('names revocable work that no node may lend enough, with the cause and the remedy', () => {
  expect(describeReport(reportOn(revocable(ABOVE_LENDING)))).toMatch(
    /shop\/web: no node may offer 3 cpus even when idle.*the most is 2; ask for\s+less, raise /s,
  );
});

test('asks for no role in a namespace that the plan leaves out as an add-on', () => {
  const { findings } = reportOn({
    namespaces: [SHOP, { name: 'monitoring' }],
    pods: [pod({ namespace: 'monitoring' })],
    ...granting(grant(OPERATOR, 'create pods', 'monitoring')),
  });
  expect(findings).toEqual([]);
});

test.each([
  [['ready 60', 'waits 3 new'], /RolloutStuck.*shop\/web: role shop is at its limit.*raise the/s],
  [['crashes 1'], /ServiceDown.*shop\/web: Pod web-0 is not ready: CrashLoopBackOff/s],
])('names the cause for the Pods %j', (states, text) => {
  const sets = [work(waiting(3, anyCause('role shop is at its limit')))];
  expect(describeReport(reportOn({ ...replicas(states), work: sets }))).toMatch(text);
});

test('does not say that Pods stay gated in a namespace that keeps its deleted Role', () => {
  const kept = HEALTHY.quotas.map((each) => ({ ...each, status: { roles: [{ path: 'lab' }] } }));
  const named = lab({ annotations: { 'mezzo.dev/role': 'lab' } });
  expect(describeReport(reportOn(named))).toContain('UnknownRole');
  expect(describeReport(reportOn({ ...named, quotas: kept }))).not.toContain('UnknownRole');
});
