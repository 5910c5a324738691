import { describe, expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  API_VERSION,
  type QuotaObject,
  type RoleObject,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { tenancyOf } from '../../../../common/schema/roleAccess.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { ended, OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { wordsOf } from '../../../../test/support/waits.ts';
import type { AgentReservation } from '../../allocator/types.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import { decideJobFault } from '../../workloads/decideJobFault.ts';
import { type GatherOptions, gatherJob } from './gatherJob.ts';
import { groupOf } from './groupOf.ts';
import { templateHashOf } from './revision.ts';

type JobSpec = ServiceJobObject['spec'];

const job = (spec: Partial<JobSpec> = {}, namespace = 'apps'): ServiceJobObject => ({
  apiVersion: API_VERSION,
  kind: 'ServiceJob',
  metadata: { name: 'shop', namespace, uid: 'uid-shop' },
  spec: {
    role: 'eng/web',
    template: { image: 'app:1', resources: { cpus: '500m', mem: '1Gi' } },
    ...spec,
  },
});

const podJob = (container: object, more: object = {}): ServiceJobObject =>
  job({
    template: undefined,
    podTemplate: { spec: { containers: [{ name: 'web', image: 'app:1', ...container }], ...more } },
  });
const pages = (amount: string) => ({ resources: { limits: { 'hugepages-2Mi': amount } } });

const role = (path: string, spec: Partial<RoleObject['spec']> = {}): RoleObject => ({
  metadata: { name: path.replaceAll('/', '-') },
  spec: { path, ...spec },
});

const quota = (path: string, limits: QuotaObject['spec']['limits']): QuotaObject => ({
  metadata: { name: path.replaceAll('/', '-') },
  spec: { role: path, limits },
});

const bare = { world: new OperatorWorld(new FakeClock()).world };

const faultOf = (
  object: ServiceJobObject,
  roles: readonly RoleObject[] = [role('eng'), role('eng/web')],
  quotas: readonly QuotaObject[] = [],
  reserved: readonly (readonly AgentReservation[])[] = [],
) =>
  decideJobFault(object, groupOf('ServiceJob', object, bare), {
    ...roleTableOf(roles, quotas),
    tenancy: tenancyOf(roleTableOf(roles, quotas).roleOf, []),
    gangRoom: () => 0,
    hasPool: () => true,
    poolOf: () => 'default',
    reserved: () => new Map(reserved.map((onAgent, at) => [`node-${at}`, onAgent])),
  });

const cpusOf = (path: string, cpus: number): AgentReservation => ({
  role: rolePath(path),
  resources: { cpus },
  reservationId: path,
});

test.each([
  { what: 'its own reservation', reserved: [[cpusOf('eng/web', 500)]], runs: true },
  {
    what: 'two on one node',
    reserved: [[cpusOf('eng/web', 300), cpusOf('eng', 200)]],
    runs: true,
  },
  { what: 'the limit plus one of a role above', reserved: [[cpusOf('eng', 250)]], runs: true },
  { what: 'a small one that uses up the limit', reserved: [[cpusOf('eng/web', 250)]], runs: false },
  {
    what: 'two on two nodes',
    reserved: [[cpusOf('eng', 200)], [cpusOf('eng', 200)]],
    runs: false,
  },
  { what: 'one of a role below', reserved: [[cpusOf('eng/web/a', 500)]], runs: false },
])('an instance above its limit can run in $what: $runs', ({ reserved, runs }) => {
  const fault = faultOf(job(), undefined, [quota('eng/web', { cpus: '250m' })], reserved);
  expect(fault?.reason).toBe(runs ? undefined : 'QuotaExceeded');
});

interface Row {
  readonly sentence: string;
  readonly job: ServiceJobObject;
  readonly roles?: readonly RoleObject[];
  readonly quotas?: readonly QuotaObject[];
  readonly reason: string | undefined;
  readonly message?: string;
}

const ROWS: readonly Row[] = [
  { sentence: 'a valid job has no fault', job: job(), reason: undefined },
  {
    sentence: 'an unknown role is reported with the existing roles',
    job: job({ role: 'nope' }),
    reason: 'RoleNotFound',
    message:
      'spec.role `nope` does not exist; create a Role object with spec.path `nope`, or use one of: eng, eng/web',
  },
  {
    sentence: 'a stored job with an unknown role is told to start anew in a role that it may use',
    job: {
      ...job({ role: 'nope' }),
      metadata: { ...job().metadata, creationTimestamp: '2026-01-01T00:00:00Z' },
    },
    roles: [
      role('eng'),
      role('ops', { namespaces: ['ops'] }),
      role('lab', { tiers: ['revocable'] }),
    ],
    reason: 'RoleNotFound',
    message:
      'spec.role `nope` does not exist; create a Role object with spec.path `nope`, or delete the job and create it again with one of: eng',
  },
  {
    sentence: 'a role that does not exist in a cluster without roles',
    job: job(),
    roles: [],
    reason: 'RoleNotFound',
    message: 'spec.role `eng/web` does not exist; create a Role object with spec.path `eng/web`',
  },
  {
    sentence: 'the default role needs no object',
    job: job({ role: '*' }),
    roles: [],
    reason: undefined,
  },
  {
    sentence: 'a namespace that may not use the role',
    job: job({}, 'apps'),
    roles: [role('eng/web', { namespaces: ['shop', 'shop-test'] })],
    reason: 'NamespaceNotAllowed',
    message:
      'role `eng/web` may not be used from namespace apps; its spec.namespaces allows: shop, shop-test',
  },
  {
    sentence: 'a namespace that may use the role has no fault',
    job: job({}, 'shop'),
    roles: [role('eng/web', { namespaces: ['shop'] })],
    reason: undefined,
  },
  {
    sentence: 'a tier that the role does not allow',
    job: job({ tier: 'production' }),
    roles: [role('eng/web', { tiers: ['preemptible', 'revocable'] })],
    reason: 'TierNotAllowed',
    message:
      'spec.tier `production` is not allowed in role `eng/web`; its spec.tiers allows: preemptible, revocable',
  },
  {
    sentence: 'the tier defaults to preemptible',
    job: job(),
    roles: [role('eng/web', { tiers: ['production'] })],
    reason: 'TierNotAllowed',
  },
  {
    sentence: 'one instance over the limit of its role',
    job: job(),
    quotas: [quota('eng/web', { cpus: '250m' })],
    reason: 'QuotaExceeded',
    message:
      'spec.template.resources.cpus: one instance needs 500m, the limit of role `eng/web` is 250m; lower it or raise the Quota',
  },
  {
    sentence: 'one instance over the limit of a role above',
    job: job(),
    quotas: [quota('eng', { mem: '512Mi' })],
    reason: 'QuotaExceeded',
    message:
      'spec.template.resources.mem: one instance needs 1Gi, the limit of role `eng` is 512Mi; lower it or raise the Quota',
  },
  {
    sentence: 'a limit of zero forbids the resource',
    job: job(),
    quotas: [quota('eng', { cpus: '0' })],
    reason: 'QuotaExceeded',
  },
  {
    sentence: 'an instance exactly at the limit is allowed',
    job: job(),
    quotas: [quota('eng', { cpus: '500m' })],
    reason: undefined,
  },
  {
    sentence: 'the limit of a sibling role does not apply',
    job: job(),
    quotas: [quota('eng/we', { cpus: '0' })],
    reason: undefined,
  },
  {
    sentence: 'revocable resources are not charged to the quota',
    job: job({ tier: 'revocable' }),
    quotas: [quota('eng', { cpus: '0' })],
    reason: undefined,
  },
  {
    sentence: 'an image that no node can pull',
    job: job({ template: { image: 'Busybox:1', resources: { cpus: '1' } } }),
    reason: 'InvalidImage',
    message:
      'spec.template.image `Busybox:1` must be an image reference such as registry.example/team/app:1.0, its name in lower case and without spaces',
  },
  {
    sentence: 'an amount too large to parse is reported, not treated as zero',
    job: job({
      template: { image: 'a', resources: { cpus: '1', 'example.com/fpga': '9999999999999P' } },
    }),
    reason: 'InvalidQuantity',
    message:
      'spec.template.resources.example.com/fpga: `9999999999999P` is not a valid amount; write one such as 500m, 2 or 512Mi',
  },
  {
    sentence: 'a probe that names an undefined port is reported',
    job: podJob({ readinessProbe: { httpGet: { path: '/', port: 'http' } } }),
    reason: 'UnknownPort',
    message:
      'spec.podTemplate.spec.containers[web].readinessProbe uses port `http`, which the container does not define; correct the probe, or give a container port this name',
  },
  {
    sentence: 'a probe may refer to a port by name or by number',
    job: podJob({
      ports: [{ name: 'http', containerPort: 80 }],
      startupProbe: { tcpSocket: { port: 81 } },
      readinessProbe: { tcpSocket: { port: 'http' } },
    }),
    reason: undefined,
  },
  {
    sentence: 'huge pages are allowed',
    job: podJob(pages('64Mi')),
    reason: undefined,
  },
];

describe("(describe) errors in a job's spec", () => {
  test.each(ROWS)('$sentence', ({ job: object, roles, quotas, reason, message }) => {
    const fault = faultOf(object, roles, quotas);
    expect(fault?.reason).toBe(reason);
    if (message !== undefined) expect(fault?.message).toBe(message);
  });
});

describe('resources of one instance', () => {
  test('a revocable task requests revocable CPU and non-revocable memory', () => {
    const group = groupOf('ServiceJob', job({ tier: 'revocable' }), bare);
    expect(group).toMatchObject({ resources: { mem: 2 ** 30 }, revocable: { cpus: 500 } });
  });
  test('a task of any other tier requests only non-revocable resources', () => {
    expect(groupOf('ServiceJob', job(), bare)).toMatchObject({
      jobKey: 'ServiceJob/apps/shop',
      tier: 'preemptible',
      resources: { cpus: 500, mem: 2 ** 30 },
      revocable: {},
    });
  });
});

describe('the template hash', () => {
  const base = templateHashOf(job());
  test.each<[string, Partial<JobSpec>]>([
    ['the number of instances', { instances: 7 }],
    ['the priority', { priority: 9 }],
    ['how updates are rolled out', { update: { batchSize: 3 } }],
  ])('does not change with %s', (_what, spec) => {
    expect(templateHashOf(job(spec))).toBe(base);
  });
  test.each<[string, Partial<JobSpec>]>([
    ['the image', { template: { image: 'app:2', resources: { cpus: '500m', mem: '1Gi' } } }],
    ['the tier', { tier: 'production' }],
    ['where it may run', { constraints: [{ attribute: 'zone', operator: 'Exists' }] }],
  ])('changes with %s', (_what, spec) => {
    expect(templateHashOf(job(spec))).not.toBe(base);
  });
});

/** Options for a cluster without agents, in which the job has been pending for `waitedMs`. */
const optionsAfter = (waitedMs: number, coming: readonly Pod[] = []): GatherOptions => ({
  world: new OperatorWorld(new FakeClock()).world,
  snapshot: () => ({
    snapshot: { agents: [], roles: [], frameworks: [], allocations: [], filters: [] },
    ledger: { tasks: [], lost: new Map(), foreign: new Map(), podCount: new Map() },
  }),
  rejectionOf: () => undefined,
  nowMs: 100_000,
  pendingSinceMs: 100_000 - waitedMs,
  retentionMs: 120_000,
  lateCreates: { coming: () => coming, previousLeaderWritesUntilMs: () => undefined },
});

test('reads the time at which a job became pending from its status, unless that wait has ended', () => {
  const pending = { instances: 1, since: new Date(5_000).toISOString(), summary: '' };
  const waiting: ServiceJobObject = { ...job({ role: '*' }), status: { pending } };
  const sinceMs = (isWaitOver: boolean): number =>
    gatherJob('ServiceJob', waiting, { ...optionsAfter(1_000), isWaitOver }).pendingSinceMs;
  expect([sinceMs(false), sinceMs(true)]).toEqual([5_000, 99_000]);
});

describe('(describe) the search for the reason why a job is pending', () => {
  function gather(object: ServiceJobObject, waitedMs: number, coming: readonly Pod[] = []) {
    let evaluations = 0;
    const options = optionsAfter(waitedMs, coming);
    const snapshot = () => {
      evaluations += 1;
      return options.snapshot();
    };
    const { pendingReport } = gatherJob('ServiceJob', object, { ...options, snapshot });
    return { summary: wordsOf(pendingReport?.causes), evaluations };
  }
  const NOT = { summary: undefined, evaluations: 0 };

  test('runs during an update only after a replaced instance has been pending for a second', () => {
    const updated = (finishedAt?: string): ServiceJobObject => {
      const update = { state: 'ROLLING_FORWARD' as const, targetHash: 'b', updatedInstances: 0 };
      const status = { update: { ...update, startedAt: '', ...(finishedAt && { finishedAt }) } };
      return { ...job({ role: '*' }), status };
    };
    expect(gather(updated(), 100)).toEqual(NOT);
    expect(gather(updated(), 1_000).summary).toContain('there are no nodes');
    expect(gather(updated('now'), 100).summary).toContain('there are no nodes');
  });

  test('runs for a running job only after a lost instance has been pending for a second', () => {
    const running = { ...job({ role: '*' }), status: { counts: { running: 1 } } };
    expect(gather(running, 100)).toEqual(NOT);
    expect(gather(running, 1_000).summary).toContain('there are no nodes');
  });

  test.each<[string, number, number, number, boolean]>([
    ['runs at once in a quiet cluster', -1, 0, 0, true],
    ['does not run before a busy cluster would store it', -1, 9_000, 10_000, false],
    ['runs when a busy cluster stores it', -1, 10_000, 10_000, true],
    ['does not run for an instance that has finished', 0, 0, 0, false],
    ['runs for an instance that has failed', 1, 0, 0, true],
  ])('of an AdhocJob %s', (_what, exitCode, waitedMs, mergeMs, runs) => {
    const pods = exitCode < 0 ? [] : [taskPod({ kind: 'AdhocJob', status: ended(exitCode) })];
    const options = { ...optionsAfter(waitedMs, pods), mergeMs };
    const { pendingReport } = gatherJob('AdhocJob', job({ role: '*' }), options, { isAlone: true });
    expect(pendingReport !== undefined).toBe(runs);
  });

  test('runs only for instances whose Pods are not being created yet', () => {
    const pod = (name: string): Pod => ({
      metadata: { name, namespace: 'apps', labels: { [LABEL.jobUid]: 'uid-shop' } },
      spec: { containers: [] },
    });
    const two = job({ role: '*', instances: 2 });
    expect(gather(two, 5_000, [pod('a'), pod('b')])).toEqual(NOT);
    expect(gather(two, 5_000, [pod('a'), pod('a')]).summary).toContain('there are no nodes');
  });
});
