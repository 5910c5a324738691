import { describe, expect, test } from '@jest/globals';
import { keyOf } from '../../../common/model/keys.ts';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import type { Webhook, WebhookAnswer } from '../../../common/ports/webhook.ts';
import { SECRETS } from '../../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  API_VERSION,
  CRON_JOBS,
  POD_SETS,
  ROLES,
} from '../../../common/schema/mezzoKinds.ts';
import { directClient } from '../../../test/support/fakeApi/directTransport.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { EventList, NO_METRICS, OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { pendingFor } from '../../../test/support/waits.ts';
import { ControllerQueues } from '../manager/controllerQueues.ts';
import { atOnce } from '../runtime/inSlices.ts';
import { createNotificationController } from './notificationController.ts';
import { owesNotifications } from './owesNotifications.ts';
import { MAX_WAITING, ReceiverQueue } from './receiverQueue.ts';
import type { Notification } from './types.ts';

const SERVER = 'https://hooks.test';
const receiver = (name: string, more: object = {}) => ({ name, url: `${SERVER}/${name}`, ...more });

const skipped = (state: string) => ({
  after: { state: 'Skipped', since: '', parents: [{ job: 'parent', state }] },
});

interface Request {
  readonly url: string;
  readonly body: object;
  readonly notices: Notification[];
  readonly authorization: string | undefined;
  readonly atMs: number;
}

/** The controller alone, with the Role `eng`. The path of an address selects its behaviour. */
class Scene {
  readonly clock = new FakeClock();
  readonly all = new OperatorWorld(this.clock);
  readonly recorder = new EventList();
  readonly requests: Request[] = [];
  readonly calls: string[] = [];
  secretRefusal: string | undefined;
  answer: (request: Request) => Partial<WebhookAnswer> = () => ({});

  constructor(notify?: readonly object[], role: object = {}) {
    const { clock, all, recorder } = this;
    all.make(ROLES, 'eng', { path: 'eng', notify, ...role });
    const ports = { clock, log: silentLog, metrics: NO_METRICS, rng: createSeededRng('test') };
    const post: Webhook['post'] = (url, body, { authorization }) => {
      const { notices } = body as { notices: Notification[] };
      const request = { url, body, notices, authorization, atMs: clock.nowMs() };
      this.requests.push(request);
      if (url.includes('hangs')) return new Promise<never>(() => undefined);
      if (url.includes('throws')) return Promise.reject(new Error(`cannot reach ${url}`));
      return Promise.resolve({
        status: url.includes('down') ? 503 : 204,
        body: url,
        ...this.answer(request),
      });
    };
    const kube = directClient(all.api, 'operator', (what) => {
      this.calls.push(what);
      return what.includes('secrets') ? this.secretRefusal : undefined;
    });
    const settings = { allowed: [SERVER], namespace: 'system', webhook: { post } };
    const controller = createNotificationController({
      ...ports,
      ...settings,
      world: all.world,
      kube,
      recorder,
    });
    const queues = new ControllerQueues([controller], ports);
    atOnce(queues.fill());
    queues.start();
  }

  get role() {
    return this.all.world.roles.get({ name: 'eng' })?.status;
  }

  get now(): string {
    return isoTime(this.clock.nowMs());
  }

  get isOwed(): boolean {
    const { world } = this.all;
    return world.adhocJobs.list().some((job) => owesNotifications(world, job, this.clock.nowMs()));
  }

  heard(name = 'up'): readonly Notification[] {
    return this.requests.filter(({ url }) => url.endsWith(name)).flatMap(({ notices }) => notices);
  }

  setNotify(notify: readonly object[] | null): void {
    this.all.api.patch(ROLES, { name: 'eng' }, 'merge', { spec: { notify } });
  }

  setStatus(ref: ResourceRef, object: KubeObject, status: object): void {
    this.all.api.patch(ref, keyOf(object), 'merge', { status }, { subresource: 'status' });
  }

  fail(name: string, spec: object = {}, status: object = {}): KubeObject {
    const template = { image: 'app', resources: { cpus: '1' } };
    const job = this.all.make(ADHOC_JOBS, name, { role: 'eng/web', template, ...spec });
    this.setStatus(ADHOC_JOBS, job, { result: 'Failed', finishedAt: this.now, ...status });
    return job;
  }

  /** Lets a job fail whose receiver is in a Secret. Job and namespace have the team's name. */
  failWithSecret(team: string, keys: object): void {
    const metadata = { name: team, namespace: team };
    const entries = Object.entries({ url: `${SERVER}/up`, ...keys });
    const data = Object.fromEntries(entries.map(([key, value]) => [key, btoa(value)]));
    const secret = { metadata, type: 'mezzo.dev/webhook', data };
    const template = { image: 'app', resources: { cpus: '1' } };
    const spec = { role: 'eng', template, notify: [{ name: 'own', secretName: team }] };
    const job = { apiVersion: API_VERSION, kind: 'AdhocJob', metadata, spec };
    this.all.api.create(SECRETS, secret);
    this.all.api.create(ADHOC_JOBS, job);
    this.setStatus(ADHOC_JOBS, job, { result: 'Failed', finishedAt: this.now });
  }

  cronJob(): KubeObject {
    const spec = { role: 'eng', template: { image: 'app', resources: { cpus: '1' } } };
    return this.all.make(CRON_JOBS, 'backup', { schedule: '* * * * *', jobTemplate: { spec } });
  }

  podSet(name: string): KubeObject {
    const owner = { kind: 'Deployment', name };
    return this.all.make(POD_SETS, name, {
      owner,
      role: 'eng/web',
      tier: 'preemptible',
      priority: 0,
    });
  }

  preempt(ref: ResourceRef, object: KubeObject, number: number): void {
    const record = { id: 'p', pod: 'apps/pod', by: 'Agent/a', rule: 'Rule', at: this.now, number };
    this.setStatus(ref, object, { preempted: [record] });
  }
}

describe('nothing is written to a job, or sent', () => {
  test.each([
    { when: 'it has no receiver', spec: { role: 'engine' } },
    { when: 'its namespace may not use the role', role: { namespaces: ['other'] } },
    { when: 'it was skipped for a failed parent', status: skipped('Failed') },
    {
      when: 'it failed before the receiver was added',
      status: { finishedAt: '2000-01-01T00:00:00Z' },
    },
  ])('if $when', async ({ spec, role, status }) => {
    const scene = new Scene([receiver('up')], role);
    scene.fail('run', spec, status);
    await scene.clock.advance(10_000);
    expect([scene.requests, scene.calls.filter((what) => what.includes('adhocjobs'))]).toEqual([
      [],
      [],
    ]);
  });
});

test('a receiver gets only its events, and no history when it asks for more', async () => {
  const scene = new Scene([receiver('up', { events: ['LongWait'] })]);
  scene.fail('run');
  await scene.clock.advance(5_000);
  scene.setNotify([receiver('up')]);
  await scene.clock.advance(5_000);
  expect(scene.requests).toEqual([]);
});

test('a job that is skipped because its parent is too late counts as a failed run', async () => {
  const scene = new Scene([receiver('up')]);
  scene.fail('run', {}, skipped('TimedOut'));
  await scene.clock.advance(1_000);
  expect(scene.heard()).toMatchObject([{ event: 'RunFailed' }]);
});

test('a job that fails again after a retry has a second notice', async () => {
  const scene = new Scene([receiver('up')]);
  const job = scene.fail('run');
  await scene.clock.advance(5_000);
  scene.setStatus(ADHOC_JOBS, job, { finishedAt: scene.now });
  await scene.clock.advance(5_000);
  expect(new Set(scene.heard().map(({ id }) => id)).size).toBe(2);
});

test('preemptions from before the receiver was added are not counted', async () => {
  const scene = new Scene();
  const set = scene.podSet('web');
  scene.preempt(POD_SETS, set, 40);
  await scene.clock.advance(5_000);
  scene.setNotify([receiver('up')]);
  await scene.clock.advance(5_000);
  scene.preempt(POD_SETS, set, 55);
  await scene.clock.advance(5_000);
  expect(scene.heard()).toMatchObject([{ count: 15, partOf: { kind: 'Deployment', name: 'web' } }]);
});

test('a withdrawn loss is no preemption, and the next one counts', async () => {
  const scene = new Scene([receiver('up')]);
  const set = scene.podSet('web');
  const counts: unknown[] = [];
  for (const number of [3, 2, 3]) {
    scene.preempt(POD_SETS, set, number);
    await scene.clock.advance(60_000);
    counts.push(scene.heard().map(({ count }) => count));
  }
  expect(counts).toEqual([[3], [3], [3, 1]]);
});

test.each([
  ['its turn', pendingFor({ code: 'WaitsForTurn' }), 0],
  ['a node', pendingFor({ code: 'NoNodeFits', count: 2 }), 1],
  [
    'its turn, in a status of 0.7.0',
    { summary: '1 of them: waiting for its turn; 2 of them: …' },
    0,
  ],
  ['a node, in a status of 0.7.0', { summary: '1 of them: none of 2 nodes fits; 2 of them: …' }, 1],
])(
  'whether a job with spec.parallelism has a long wait if it waits for %s',
  async (_what, why, count) => {
    const scene = new Scene([receiver('up', { longWaitSeconds: 60 })]);
    const template = { image: 'app', resources: { cpus: '1' } };
    const job = scene.all.make(ADHOC_JOBS, 'turns', {
      role: 'eng',
      instances: 3,
      parallelism: 1,
      template,
    });
    scene.setStatus(ADHOC_JOBS, job, { pending: { instances: 3, since: scene.now, ...why } });
    await scene.clock.advance(120_000);
    expect(scene.heard()).toHaveLength(count);
  },
);

test('each receiver is notified of a wait once, at its own time', async () => {
  const scene = new Scene([receiver('up', { longWaitSeconds: 60 }), receiver('late')]);
  const pending = { instances: 1, since: scene.now, summary: 'no node fits' };
  scene.setStatus(POD_SETS, scene.podSet('web'), { pending });
  const counts: string[] = [];
  for (const seconds of [59, 2, 3_600]) {
    await scene.clock.advance(seconds * 1000);
    counts.push(`${scene.heard().length} ${scene.heard('late').length}`);
  }
  expect(counts).toEqual(['0 0', '1 0', '1 1']);
});

test.each(['ImagePullBackOff', 'CreateContainerConfigError', 'ParentNotFound'])(
  '%s is a long wait only if it lasts',
  async (fault) => {
    const scene = new Scene([receiver('up', { longWaitSeconds: 60 })]);
    const job = scene.fail('run', {}, { result: null, finishedAt: null });
    const condition = { type: 'Succeeded', status: 'Unknown', lastTransitionTime: scene.now };
    const counts: number[] = [];
    for (const reason of [fault, 'Running', fault, fault, fault]) {
      scene.setStatus(ADHOC_JOBS, job, { conditions: [{ ...condition, reason, message: reason }] });
      await scene.clock.advance(50_000);
      counts.push(scene.heard().length);
    }
    expect(counts).toEqual([0, 0, 0, 1, 1]);
    expect(scene.heard()[0]?.message).toContain(fault);
  },
);

describe('limits', () => {
  test('1,000 preemptions in 100 workloads take three requests and two writes for each workload', async () => {
    const scene = new Scene([receiver('up'), receiver('hangs')]);
    for (let index = 0; index < 100; index += 1)
      scene.preempt(POD_SETS, scene.podSet(`web-${index}`), 10);
    await scene.clock.advance(9_000);
    expect(scene.heard().reduce((sum, { count = 0 }) => sum + count, 0)).toBe(1_000);
    expect(scene.requests.filter(({ url }) => url.endsWith('up')).length).toBeLessThanOrEqual(3);
    expect(scene.calls.filter((what) => what.includes('podsets'))).toHaveLength(200);
  });

  test('many jobs with an address that hangs do not delay another address', async () => {
    const scene = new Scene();
    for (let index = 0; index < 70; index += 1)
      scene.fail(`run-${index}`, {
        notify: [receiver('own', { url: `${SERVER}/hangs?${index}=hangs` })],
      });
    scene.fail('last', { notify: [receiver('up')] });
    await scene.clock.advance(1_000);
    expect([scene.heard('hangs').length, scene.heard().length]).toEqual([4, 1]);
  });

  test('after an hour a notice is dropped and counted, and its job may be deleted', async () => {
    const scene = new Scene([receiver('down')]);
    scene.fail('run');
    await scene.clock.advance(3_590_000);
    expect(scene.isOwed).toBe(true);
    await scene.clock.advance(80_000);
    expect(scene.isOwed).toBe(false);
    expect(scene.role?.conditions?.[0]?.message).toBe(
      '1 notification for receiver down was dropped so far; receiver down: the last request got HTTP status 503; check the server',
    );
    expect(scene.recorder.lines).toHaveLength(2);
    expect(scene.calls.length).toBeLessThan(10);
  });

  test('a full outbox drops preemptions before a failure, and a corrected address gets the rest', async () => {
    const scene = new Scene([receiver('up', { url: 'https://other.test' })]);
    const job = scene.fail('run');
    for (let number = 1; number <= 22; number += 1) {
      await scene.clock.advance(1_000);
      scene.preempt(ADHOC_JOBS, job, number);
    }
    await scene.clock.advance(1_000);
    expect(scene.requests).toEqual([]);
    expect(scene.role?.receivers?.[0]?.problem).toContain('operator.noticeWebhooks');
    scene.setNotify([receiver('up')]);
    await scene.clock.advance(1_000);
    expect([scene.heard().length, scene.heard()[0]?.event]).toEqual([20, 'RunFailed']);
    expect(scene.role).toMatchObject({
      receivers: [{ dropped: 3 }],
      conditions: [{ status: 'True' }],
    });
    expect(scene.all.world.adhocJobs.list()[0]?.status?.notices?.dropped).toBe(3);
  });

  test('a full queue drops new notices', () => {
    const queue = new ReceiverQueue();
    for (let id = 0; id <= MAX_WAITING; id += 1) queue.add({ id: String(id) } as Notification);
    expect(queue.uncounted()).toEqual([{ id: String(MAX_WAITING) }]);
  });
});

test('removing a receiver ends its requests and clears the statuses', async () => {
  const scene = new Scene([receiver('down')]);
  scene.fail('run');
  await scene.clock.advance(1_000);
  scene.setNotify(null);
  await scene.clock.advance(60_000);
  expect(scene.requests).toHaveLength(1);
  expect(JSON.stringify([scene.role, scene.all.world.adhocJobs.list()])).not.toMatch(
    /receiver|notices/i,
  );
});

describe('an address in a Secret appears in no status or event', () => {
  test.each([
    { url: `${SERVER}/TOKEN\n`, isCalled: true, message: 'no receiver has a known problem' },
    { url: `${SERVER}/TOKEN/down`, isCalled: true, message: 'HTTP status 503' },
    { url: `${SERVER}/TOKEN/throws`, isCalled: true, message: 'got no answer;' },
    { url: `${SERVER}/TOKEN/hangs`, isCalled: true, message: 'no answer within 10 s' },
    { url: 'https://other.test/TOKEN', message: 'does not allow the address in Secret apps/chat' },
    { type: 'Opaque', message: 'replace a Secret that has another one' },
    { namespace: 'system', message: 'there is no Secret apps/chat' },
    { refusal: 'User "mezzo" cannot get', message: 'kubectl create role mezzo-reads-chat -n apps' },
  ])('$message', async (row) => {
    const { url = `${SERVER}/TOKEN`, type = 'mezzo.dev/webhook', namespace = 'apps' } = row;
    const scene = new Scene();
    scene.secretRefusal = row.refusal;
    const secret = { metadata: { name: 'chat', namespace }, type, data: { url: btoa(url) } };
    scene.all.api.create(SECRETS, secret);
    scene.fail('run', { notify: [{ name: 'chat', secretName: 'chat' }] });
    await scene.clock.advance(11_000);
    const visible = JSON.stringify([scene.all.world.adhocJobs.list(), scene.recorder.lines]);
    expect(visible).toContain(row.message);
    expect(visible).not.toContain('TOKEN');
    expect(scene.requests[0]?.url).toBe(row.isCalled ? url.trim() : undefined);
  });
});

describe('a CronJob', () => {
  test('reports its first new skip immediately, and later ones once an hour with their number', async () => {
    const scene = new Scene();
    const cron = scene.cronJob();
    for (let total = 1; total <= 70; total += 1) {
      if (total === 4) scene.setNotify([receiver('up')]);
      await scene.clock.advance(1_000);
      scene.setStatus(CRON_JOBS, cron, { skipped: total, lastSkip: { at: scene.now, cause: 'x' } });
      await scene.clock.advance(69_000);
    }
    await scene.clock.advance(7_200_000);
    expect(scene.heard().map(({ count }) => count)).toEqual([1, 51, 15]);
  });

  test('is blocked if a scheduled time is never handled, although no condition has the cause', async () => {
    const scene = new Scene([receiver('up', { longWaitSeconds: 30 })]);
    scene.setStatus(CRON_JOBS, scene.cronJob(), { nextScheduleTime: scene.now });
    await scene.clock.advance(85_000);
    expect(scene.heard()).toEqual([]);
    await scene.clock.advance(600_000);
    expect(scene.heard()).toMatchObject([{ event: 'LongWait', kind: 'CronJob', role: 'eng' }]);
  });
});

describe('receivers with the same address', () => {
  const own = { notify: [receiver('up')] };
  const namesIn = ({ notices }: Request): string =>
    notices
      .map(({ name }) => name)
      .toSorted()
      .join();

  test('share one request in 2 s', async () => {
    const scene = new Scene();
    for (let index = 0; index < 70; index += 1) scene.fail(`run-${index}`, own);
    await scene.clock.advance(2_000);
    expect(scene.requests).toHaveLength(1);
    await scene.clock.advance(1_000);
    expect(scene.requests.map(({ notices }) => notices.length)).toEqual([50, 20]);
  });

  test('get a common notice once', async () => {
    const scene = new Scene([receiver('up')]);
    scene.fail('run', own);
    await scene.clock.advance(10_000);
    expect([scene.heard().length, scene.isOwed]).toEqual([1, false]);
  });

  test.each([
    { form: 'seconds', header: () => '40', seconds: 40 },
    { form: 'a date', header: (ms: number) => new Date(ms + 90_000).toUTCString(), seconds: 90 },
    { form: 'years', header: () => '999999999999', seconds: 3_600 },
    { form: 'nonsense', header: () => 'soon', seconds: 2 },
  ])('all pause for $seconds s after a Retry-After with $form', async ({ header, seconds }) => {
    const scene = new Scene();
    scene.answer = ({ atMs }) => ({ status: 429, retryAfter: header(atMs) });
    scene.fail('first', own);
    await scene.clock.advance(1_000);
    scene.answer = () => ({});
    scene.fail('second', own);
    await scene.clock.advance(3_700_000);
    const [refusedMs = 0, nextMs = 0] = scene.requests.map(({ atMs }) => atMs);
    expect([Math.round((nextMs - refusedMs) / 1000), scene.isOwed]).toEqual([seconds, false]);
  });

  test('share a request only if they have the same login, and a wrong login fails alone', async () => {
    const scene = new Scene();
    scene.answer = ({ authorization }) => (authorization === 'Bearer OLD' ? { status: 401 } : {});
    scene.failWithSecret('a', { token: 'OLD' });
    scene.failWithSecret('b', { token: 'NEW\n' });
    scene.failWithSecret('c', { username: 'ana', password: 'p: w\n' });
    scene.failWithSecret('d', {});
    scene.failWithSecret('e', { token: 'NEW' });
    await scene.clock.advance(7_000);
    const logins = scene.requests.map(
      (request) => `${namesIn(request)} ${request.authorization ?? 'none'}`,
    );
    expect(logins.toSorted()).toEqual([
      'a Bearer OLD',
      'b,e Bearer NEW',
      `c Basic ${btoa('ana:p: w')}`,
      'd none',
    ]);
    const jobs = scene.all.world.adhocJobs.list();
    expect(jobs.flatMap(({ status }) => status?.receivers?.[0]?.problem ?? [])).toEqual([
      'the last request got HTTP status 401; check the address, and the login in the Secret',
    ]);
  });

  test('do not lose their notices to one that the server refuses', async () => {
    const scene = new Scene();
    scene.answer = (request) => (namesIn(request).includes('odd') ? { status: 400 } : {});
    for (const name of ['odd', 'plain']) scene.fail(name, own);
    scene.failWithSecret('other', {});
    await scene.clock.advance(30_000);
    expect(scene.requests.map(namesIn).filter((names) => !names.includes('odd'))).toEqual([
      'other',
      'plain',
    ]);
  });

  test('take turns by namespace', async () => {
    const scene = new Scene();
    for (let index = 0; index < 200; index += 1) scene.fail(`run-${index}`, own);
    await scene.clock.advance(1_000);
    scene.failWithSecret('other', {});
    await scene.clock.advance(4_000);
    expect(scene.heard().map(({ name }) => name)).toContain('other');
  });
});

test('notices that wait for a pause go to the new address of a changed Secret', async () => {
  const scene = new Scene();
  scene.answer = ({ url }) => (url.endsWith('up') ? { status: 429, retryAfter: '600' } : {});
  scene.failWithSecret('a', {});
  await scene.clock.advance(100_000);
  const data = { url: btoa(`${SERVER}/new`) };
  scene.all.api.patch(SECRETS, { name: 'a', namespace: 'a' }, 'merge', { data });
  await scene.clock.advance(60_000);
  expect(scene.heard('new')).toHaveLength(1);
  await scene.clock.advance(600_000);
  expect(scene.requests).toHaveLength(2);
});

test.each([
  { token: 'TOKEN\r\nx: y' },
  { token: '' },
  { password: 'TOKEN' },
  { username: 'a:b', password: 'TOKEN' },
  { token: 'TOKEN', username: 'ana', password: 'TOKEN' },
])('the login %j is refused, and is not shown', async (login) => {
  const scene = new Scene();
  scene.failWithSecret('a', login);
  await scene.clock.advance(1_000);
  const visible = JSON.stringify([scene.all.world.adhocJobs.list(), scene.recorder.lines]);
  expect(visible).toContain('the login in Secret a/a is invalid');
  expect([visible.includes('TOKEN'), scene.requests]).toEqual([false, []]);
});

test('alerts are repeated together every minute until they end, without writes', async () => {
  const scene = new Scene([receiver('up', { format: 'Alertmanager' })]);
  const jobs = [scene.fail('deleted'), scene.fail('kept')] as const;
  await scene.clock.advance(1_000);
  expect(scene.isOwed).toBe(false);
  scene.all.api.delete(ADHOC_JOBS, keyOf(jobs[0]));
  const calls = scene.calls.length;
  await scene.clock.advance(14 * 60_000);
  expect(scene.calls).toHaveLength(calls);
  await scene.clock.advance(3_600_000);
  expect(scene.requests.map(({ body }) => body)).toEqual(Array(15).fill(scene.requests[0]?.body));
  expect(JSON.stringify(scene.all.world.adhocJobs.list())).not.toContain('RunFailed');
});

test('a failure during a long outage of the operator is sent again if the first request fails', async () => {
  const scene = new Scene([receiver('up')]);
  scene.answer = () => ({ status: scene.requests.length === 1 ? 503 : 204 });
  const finishedAt = scene.now;
  await scene.clock.advance(2 * 3_600_000);
  const end = { type: 'Succeeded', status: 'False', reason: 'InstancesFailed', message: 'failed' };
  scene.fail('late', {}, { finishedAt, conditions: [{ ...end, lastTransitionTime: scene.now }] });
  await scene.clock.advance(60_000);
  expect(scene.heard()).toMatchObject([{ event: 'RunFailed' }, { event: 'RunFailed' }]);
});
