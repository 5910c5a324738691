import { beforeEach, describe, expect, test } from '@jest/globals';
import { frameworkId, type OfferId, rolePath, taskId } from '../../../common/model/ids.ts';
import { type KubeApi, KubeApiError } from '../../../common/ports/kubeApi.ts';
import { RESERVATIONS, type ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../test/support/controllers.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld, taskPod } from '../../../test/support/operatorWorld.ts';
import type { FrameworkCallbacks, Offer, OfferOperation } from '../offers/types.ts';
import type { OperationResult } from './frameworkReservations.ts';
import { ALL_RESERVATIONS } from './reservationController.ts';

const F = frameworkId('f');
const STACK = [{ role: 'ops', principal: 'p' }];
const reserve = (cpus: number, operation = 'op-1'): OfferOperation => ({
  kind: 'reserve',
  operation,
  resources: { cpus },
  stack: STACK,
});

class Member implements FrameworkCallbacks {
  readonly offers: Offer[] = [];
  readonly rescinded: OfferId[] = [];
  readonly results: [string, OperationResult['kind']][] = [];
  onOffers(offers: readonly Offer[]): void {
    this.offers.push(...offers);
  }
  onRescind(offer: OfferId): void {
    this.rescinded.push(offer);
  }
  onLaunchFailed(): void {}
  onOperation(operation: string, { kind }: OperationResult): void {
    this.results.push([operation, kind]);
  }
  get last(): Offer {
    return this.offers.at(-1) as Offer;
  }
}

let clock: FakeClock;
let all: OperatorWorld;
let hands: ControllersByHand;
let f: Member;
let faults: KubeApiError[];

/**
 * Wraps the API server so that the next Reservation writes fail. With a lost reply, the write is
 * still applied.
 */
function faulty(kube: KubeApi): KubeApi {
  const failing = async <T>(write: () => Promise<T>): Promise<T> => {
    const fault = faults.shift();
    if (fault === undefined) return await write();
    if (fault.code === 'unknownOutcome') await write();
    throw fault;
  };
  return {
    get: (...call) => kube.get(...call),
    list: (...call) => kube.list(...call),
    watch: (...call) => kube.watch(...call),
    create: (...call) => failing(() => kube.create(...call)),
    update: (...call) => failing(() => kube.update(...call)),
    patch: (...call) => kube.patch(...call),
    delete: (...call) => failing(() => kube.delete(...call)),
    deleteAll: (...call) => failing(() => kube.deleteAll(...call)),
    evict: (...call) => failing(() => kube.evict(...call)),
    bind: (...call) => failing(() => kube.bind(...call)),
  };
}

const register = (name: string, roles: string[]): Member => {
  const member = new Member();
  const capabilities = { revocable: false, gpu: false };
  hands.set.scheduling.register(
    { id: frameworkId(name), roles: roles.map(rolePath), suppressedRoles: [], capabilities },
    member,
  );
  return member;
};
const objects = (): ReservationObject[] =>
  [...all.api.all(RESERVATIONS)] as unknown as ReservationObject[];
const bindAll = async (): Promise<void> => {
  await hands.reconcile('reservation', ALL_RESERVATIONS);
  for (const { metadata } of objects()) await hands.reconcile('reservation', metadata.name);
};
const perform = (operations: readonly OfferOperation[]) =>
  hands.set.scheduling.perform(F, [f.last.id], operations, 0);

const offered = () => {
  const offers = hands.set.scheduling.outstanding(F);
  return {
    cpus: offers.reduce((sum, offer) => sum + (offer.resources['cpus'] ?? 0), 0),
    reserved: offers.reduce((sum, offer) => sum + (offer.reserved['cpus'] ?? 0), 0),
  };
};

beforeEach(async () => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  faults = [];
  hands = new ControllersByHand(all, clock, { kube: faulty(all.kube) });
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
  f = register('f', ['ops']);
  await clock.advance(20);
});

describe('a reservation made by a framework', () => {
  test('is stored as an object, and reserves its resources for the role immediately', async () => {
    const other = register('g', ['dev']);
    expect(perform([reserve(3000)])).toMatchObject({
      verdicts: [{ kind: 'reserving', operation: 'op-1' }],
    });
    hands.set.scheduling.suppress(F, []);
    await clock.advance(20);
    expect(other.last.resources['cpus']).toBe(1000);
    expect(f.results).toEqual([['op-1', 'finished']]);
    await bindAll();
    expect(objects()).toMatchObject([
      { spec: { role: 'ops', agent: 'node-1', principal: 'p' }, status: { agents: ['node-1'] } },
    ]);
    hands.set.scheduling.revive(F, []);
    await clock.advance(20);
    expect(f.last).toMatchObject({ resources: { cpus: 3000 }, reserved: { cpus: 3000 } });
    expect(other.rescinded).toEqual([]);
  });

  test('provides the resources for a task launched in the same call', async () => {
    const launch = {
      task: taskId('t'),
      resources: { cpus: 2500 },
      revocable: {},
      pod: taskPod({ cpus: '2500m', role: 'ops' }),
    };
    expect(perform([reserve(2000), { kind: 'launch', launch }])).toMatchObject({
      verdicts: [{ kind: 'reserving' }, { kind: 'launching' }],
    });
    await clock.advance(50);
    await bindAll();
    expect(objects()[0]?.status).toMatchObject({ agents: ['node-1'], boundCount: 1 });
    expect(hands.set.allocation.snapshot().ledger.tasks).toMatchObject([
      { reserved: { cpus: 2000 } },
    ]);
  });

  test('is refused if it exceeds the offered resources, and later operations continue', () => {
    expect(perform([reserve(9000), reserve(1000, 'op-2')])).toMatchObject({
      verdicts: [
        {
          kind: 'operationRefused',
          operation: 'op-1',
          message: 'the offers do not contain enough of unreserved resources: 5 cpus missing',
        },
        { kind: 'reserving', operation: 'op-2' },
      ],
    });
  });

  test('is created once even if the first reply is lost', async () => {
    faults = [new KubeApiError('unknownOutcome', 'lost'), new KubeApiError('unavailable', 'down')];
    perform([reserve(3000)]);
    await clock.advance(5_000);
    expect(f.results).toEqual([['op-1', 'finished']]);
    expect(objects()).toHaveLength(1);
  });

  test('is reported as failed if the API server refuses it, and its resources are freed', async () => {
    faults = [new KubeApiError('forbidden', 'no')];
    perform([reserve(3000)]);
    await clock.advance(50);
    expect(f.results).toEqual([['op-1', 'failed']]);
    expect(objects()).toEqual([]);
    expect(offered()).toEqual({ cpus: 4000, reserved: 0 });
  });

  test('is dropped if it is deleted before it is bound', async () => {
    perform([reserve(3000)]);
    await clock.advance(50);
    all.api.delete(RESERVATIONS, { name: objects()[0]?.metadata.name ?? '' });
    hands.set.loop.trigger();
    await clock.advance(50);
    expect(offered()).toEqual({ cpus: 4000, reserved: 0 });
  });
});

describe('a reservation that a framework unreserves', () => {
  const back = (cpus: number): OfferOperation => ({
    kind: 'unreserve',
    operation: 'op-9',
    resources: { cpus },
    stack: STACK,
  });
  beforeEach(async () => {
    perform([reserve(3000)]);
    await clock.advance(50);
    await bindAll();
    hands.set.loop.trigger();
    await clock.advance(50);
    expect(f.last.reserved).toEqual({ cpus: 3000 });
  });
  test('is deleted when it is fully unreserved', async () => {
    perform([back(3000)]);
    await clock.advance(50);
    expect(objects()).toEqual([]);
    expect(f.results.at(-1)).toEqual(['op-9', 'finished']);
    expect(offered()).toEqual({ cpus: 4000, reserved: 0 });
  });
  test('is offered as unreserved immediately, and as reserved again if the write fails', async () => {
    faults = [new KubeApiError('unavailable', 'down'), new KubeApiError('forbidden', 'no')];
    perform([back(3000)]);
    await clock.advance(20);
    expect(objects()).toHaveLength(1);
    expect(offered()).toEqual({ cpus: 4000, reserved: 0 });
    await clock.advance(5_000);
    expect(f.results.at(-1)).toEqual(['op-9', 'failed']);
    expect(offered()).toEqual({ cpus: 4000, reserved: 3000 });
  });
  test('is offered with the reduced amount immediately after a partial unreserve', async () => {
    faults = [new KubeApiError('unavailable', 'down')];
    perform([back(1000)]);
    await clock.advance(20);
    expect(offered()).toEqual({ cpus: 4000, reserved: 2000 });
    await clock.advance(5_000);
    expect(offered()).toEqual({ cpus: 4000, reserved: 2000 });
  });
  test('is reduced only once by a partial unreserve, despite a lost reply and a concurrent status write', async () => {
    faults = [new KubeApiError('unknownOutcome', 'lost')];
    perform([back(1000)]);
    await clock.advance(5_000);
    expect(objects()[0]?.spec.resources).toEqual({ cpus: '2' });
    expect(f.results.at(-1)).toEqual(['op-9', 'finished']);
  });
  test('is not modified if another writer changed it in the meantime', async () => {
    perform([back(1000)]);
    const [object] = objects() as [ReservationObject];
    all.api.update(RESERVATIONS, {
      ...object,
      spec: { ...object.spec, resources: { cpus: '1' } },
    } as ReservationObject);
    await clock.advance(5_000);
    expect(f.results.at(-1)).toEqual(['op-9', 'failed']);
    expect(objects()[0]?.spec.resources).toEqual({ cpus: '1' });
  });
});
