import { describe, expect, test } from '@jest/globals';
import { type KubeApi, KubeApiError, type KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { EVENTS, PODS } from '../../../common/schema/kubeKinds.ts';
import { directClient } from '../../../test/support/fakeApi/directTransport.ts';
import { FakeApiServer } from '../../../test/support/fakeApiServer.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { EventRecorder } from './eventRecorder.ts';
import { type EventInput, eventName, eventObject } from './eventSeries.ts';

const silentLog: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => silentLog,
};

interface StoredEvent extends KubeObject {
  readonly note?: string;
  readonly eventTime?: string;
  readonly series?: { readonly count: number; readonly lastObservedTime: string };
}

const preempted = (name: string, note = 'freed capacity for web-1'): EventInput => ({
  regarding: { ref: PODS, namespace: 'team', name, uid: `uid-${name}` },
  type: 'Warning',
  reason: 'TaskPreempted',
  action: 'Preempt',
  note,
});

type EventsApi = Pick<KubeApi, 'create' | 'patch'>;

function setUp(wrap: (api: EventsApi) => EventsApi = (api) => api) {
  const clock = new FakeClock();
  const server = new FakeApiServer({ clock });
  const client = directClient(server);
  let ids = 0;
  const recorder = new EventRecorder({
    api: wrap(client),
    clock,
    ids: { uuid: () => `id${(ids += 1)}` },
    log: silentLog,
    controller: 'mezzo.dev/operator',
    instance: 'operator-1',
  });
  const stored = async (): Promise<readonly StoredEvent[]> => {
    await clock.settle();
    return (await client.list<StoredEvent>(EVENTS, {})).items;
  };
  return { clock, server, client, recorder, stored };
}

describe('EventRecorder', () => {
  test("writes an events.k8s.io/v1 event about the object, with a generated id in the event's name", async () => {
    const { recorder, stored } = setUp();
    recorder.record(preempted('batch-3'));
    expect(await stored()).toMatchObject([
      {
        metadata: { name: 'batch-3.id1', namespace: 'team' },
        eventTime: '2026-01-01T00:00:00.000000Z',
        reportingController: 'mezzo.dev/operator',
        reportingInstance: 'operator-1',
        reason: 'TaskPreempted',
        action: 'Preempt',
        type: 'Warning',
        note: 'freed capacity for web-1',
        regarding: { apiVersion: 'v1', kind: 'Pod', namespace: 'team', name: 'batch-3' },
      },
    ]);
  });

  test('writes an event that is recorded at any moment during or just after another write', async () => {
    const unwritten: number[] = [];
    for (let microtasks = 0; microtasks < 20; microtasks += 1) {
      const { clock, recorder } = setUp((api) => ({
        ...api,
        create: (_ref, event) => Promise.resolve(event as never),
      }));
      recorder.record(preempted('first'));
      for (let turn = 0; turn < microtasks; turn += 1) await Promise.resolve();
      recorder.record(preempted('second'));
      await clock.settle();
      if (recorder.stats().written !== 2) unwritten.push(microtasks);
    }
    expect(unwritten).toEqual([]);
  });

  test('an event about a cluster-scoped object is written to the namespace named "default"', async () => {
    const { recorder, stored } = setUp();
    recorder.record({
      ...preempted('x'),
      regarding: { ref: { group: 'mezzo.dev', version: 'v1alpha1', kind: 'Role' }, name: 'eng' },
    });
    expect(await stored()).toMatchObject([
      { metadata: { namespace: 'default' }, regarding: { apiVersion: 'mezzo.dev/v1alpha1' } },
    ]);
  });

  test('a repeated event increments the count of the existing event, which is written at most every 30 s', async () => {
    const { clock, recorder, stored, server } = setUp();
    const before = server.resourceVersion;
    for (let second = 0; second < 100; second += 1) {
      recorder.record(preempted('batch-3'));
      await clock.advance(1_000);
    }
    await clock.advance(30_000);
    const events = await stored();
    expect(events).toHaveLength(1);
    expect(events[0]?.series?.count).toBe(100);
    expect(server.resourceVersion - before).toBe(5);
  });

  test('forgets the events that can no longer be repeated', async () => {
    const { clock, recorder } = setUp();
    for (let minute = 0; minute < 60; minute += 1) {
      recorder.record(preempted(`run-${minute}`));
      await clock.advance(60_000);
    }
    expect(recorder.stats().series).toBe(6);
  });

  test('hundreds of repeating events cause few writes', async () => {
    const { clock, recorder } = setUp();
    for (let round = 0; round < 10; round += 1) {
      for (let job = 0; job < 200; job += 1) recorder.record(preempted(`batch-${job}`));
      await clock.advance(10_000);
    }
    expect(recorder.stats().written).toBeLessThan(200 + 110);
  });

  test('creates a separate event for a different note, a different object, or after a quiet period', async () => {
    const { clock, recorder, stored } = setUp();
    recorder.record(preempted('batch-3'));
    recorder.record(preempted('batch-3', 'freed capacity for db-0'));
    recorder.record(preempted('batch-4'));
    await clock.advance(7 * 60_000);
    recorder.record(preempted('batch-4'));
    expect(await stored()).toHaveLength(4);
  });

  test('limits each reason of an object to a burst of 25 different events, then one every five minutes', async () => {
    const { clock, recorder, stored } = setUp();
    for (let index = 0; index < 60; index += 1)
      recorder.record(preempted('noisy', `note ${index}`));
    recorder.record(preempted('other'));
    expect(await stored()).toHaveLength(26);
    expect(recorder.stats().dropped).toBe(35);
    await clock.advance(5 * 60_000);
    recorder.record(preempted('noisy', 'later'));
    expect(await stored()).toHaveLength(27);
  });

  test('a burst suppresses neither other reasons nor a new object with the same name', async () => {
    const { recorder, stored } = setUp();
    for (let index = 0; index < 40; index += 1) recorder.record(preempted('web', `note ${index}`));
    const event = preempted('web', 'later');
    recorder.record({ ...event, reason: 'InstancesFailing' });
    recorder.record({ ...event, regarding: { ...event.regarding, uid: 'another' } });
    expect((await stored()).filter(({ note }) => note === 'later')).toHaveLength(2);
  });

  test('drops and counts events when the queue is full', async () => {
    const { recorder } = setUp(() => ({
      create: () => new Promise(() => undefined),
      patch: () => new Promise(() => undefined),
    }));
    for (let index = 0; index < 3_000; index += 1) recorder.record(preempted(`p-${index}`));
    expect(recorder.stats().queued).toBeLessThanOrEqual(1_000);
    expect(recorder.stats().dropped).toBeGreaterThanOrEqual(1_900);
  });

  test('retries a transient failure, and does not duplicate the event after a lost response', async () => {
    let calls = 0;
    const { clock, recorder, stored } = setUp((api) => ({
      ...api,
      patch: (...args) => api.patch(...args),
      create: async (...args) => {
        calls += 1;
        if (calls === 1) throw new KubeApiError('unavailable', 'down');
        const created = await api.create(...args);
        if (calls === 2) throw new KubeApiError('unknownOutcome', 'reply lost');
        return created;
      },
    }));
    recorder.record(preempted('batch-3'));
    await clock.advance(5_000);
    expect(await stored()).toHaveLength(1);
    expect(calls).toBe(3);
    expect(recorder.stats()).toMatchObject({ written: 1, dropped: 0 });
  });

  test('an event outlasts a minute without the API server, and keeps its time', async () => {
    let isDown = true;
    const { clock, recorder, stored } = setUp((api) => ({
      ...api,
      create: async (...args) => {
        if (isDown) throw new KubeApiError('unavailable', 'down');
        return await api.create(...args);
      },
    }));
    recorder.record(preempted('batch-3'));
    await clock.advance(60_000);
    isDown = false;
    await clock.advance(10_000);
    expect(await stored()).toMatchObject([{ eventTime: '2026-01-01T00:00:00.000000Z' }]);
  });

  test('a refused event is dropped without a retry', async () => {
    let calls = 0;
    const { clock, recorder } = setUp((api) => ({
      ...api,
      create: () => {
        calls += 1;
        return Promise.reject(new KubeApiError('forbidden', 'no'));
      },
    }));
    recorder.record(preempted('batch-3'));
    await clock.advance(60_000);
    expect(calls).toBe(1);
    expect(recorder.stats().dropped).toBe(1);
  });

  test('creates a new event for a repeat if the stored event has expired', async () => {
    const { clock, client, recorder, stored } = setUp();
    recorder.record(preempted('batch-3'));
    await clock.settle();
    await client.delete(EVENTS, { name: 'batch-3.id1', namespace: 'team' });
    recorder.record(preempted('batch-3'));
    await clock.advance(31_000);
    recorder.record(preempted('batch-3'));
    expect(await stored()).toMatchObject([{ metadata: { name: 'batch-3.id2' } }]);
  });

  test('stop drops queued events and cancels all timers', async () => {
    const { clock, recorder, stored } = setUp();
    recorder.record(preempted('batch-3'));
    await clock.settle();
    recorder.record(preempted('batch-3'));
    await recorder.stop();
    recorder.record(preempted('batch-9'));
    await clock.advance(60_000);
    expect(await stored()).toHaveLength(1);
    expect(clock.firedCount).toBe(0);
  });
});

test.each([
  ['short', 'an é', 'an é'],
  ['as long as it may be', 'é'.repeat(512), 'é'.repeat(512)],
  ['too long, of two bytes each', 'é'.repeat(513), `${'é'.repeat(510)}…`],
  ['too long, of four bytes each', '💡'.repeat(257), `${'💡'.repeat(255)}…`],
])(
  "truncates an event's note by its size in bytes, as the API server measures it: %s",
  (_what, note, expected) => {
    const event = eventObject(preempted('x', note), { controller: 'c', instance: 'i' }, 'x.1', 0);
    expect(event['note']).toBe(expected);
  },
);

test('eventName respects the name length limit, and ends a truncated name with a letter or digit', () => {
  const name = eventName(`${'a'.repeat(216)}-${'b'.repeat(100)}`, 'x'.repeat(36));
  expect(name).toHaveLength(253);
  expect(name).toMatch(/^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/);
  expect(eventName(`${'a'.repeat(215)}-b`, 'x'.repeat(36))).toMatch(/a\.x+$/);
});
