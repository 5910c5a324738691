import { beforeAll, expect, test } from '@jest/globals';
import { type Steps, totalOf } from '../cost/functionSteps.ts';
import { measureTeams, type TeamsRun } from '../cost/sizes/measureTeams.ts';

// Each team has a Role, a Quota and a Reservation. With three times the teams, a walk over all
// objects for each object grows ninefold. See test/cost/README.md.

let fewest: TeamsRun;
let few: TeamsRun;
let many: TeamsRun;
beforeAll(async () => {
  [fewest, few, many] = (await measureTeams([30, 100, 300])) as [TeamsRun, TeamsRun, TeamsRun];
}, 600_000);

/** Adds up the steps of the functions whose file and name contain `where`. */
const stepsIn = (steps: Steps, where: string): number =>
  totalOf(Object.fromEntries(Object.entries(steps).filter(([key]) => key.includes(where))));

const growthOf = (phase: 'arrival' | 'creation' | 'rest', where = ''): number =>
  stepsIn(many[phase], where) / stepsIn(few[phase], where);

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

test('an arrival of three times the teams costs less than five times as much', () => {
  expect(growthOf('arrival')).toBeLessThan(4.3);
});

test('creating three times the teams one by one costs less than five times as much', () => {
  expect(growthOf('creation')).toBeLessThan(4.7);
});

test.each([
  ['searches for nodes', 'reservations/bindReservations.ts tryBind'],
  ['explains a shortage', 'reservations/explainBinding.ts shortfallMessage'],
])('with ten times the teams, their creation %s about ten times as often', (_what, where) => {
  expect(stepsIn(many.creation, where) / stepsIn(fewest.creation, where)).toBeLessThan(11);
});

test.each([
  ['derives the policy of no other role', 'capacity/roleTable.ts sharingOf', 3.3],
  ['does not sum the guarantees for the allocator', 'allocator/unmetGuarantees.ts', 3.3],
  ['sums the claims of no other Reservation', 'reservations/chargedRoom.ts', 3.5],
  ['asks no other Reservation what it lacks', 'reservations/decideWant.ts decideWant', 3.3],
  ['does not build the role table again', 'capacity/roleTable.ts', 3.8],
  ['parses the amounts of no other object', 'schema/quantity.ts parseAmounts', 3.3],
])('a new object %s', (_what, where, limit) => {
  expect(growthOf('creation', where)).toBeLessThan(limit);
});

test('a new Quota does not add up all guarantees again for its verdict', () => {
  // Building the trees for each Quota takes about 14,000 steps for each.
  expect(stepsIn(many.creation, 'role/guaranteeTrees.ts') / 300).toBeLessThan(200);
});
