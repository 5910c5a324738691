import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createSeededRng } from '../../../../../common/model/seededRng.ts';
import { type KubeApi, KubeApiError } from '../../../../../common/ports/kubeApi.ts';
import type { WireOffer, WireOperationStatus } from '../../../../../common/schema/mesos/event.ts';
import {
  FRAMEWORKS,
  type FrameworkObject,
  RESERVATIONS,
  type ReservationObject,
  ROLES,
} from '../../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../../test/support/controllers.ts';
import { allowErrors } from '../../../../../test/support/failures/judgedLog.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import {
  ALICE,
  callOf,
  countingIds,
  ListAuthorizer,
  RecordingSink,
  silentLog,
  TEST_CONFIG,
} from '../../../../../test/support/frameworkHarness.ts';
import { OperatorWorld } from '../../../../../test/support/operatorWorld.ts';
import { ALL_RESERVATIONS } from '../../../reservations/reservationController.ts';
import { createFrameworkHub, type FrameworkHub } from '../hub.ts';

/**
 * Tests operation feedback across operator crashes. The controllers and the hub are real. The API
 * server is a fake that survives the crashes.
 */

let clock: FakeClock;
let all: OperatorWorld;
let master: Master;
/** Called before each write that reaches the API server; may throw. */
let onWrite: (what: string) => void;
/** Called after each write, before its reply arrives. */
let onWritten: (what: string) => void;
beforeEach(async () => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
  all.make(ROLES, 'ops', { path: 'ops' });
  onWrite = () => undefined;
  onWritten = () => undefined;
  master = new Master();
  await master.subscribe();
});
afterEach(() => master.kill());

/** One operator process. */
class Master {
  readonly hands: ControllersByHand;
  readonly hub: FrameworkHub;
  /** The operations that this process's frameworks performed on reservations. */
  readonly actions: string[] = [];
  sink = new RecordingSink();
  /** Closes the framework's stream. */
  leave = (): void => undefined;
  #streamId = '';
  #isAlive = true;

  constructor() {
    const kube = this.#writing(all.kube);
    this.hands = new ControllersByHand(all, clock, { kube });
    this.hub = createFrameworkHub({
      scheduling: this.hands.set.scheduling,
      kube,
      world: all.world,
      authorizer: new ListAuthorizer(),
      clock,
      ids: countingIds(),
      rng: createSeededRng('feedback'),
      log: silentLog,
      config: TEST_CONFIG,
      onAction: (_framework, action) => {
        if (action.kind !== 'operation') return;
        const outcome = action.fault === undefined ? 'done' : 'failed';
        this.actions.push(`${action.operation.kind} ${outcome}`);
      },
    });
  }

  kill(): void {
    this.#isAlive = false;
    this.hands.kill();
    this.hub.stop();
  }

  /** Wraps the client so that a killed process sends no writes and receives no replies. */
  #writing(kube: KubeApi): KubeApi {
    const write = async <T>(what: string, send: () => Promise<T>): Promise<T> => {
      if (!this.#isAlive) return await new Promise<never>(() => undefined);
      onWrite(what);
      const reply = await send();
      onWritten(what);
      return this.#isAlive ? reply : await new Promise<never>(() => undefined);
    };
    return {
      ...kube,
      get: (...call) => kube.get(...call),
      list: (...call) => kube.list(...call),
      create: (...call) => write(`create ${call[0].kind}`, () => kube.create(...call)),
      update: (...call) => write(`update ${call[0].kind}`, () => kube.update(...call)),
      patch: (...call) => write(`patch ${call[0].kind}`, () => kube.patch(...call)),
      delete: (...call) => write(`delete ${call[0].kind}`, () => kube.delete(...call)),
    };
  }

  async subscribe(): Promise<void> {
    const id = { value: 'f' };
    const call = callOf({
      type: 'SUBSCRIBE',
      framework_id: id,
      subscribe: {
        framework_info: {
          id,
          user: 'root',
          name: 'example',
          roles: ['ops'],
          failover_timeout: 3_600,
          capabilities: [{ type: 'MULTI_ROLE' }, { type: 'RESERVATION_REFINEMENT' }],
        },
      },
    });
    if (call.kind !== 'SUBSCRIBE') throw new Error('not a SUBSCRIBE');
    const outcome = await this.hub.subscribe(call, ALICE);
    if (outcome.kind !== 'accepted') throw new Error(outcome.message);
    this.#streamId = outcome.streamId;
    this.sink = new RecordingSink();
    this.leave = outcome.attach(this.sink);
    await clock.advance(50);
  }

  call(type: string, body: object): void {
    const json = { type, framework_id: { value: 'f' }, [type.toLowerCase()]: body };
    const call = callOf(json);
    if (call.kind === 'SUBSCRIBE' || call.kind === 'UPDATE_FRAMEWORK') throw new Error(type);
    const outcome = this.hub.handleCall(call, { principal: 'alice', streamId: this.#streamId });
    expect(outcome).toEqual({ kind: 'accepted' });
  }

  /** Accepts the newest offer with these operations. */
  async accept(...operations: object[]): Promise<void> {
    const offer = this.offer();
    this.call('ACCEPT', { offer_ids: [offer.id], operations, filters: { refuse_seconds: 0 } });
    await clock.advance(50);
    if (!this.#isAlive) return;
    await this.hands.reconcile('reservation', ALL_RESERVATIONS);
    for (const { metadata } of reservations())
      await this.hands.reconcile('reservation', metadata.name);
    await clock.advance(50);
  }

  offer(): WireOffer {
    const event = this.sink.events.findLast((candidate) => candidate.type === 'OFFERS');
    const offer = event?.offers.offers[0];
    if (offer === undefined) throw new Error('no offer');
    return offer;
  }

  sent(): readonly WireOperationStatus[] {
    return this.sink.events.flatMap((event) =>
      event.type === 'UPDATE_OPERATION_STATUS' ? [event.update_operation_status.status] : [],
    );
  }

  async acknowledge({ operation_id, uuid }: WireOperationStatus): Promise<void> {
    this.call('ACKNOWLEDGE_OPERATION_STATUS', { operation_id, uuid: uuid?.value });
    await clock.advance(50);
  }

  async reconcile(...ids: string[]): Promise<readonly WireOperationStatus[]> {
    const before = this.sent().length;
    const operations = ids.map((value) => ({ operation_id: { value } }));
    this.call('RECONCILE_OPERATIONS', { operations });
    await clock.advance(0);
    return this.sent().slice(before);
  }
}

/** Simulates `kill -9`, then starts the next leader from the state in the API server. */
async function restart(): Promise<void> {
  master.kill();
  master = new Master();
  await master.subscribe();
}

const reservations = (): readonly ReservationObject[] =>
  [...all.api.all(RESERVATIONS)] as unknown as ReservationObject[];
const framework = (): FrameworkObject | undefined =>
  [...all.api.all(FRAMEWORKS)][0] as FrameworkObject | undefined;

const reserved = (cpus: number, ...labels: string[]): object => ({
  name: 'cpus',
  type: 'SCALAR',
  scalar: { value: cpus },
  reservations: [
    { type: 'DYNAMIC', role: 'ops', principal: 'alice' },
    ...labels.map((key) => ({
      type: 'DYNAMIC',
      role: 'ops/deep',
      principal: 'alice',
      labels: { labels: [{ key }] },
    })),
  ],
});
const reserve = (id: string, cpus: number): object => ({
  type: 'RESERVE',
  id: { value: id },
  reserve: { resources: [reserved(cpus)] },
});
const unreserve = (id: string | undefined, cpus: number): object => ({
  type: 'UNRESERVE',
  ...(id === undefined ? {} : { id: { value: id } }),
  unreserve: { resources: [reserved(cpus)] },
});
const finished = (id: string): object => ({
  operation_id: { value: id },
  state: 'OPERATION_FINISHED',
  uuid: { value: expect.any(String) },
  agent_id: { value: 'node-1' },
});

test('an unacknowledged outcome is sent again by the next master, unchanged', async () => {
  await master.accept(reserve('r', 1));
  const before = master.sent();
  expect(before).toEqual([finished('r')]);
  await restart();
  expect(master.sent()).toEqual(before);
  expect(await master.reconcile('r')).toMatchObject([{ state: 'OPERATION_FINISHED' }]);
  await clock.advance(10_000);
  expect(master.sent().filter((operationStatus) => operationStatus.uuid !== undefined)).toEqual([
    ...before,
    ...before,
  ]);
});

test('the next master reports an operation that the previous master stored but did not report before it stopped', async () => {
  onWritten = (what) => {
    if (what === 'create Reservation') master.kill();
  };
  await master.accept(reserve('r', 1));
  expect([master.sent(), reservations().length]).toEqual([[], 1]);
  await restart();
  expect(master.sent()).toEqual([finished('r')]);
});

test('every operation is reported as an action when it ends, with or without an id', async () => {
  await master.accept(reserve('r', 1));
  await master.accept(unreserve(undefined, 1));
  await master.accept(unreserve(undefined, 1));
  expect(master.actions).toEqual(['reserve done', 'unreserve done', 'unreserve failed']);
});

test('acknowledging an operation takes one write, and the next master does not resend it', async () => {
  await master.accept(reserve('r', 1));
  const writes: string[] = [];
  onWrite = (what) => writes.push(what);
  for (const operationStatus of master.sent()) await master.acknowledge(operationStatus);
  expect(writes).toEqual(['patch Reservation']);
  await restart();
  expect(master.sent()).toEqual([]);
  expect(await master.reconcile('r')).toMatchObject([{ state: 'OPERATION_UNKNOWN' }]);
});

describe('an UNRESERVE of a whole reservation', () => {
  beforeEach(async () => {
    await master.accept(reserve('r', 1));
    for (const operationStatus of master.sent()) await master.acknowledge(operationStatus);
  });

  test('keeps the object, with nothing reserved, until the operation is acknowledged', async () => {
    await master.accept(unreserve('u', 1));
    expect(reservations()).toHaveLength(1);
    expect(JSON.stringify(master.offer().resources)).not.toContain('DYNAMIC');
    await restart();
    expect(JSON.stringify(master.offer().resources)).not.toContain('DYNAMIC');
    const sent = master.sent();
    expect(sent).toEqual([finished('u')]);
    for (const operationStatus of sent) await master.acknowledge(operationStatus);
    expect(reservations()).toEqual([]);
  });

  test('deletes the object immediately if the operation has no id', async () => {
    await master.accept(unreserve(undefined, 1));
    expect(reservations()).toEqual([]);
  });

  test("preserves the object's records of other operations if the UNRESERVE has no id", async () => {
    await master.accept(reserve('r2', 1));
    await master.accept(unreserve(undefined, 2));
    await restart();
    expect(master.sent()).toEqual([finished('r2')]);
    for (const operationStatus of master.sent()) await master.acknowledge(operationStatus);
    expect(reservations()).toEqual([]);
  });

  test('deletes the remaining empty object when the framework is torn down', async () => {
    await master.accept(unreserve('u', 1));
    master.call('TEARDOWN', {});
    await clock.advance(1_000);
    expect(reservations()).toEqual([]);
  });
});

test('an operation that changes two objects finishes when both are written, and fails if only one was written', async () => {
  await master.accept(reserve('r1', 1));
  await master.accept(reserve('r2', 1));
  for (const operationStatus of master.sent()) await master.acknowledge(operationStatus);
  allowErrors(clock, 'reservation of a framework could not be written');
  let left = 1;
  onWrite = (what) => {
    if (what === 'update Reservation') left -= 1;
    if (left < 0) master.kill();
  };
  await master.accept(unreserve('u', 2));
  onWrite = () => undefined;
  await restart();
  expect(master.sent()).toMatchObject([
    { operation_id: { value: 'u' }, state: 'OPERATION_FAILED', message: expect.any(String) },
  ]);
  expect(master.sent()[0]?.message).toContain('which may be partly done');
  for (const operationStatus of master.sent()) await master.acknowledge(operationStatus);
  expect(reservations()).toHaveLength(1);
  await master.accept(unreserve('u2', 1));
  expect(master.sent().at(-1)).toEqual(finished('u2'));
  await restart();
  expect(master.sent()).toEqual([finished('u2')]);
});

test('a failure is stored on the Framework object before it is sent, and the next master resends it', async () => {
  onWrite = (what) => {
    if (what === 'create Reservation') throw new KubeApiError('forbidden', 'not you');
  };
  await master.accept(reserve('r', 1));
  const sent = master.sent();
  expect(sent).toEqual([
    { ...finished('r'), state: 'OPERATION_FAILED', message: expect.stringContaining('not you') },
  ]);
  expect(framework()?.status?.failedOperations).toMatchObject([{ id: 'r', agent: 'node-1' }]);
  await restart();
  expect(master.sent()).toEqual(sent);
  for (const operationStatus of sent) await master.acknowledge(operationStatus);
  expect(framework()?.status?.failedOperations).toBeUndefined();
  await restart();
  expect(master.sent()).toEqual([]);
});

test('an operation that ends while its framework is disconnected is reported when the framework reconnects', async () => {
  onWritten = (what) => {
    if (what === 'create Reservation') master.leave();
  };
  await master.accept(reserve('r', 1));
  expect(master.sent()).toEqual([]);
  await master.subscribe();
  expect(master.sent()).toEqual([finished('r')]);
});
