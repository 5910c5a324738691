import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { ADMISSION_GATE } from '../../../common/model/guest.ts';
import { ownedPod } from '../../../test/support/ownedPod.ts';
import { pendingFor } from '../../../test/support/waits.ts';
import { Cluster } from '../cluster.ts';
import { WHY_COMMAND } from '../job/whyCommand.ts';

// These clusters have no operator, which the command notes each time.
beforeAll(() => void jest.spyOn(process.stderr, 'write').mockReturnValue(true));
afterAll(() => void jest.restoreAllMocks());

const gates = [ADMISSION_GATE];
const event = (eventTime: string, message: string) => ({
  eventTime,
  message,
  reportingComponent: 'mezzo.dev/operator',
});
const unschedulable = (name: string, owner: string) => ({
  ...ownedPod(name, { owner, gates: [] }),
  status: {
    conditions: [
      { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: '0/3 nodes' },
    ],
  },
});
const OBJECTS: Readonly<Record<string, readonly object[]>> = {
  pods: [
    ownedPod('web-a'),
    {
      ...ownedPod('train-a', { owner: 'Job/train' }),
      status: { containerStatuses: [{ state: { waiting: {} } }] },
    },
    ownedPod('web-b', { gates }),
    ownedPod('web-c', { gates }),
    ownedPod('web-d', { gates: [...gates, 'example.com/other'] }),
    ownedPod('db-0', { owner: 'StatefulSet/db', gates: [] }),
    unschedulable('front-a', 'Deployment/front'),
    unschedulable('counted-a', 'Deployment/counted'),
    ownedPod('build', { owner: '', gates }),
    ownedPod('settle-1-a', { owner: 'Job/settle-1', gates: [] }),
    ownedPod('settle-2-a', { owner: 'Job/settle-2', gates: [] }),
  ],
  'cronjobs.batch/settle': [{ kind: 'CronJob', metadata: { uid: 'settle' } }],
  'cronjobs.batch/idle': [{ kind: 'CronJob', metadata: { uid: 'idle' } }],
  'jobs.batch': [
    {
      kind: 'Job',
      metadata: { name: 'settle-1', ownerReferences: [{ uid: 'settle', controller: true }] },
    },
    { kind: 'Job', metadata: { name: 'settle-2' } },
  ],
  'podsets.mezzo.dev': [
    {
      spec: { owner: { kind: 'Job', name: 'train' } },
      status: { stuck: { since: '2026-01-01', message: 'member train-a is stuck' } },
    },
    {
      spec: { owner: { kind: 'Deployment', name: 'front' } },
      status: { pending: { instances: 1, summary: 'essential Pods hold the capacity' } },
    },
    {
      spec: { owner: { kind: 'Deployment', name: 'web' } },
      status: { pending: { instances: 2, summary: 'no node fits' } },
    },
  ],
  events: [
    event('2026-01-01T00:00:00Z', 'an earlier reason'),
    event('2026-01-02T00:00:00Z', 'its gang is incomplete'),
    { ...event('2026-01-03T00:00:00Z', 'waiting counts'), reason: 'JobDeadline' },
  ],
};
const read = (kind: string) => Promise.resolve(OBJECTS[kind] ?? []);
const cluster = {
  list: read,
  find: read,
  resources: () => Promise.resolve([]),
} as unknown as Cluster;

test.each([
  [
    'deployments.apps/web',
    '2 Pods wait: no node fits\n1 Pod waits for the scheduling gate example.com/other',
  ],
  ['pod/web-b', '1 Pod waits: no node fits'],
  ['web-a', 'no Pod waits for a node (1 Running)'],
  ['sts/db', '1 Pod waits for kube-scheduler, not for Mezzo'],
  ['deployment/front', '1 Pod waits: essential Pods hold the capacity'],
  ['deployment/counted', '1 Pod waits for kube-scheduler, not for Mezzo: 0/3 nodes'],
  ['build', '1 Pod waits: its gang is incomplete'],
  ['job/train', 'no Pod waits for a node (1 Pending)\nmember train-a is stuck'],
  ['job/web', undefined],
  ['cronjob/web', undefined],
  ['cronjobs.mezzo.dev/settle', undefined],
  ['cronjob/idle', 'no Pod waits for a node (it has no Pods now)'],
])('explains %s', async (name, text) => {
  const asking = WHY_COMMAND.run({ cluster, args: [name], options: {}, now: new Date() });
  expect((await asking.catch(() => undefined))?.text).toBe(text);
});

test.each(['cronjob/settle', 'cj/settle', 'cronjob.batch/settle', 'settle'])(
  'job why %s finds a CronJob of Kubernetes',
  async (name) => {
    const answer = await WHY_COMMAND.run({ cluster, args: [name], options: {}, now: new Date() });
    expect(answer?.text).toBe('1 Pod waits for kube-scheduler, not for Mezzo');
  },
);

test.each(['Job', 'AdhocJob'])(
  'a %s far behind gets the details of the oldest one of its size',
  async (kind) => {
    const rows = [
      { name: 'large', cpu: '3', summary: 'no node has 3 cpus', since: '2026-01-01' },
      { name: 'second', cpu: '1', summary: 'no capacity', since: '2026-01-03' },
      { name: 'first', cpu: '1', summary: 'at its limit', since: '2026-01-02' },
      {
        name: 'last',
        cpu: '1',
        ...pendingFor({ code: 'BehindBacklog', count: 10, awaited: ['limit'] }),
      },
    ];
    const jobs = rows.map(({ name, cpu, ...pending }) => ({
      kind,
      metadata: { name },
      spec: { template: { resources: { cpus: cpu } } },
      status: { pending },
    }));
    const objects: typeof OBJECTS = {
      pods: rows.map(({ name, cpu }) =>
        ownedPod(`${name}-a`, { owner: `Job/${name}`, requests: { cpu }, gates }),
      ),
      'podsets.mezzo.dev': jobs.map(({ metadata, status }) => ({
        spec: { owner: { kind, ...metadata } },
        status,
      })),
      'adhocjobs.mezzo.dev': jobs,
      'adhocjobs.mezzo.dev/last': jobs.slice(-1),
    };
    const list = (resource: string) => Promise.resolve(objects[resource] ?? []);
    const answer = await WHY_COMMAND.run({
      cluster: { list, find: list, resources: () => Promise.resolve([]) } as unknown as Cluster,
      args: [`${kind.toLowerCase()}/last`],
      options: {},
      now: new Date(),
    });
    expect(answer?.text).toContain(`\nthe oldest similar job, ${kind} first, waits: at its limit`);
  },
);

test.each([
  { name: 'deployment/web', created: '10:00', says: 'for Deployment/b/whole; a rule' },
  { name: 'deployment/web', created: '10:00', message: 'a rule', says: 'for PodSet/b/x; a rule' },
  { name: 'deployment/web', created: '10:00', code: 'Preemption', message: 'x', says: 'x' },
  {
    name: 'deployment/web',
    created: '10:00',
    code: 'Revocation',
    message: 'for x',
    says: 'for PodSet/b/x; for x',
  },
  { name: 'deployment/web', created: '10:06', says: undefined },
  { name: 'pod/web-b', created: '10:06', says: 'for Deployment/b/whole; a rule' },
])('the eviction of 10:05, for $name that was created at $created: $says', async (row) => {
  const { name, created, code, message = 'for Deployment/b/whole; a rule', says } = row;
  const creationTimestamp = `2026-01-01T${created}:00Z`;
  const pod = ownedPod('web-b', { gates });
  const cause = code && { code };
  const eviction = { pod: 'a/web-a', by: 'PodSet/b/x', at: '2026-01-01T10:05:00Z', cause, message };
  const objects: typeof OBJECTS = {
    pods: [{ ...pod, kind: 'Pod', metadata: { ...pod.metadata, creationTimestamp } }],
    'deployments.apps/web': [{ kind: 'Deployment', metadata: { name: 'web', creationTimestamp } }],
    'podsets.mezzo.dev': [
      { spec: { owner: { kind: 'Deployment', name: 'web' } }, status: { preempted: [eviction] } },
    ],
  };
  const list = (resource: string) => Promise.resolve(objects[resource] ?? []);
  const answer = await WHY_COMMAND.run({
    cluster: { list, find: list, resources: () => Promise.resolve([]) } as unknown as Cluster,
    args: [name],
    options: {},
    now: new Date('2026-01-01T10:07:00Z'),
  });
  expect(/last eviction: 2m ago, Pod a\/web-a (.*)/.exec(answer?.text ?? '')?.[1]).toBe(says);
});

describe('a Job with the label of the tier revocable', () => {
  const labels = { 'mezzo.dev/tier': 'revocable' };
  const job = { kind: 'Job', metadata: { name: 'idle', namespace: 'apps' } };
  async function ask(objects: typeof OBJECTS) {
    const all: typeof OBJECTS = { 'jobs.batch/idle': [job], ...objects };
    const list = (resource: string) => Promise.resolve(all[resource] ?? []);
    const answer = await WHY_COMMAND.run({
      cluster: { list, find: list, resources: () => Promise.resolve([]) } as unknown as Cluster,
      args: ['job/idle'],
      options: {},
      now: new Date(),
    });
    return answer?.text.split('\n');
  }

  test('is told first, and once, that its namespace is not managed', async () => {
    const pods = ['a', 'b'].map((name) => ownedPod(name, { owner: 'Job/idle', labels }));
    expect(await ask({ pods, 'namespaces/apps': [{ metadata: { name: 'apps' } }] })).toEqual([
      expect.stringMatching(/^Mezzo does not manage namespace apps, so .*=revocable has no effect/),
      'no Pod waits for a node (2 Running)',
    ]);
  });

  test('is told that a LimitRange refuses its Pods', async () => {
    const events = [{ message: 'minimum cpu usage per Container is 100m, but request is 0' }];
    expect((await ask({ events }))?.[0]).toMatch(/^a LimitRange refuses its Pods: .* Remove `min`/);
  });
});

test.each([
  ['ServiceJob', 'sj/scan'],
  ['CronJob', 'mcron/scan'],
])('job why begins with an ignored label of a %s of Mezzo', async (kind, name) => {
  const metadata = { name: 'scan', labels: { 'mezzo.dev/tier': 'revocable' } };
  const job = { apiVersion: 'mezzo.dev/v1alpha1', kind, metadata, spec: {} };
  const find = (path: string) => Promise.resolve(path.startsWith(kind.toLowerCase()) ? [job] : []);
  const call = { cluster: { find } as unknown as Cluster, args: [name], options: {} };
  const answer = await WHY_COMMAND.run({ ...call, now: new Date() });
  expect(answer?.text).toMatch(/^\w+ scan takes its settings from its spec, so .* has no effect/);
});
