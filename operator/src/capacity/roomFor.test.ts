import { expect, test } from '@jest/globals';
import type { Allocation, AllocatorAgent } from '../allocator/types.ts';
import { roomFor } from './roomFor.ts';

const reservation = (role: string, cpus: number) => ({
  role,
  resources: { cpus },
  reservationId: role,
});
const agent = {
  total: { cpus: 4000 },
  reservations: [reservation('eng', 1000), reservation('ops', 2000)],
} as unknown as AllocatorAgent;
const task = (role: string, cpus: number, reserved = 0) =>
  ({ role, resources: { cpus }, reserved: { cpus: reserved } }) as unknown as Allocation;

test.each([
  ['a role without a reservation', 'dev', 1000, {}],
  ['a role with a reservation', 'eng', 2000, { cpus: 1000 }],
  ['a sub-role of that role', 'eng/web', 2000, { cpus: 1000 }],
])('%s may use what is not reserved for others', (_who, role, cpus, reserved) => {
  expect(roomFor(agent, role, [])).toEqual({ resources: { cpus }, reserved });
});

test('a task in a reservation takes nothing from other roles', () => {
  const tasks = [task('ops', 500, 500), task('dev', 300)];
  expect(roomFor(agent, 'dev', tasks).resources).toEqual({ cpus: 700 });
});

test('sub-roles share the reservation of their parent', () => {
  const tasks = [task('eng/batch', 600, 600)];
  expect(roomFor(agent, 'eng/web', tasks).reserved).toEqual({ cpus: 400 });
});

test('a reservation has no room that other tasks occupy', () => {
  expect(roomFor(agent, 'eng', [task('dev', 3500)]).resources).toEqual({ cpus: 500 });
});

test.each([
  ['eng', 1000],
  ['ops', 1500],
])('if the reservations lack room, the last one gives way: %s has %d', (role, cpus) => {
  expect(roomFor(agent, role, [task('dev', 1500)]).resources).toEqual({ cpus });
});
