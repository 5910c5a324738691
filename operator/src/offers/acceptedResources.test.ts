import { expect, test } from '@jest/globals';
import { agentId, frameworkId, offerId, rolePath } from '../../../common/model/ids.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { AcceptedResources } from './acceptedResources.ts';

const part = (reservationId: string, disk: number) => ({
  role: rolePath('eng'),
  resources: { disk },
  reservationId,
});

const RESERVATIONS = new Map([
  ['own', { spec: { volume: {} } } as ReservationObject],
  ['common', { spec: { volume: { shared: true } } } as ReservationObject],
]);

/** An offer with 10 unreserved disk, 20 reserved, a volume of 30 and a shared volume of 40. */
const offered = (): AcceptedResources =>
  new AcceptedResources(
    [
      {
        id: offerId('o'),
        framework: frameworkId('f'),
        role: rolePath('eng'),
        agent: agentId('a'),
        resources: { disk: 60 },
        revocable: {},
        reserved: { disk: 50 },
        reservedBy: [part('r', 20), part('own', 30), part('common', 40)],
        fromHold: {},
        issuedAtMs: 0,
      },
    ],
    () => RESERVATIONS,
  );

test('a launch cannot use the disk of a volume that it does not name', () => {
  expect(offered().holds({ resources: { disk: 31 }, revocable: {} })).toBe(false);
  const accepted = offered();
  expect(accepted.take({ resources: { disk: 30 }, revocable: {} })).toEqual({ disk: 20 });
  expect(accepted.resources).toEqual({ disk: 30 });
});

test('an exclusive volume can be used once and only in full; a shared volume can be reused and is not counted', () => {
  const accepted = offered();
  const wanted = { resources: { disk: 35 }, revocable: {}, volumes: ['own', 'common'] };
  expect(accepted.holds(wanted)).toBe(true);
  expect(accepted.take(wanted)).toEqual({ disk: 35 });
  expect(accepted.resources).toEqual({ disk: 25 });
  expect(accepted.holds({ ...wanted, resources: {} })).toBe(false);
  expect(accepted.holds({ ...wanted, resources: {}, volumes: ['common'] })).toBe(true);
});
