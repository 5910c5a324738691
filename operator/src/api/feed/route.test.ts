import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { AccessQuestion } from '../../../../common/access/accessReview.ts';
import { RecordReader } from '../../../../common/http/recordReader.ts';
import { FEED_PATH, type FeedRecord } from '../../../../common/schema/http/feed.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import { ROLES } from '../../../../common/schema/mezzoKinds.ts';
import { ApiHarness, until } from '../../../../test/support/apiHarness.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';

// These tests read the feed of an in-memory cluster over real sockets, with a fake clock.

let clock: FakeClock;
let all: OperatorWorld;
let api: ApiHarness;
let streams: Stream[];
/** Decides the permissions of callers other than `console`. */
let may: (question: AccessQuestion) => boolean;

class Stream {
  readonly #records = new RecordReader();
  readonly keys = new Set<string>();
  /** Number of times the stream was reset. */
  resets = 0;
  position = '';
  hasEnded = false;
  readonly #closing = new AbortController();

  get signal(): AbortSignal {
    return this.#closing.signal;
  }

  async read({ body }: Response): Promise<void> {
    for await (const bytes of body ?? [])
      for (const record of this.#records.push(bytes))
        this.#apply(JSON.parse(Buffer.from(record).toString('utf8')) as FeedRecord);
  }

  #apply(record: FeedRecord): void {
    if ('position' in record) this.position = record.position;
    else if ('columns' in record) {
      this.resets += 1;
      this.keys.clear();
    } else {
      for (const [key] of record.rows) this.keys.add(`${record.table} ${String(key)}`);
      for (const key of record.gone) this.keys.delete(`${record.table} ${key}`);
    }
  }

  close(): void {
    this.#closing.abort();
  }
}

beforeEach(async () => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  streams = [];
  may = () => false;
  const { feed } = new ControllersByHand(all, clock).set;
  const first = await ApiHarness.start();
  const { operatorApi } = first;
  await first.stop();
  api = await ApiHarness.start({
    feed,
    operatorApi: {
      ...operatorApi,
      access: {
        may: ({ name }, question) =>
          Promise.resolve(
            (name === 'console' && 'path' in question && question.path === FEED_PATH) ||
              may(question)
              ? { kind: 'allowed' }
              : { kind: 'denied', missing: 'it' },
          ),
      },
    },
  });
  all.make(ROLES, 'eng', { path: 'eng' });
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
  all.pod(taskPod({ role: 'eng', status: RUNNING }));
  all.pod(taskPod({ job: 'secret', role: 'eng', metadata: { namespace: 'other' } }));
});
afterEach(async () => {
  for (const stream of streams) stream.close();
  await api.stop();
});

/** Advances the clock until the condition holds. */
const advanceUntil = (what: string, condition: () => boolean): Promise<void> =>
  until(what, async () => {
    await clock.advance(1_000);
    return condition();
  });

async function open(name: string, since = ''): Promise<Stream> {
  const stream = new Stream();
  streams.push(stream);
  const asked = fetch(`${api.url}${FEED_PATH}?since=${since}`, {
    headers: { authorization: `Bearer ${name}` },
    signal: stream.signal,
  });
  const read = async (): Promise<void> => await stream.read(await asked);
  // The read ends when the test closes the stream.
  const follow = async (): Promise<void> => {
    await read().catch(() => undefined);
    stream.hasEnded = true;
  };
  void follow();
  await advanceUntil('the rows', () => stream.position !== '');
  return stream;
}

test("a caller with `get` permission on the feed's URL path receives all rows and every change", async () => {
  const stream = await open('console');
  const expected = ['roles eng', 'agents node-1', 'tasks apps/shop-0-0'];
  await advanceUntil('all rows', () => expected.every((key) => stream.keys.has(key)));
  all.pod(taskPod({ job: 'more', role: 'eng' }));
  await advanceUntil('the new task', () => stream.keys.has('tasks apps/more-0-0'));
  expect(stream.resets).toBe(1);
});

test("a caller without permission on the feed's URL path receives only the objects it may list", async () => {
  may = (question) =>
    'resource' in question && question.resource === PODS.plural && question.namespace === 'apps';
  const stream = await open('alice');
  all.pod(taskPod({ job: 'more', role: 'eng' }));
  await advanceUntil('the new task', () => stream.keys.has('tasks apps/more-0-0'));
  expect([...stream.keys].toSorted()).toEqual(['tasks apps/more-0-0', 'tasks apps/shop-0-0']);
});

test('a reader receives the first row of a new namespace within seconds', async () => {
  may = (question) =>
    'resource' in question && question.resource === PODS.plural && question.namespace === 'fresh';
  const before = await open('alice');
  all.pod(taskPod({ job: 'first', role: 'eng', metadata: { namespace: 'fresh' } }));
  for (let second = 0; second < 3; second += 1) await clock.advance(1_000);
  await until('the end of what it could see', () => before.hasEnded);
  const after = await open('alice', before.position);
  await advanceUntil('the first task', () => after.keys.has('tasks fresh/first-0-0'));
});

test('a reader that reconnects after a short break receives only the changes it missed', async () => {
  const before = await open('console');
  await advanceUntil('the task', () => before.keys.has('tasks apps/shop-0-0'));
  before.close();
  all.pod(taskPod({ job: 'more', role: 'eng' }));
  const after = await open('console', before.position);
  await advanceUntil('the new task', () => after.keys.has('tasks apps/more-0-0'));
  expect(after.resets).toBe(0);
  expect(after.keys).not.toContain('tasks apps/shop-0-0');
});

test.each(['nonsense', '1.x-0-y', '--', '1-2-3-4'])(
  'a reader that resumes from the unknown position %s gets a full snapshot',
  async (since) => {
    expect((await open('console', since)).resets).toBe(1);
  },
);

test('a reader whose permissions changed gets a new snapshot on reconnect', async () => {
  may = (question) => 'resource' in question && question.resource === PODS.plural;
  const before = await open('alice');
  before.close();
  may = (question) => 'resource' in question && question.resource === ROLES.plural;
  const after = await open('alice', before.position);
  expect(after.resets).toBe(1);
  await advanceUntil('the role', () => after.keys.has('roles eng'));
  expect([...after.keys].filter((key) => key.startsWith('tasks'))).toEqual([]);
});

test('the feed requires credentials, accepts only GET, and redirects to the leader', async () => {
  expect((await api.get(FEED_PATH)).status).toBe(401);
  expect((await api.post({}, {}, FEED_PATH)).status).toBe(405);
  const { status } = await fetch(api.url + FEED_PATH, { method: 'HEAD' });
  expect(status).toBe(405);
  api.leadership = { kind: 'other', address: '10.0.0.8:5050' };
  expect((await api.get(FEED_PATH, { authorization: 'Bearer console' })).status).toBe(307);
});
