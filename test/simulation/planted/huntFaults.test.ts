import { expect, test } from '@jest/globals';
import type { Oracle } from '../oracles.ts';
import type { RunRequest } from '../runOne.ts';
import { huntFault } from './huntFaults.ts';

/** The oracles that fail on each seed. A seed's history differs if they do. */
type Failures = readonly (readonly Oracle[])[];

const runWith =
  (failures: Failures) =>
  ({ seed }: RunRequest) => {
    const oracles = failures[seed] ?? [];
    const violations = oracles.map((oracle) => ({ oracle, atMs: 0, message: '' }));
    return Promise.resolve({ violations, hash: oracles.join() });
  };

test.each<{
  name: string;
  faulty: Failures;
  sound: Failures;
  caughtBy?: string;
  verdict: Record<string, unknown>;
}>([
  {
    name: 'is caught by the first seed that fails',
    faulty: [[], ['quota'], ['due']],
    sound: [],
    verdict: { kind: 'caught', request: { seed: 1 }, violation: { oracle: 'quota' } },
  },
  {
    name: 'is not caught by a seed that also fails without it',
    faulty: [['quota'], [], ['due']],
    sound: [['gangs']],
    verdict: { kind: 'caught', request: { seed: 2 } },
  },
  {
    name: "survives the operator's own crashes and checks, and what follows from them",
    faulty: [['crash', 'convergence'], ['lifecycle']],
    sound: [],
    verdict: { kind: 'survived', changed: 2 },
  },
  {
    name: 'that names an oracle is caught by no other',
    faulty: [['quota'], ['crash', 'due'], ['quota', 'due']],
    sound: [],
    caughtBy: 'due',
    verdict: { kind: 'caught', request: { seed: 2 }, violation: { oracle: 'due' } },
  },
  {
    name: 'survives a judge that throws',
    faulty: [['harness']],
    sound: [],
    verdict: { kind: 'survived', changed: 1 },
  },
])('a planted fault $name', async ({ faulty, sound, verdict, ...fault }) => {
  const run = { withFault: runWith(faulty), withoutFault: runWith(sound) };
  expect(await huntFault(fault, [{ seed: 0 }, { seed: 1 }, { seed: 2 }], run)).toMatchObject(
    verdict,
  );
});
