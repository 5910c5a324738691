import { beforeAll, expect, test } from '@jest/globals';
import { type Steps, totalOf } from '../cost/functionSteps.ts';
import { measureTeams, type TeamsRun } from '../cost/sizes/measureTeams.ts';

// Each team has a Role, a Quota and a Reservation. With three times the teams, a walk over all
// objects for each object grows ninefold. See test/cost/README.md.

let few: TeamsRun;
let many: TeamsRun;
beforeAll(async () => {
  [few, many] = (await measureTeams([100, 300])) as [TeamsRun, TeamsRun];
}, 600_000);

const growthOf = (phase: 'arrival' | 'rest', file = ''): number => {
  const stepsIn = (steps: Steps) =>
    totalOf(Object.fromEntries(Object.entries(steps).filter(([key]) => key.includes(file))));
  return stepsIn(many[phase]) / stepsIn(few[phase]);
};

test('every object gets its status, which then stays as it is', () => {
  expect(many.reasons).toEqual({
    'Role InEffect': 300,
    'Quota InEffect': 270,
    'Quota GuaranteesAboveCapacity': 30,
    'Reservation Bound': 270,
    'Reservation LargerThanAgents': 30,
  });
  expect(many.writesAtRest).toBe(0);
});

test('a second at rest costs about the same with three times the teams', () => {
  expect(growthOf('rest')).toBeLessThan(1.4);
});

test('Reservations that arrive together are bound in linear time', () => {
  expect(growthOf('arrival', 'reservations/bindReservations.ts')).toBeLessThan(3.3);
});

test('an arrival of three times the teams costs at most six times as much', () => {
  expect(growthOf('arrival')).toBeLessThan(6);
});
