import { expect, test } from '@jest/globals';
import type { ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import { unusedReservations } from './unusedReservations.ts';

const reservation = (name: string, boundCount: number, cpus: string): ReservationObject => ({
  metadata: { name },
  spec: { role: 'eng', resources: { cpus: '4' } },
  status: { boundCount, allocated: { cpus } },
});

test('subtracts task allocations from the amount reserved across all agents', () => {
  const all = [reservation('full', 2, '8'), reservation('a', 1, '1'), reservation('b', 3, '2')];
  expect(unusedReservations(all, 'cpus')).toEqual([
    { name: 'b', role: 'eng', reserved: 12_000, unused: 10_000 },
    { name: 'a', role: 'eng', reserved: 4_000, unused: 3_000 },
  ]);
  expect(unusedReservations(all, 'mem')).toEqual([]);
});
