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

test.each<{ name: string; faulty: Failures; sound: Failures; verdict: Record<string, unknown> }>([
  {
    name: 'is caught by the first seed that fails',
    faulty: [[], ['quota'], ['due']],
    sound: [],
    verdict: { kind: 'caught', seed: 1, violation: { oracle: 'quota' } },
  },
  {
    name: 'is not caught by a seed that also fails without it',
    faulty: [['quota'], [], ['due']],
    sound: [['gangs']],
    verdict: { kind: 'caught', seed: 2 },
  },
  {
    name: "survives the operator's own crashes and checks, and what follows from them",
    faulty: [['crash', 'convergence'], ['lifecycle']],
    sound: [],
    verdict: { kind: 'survived', changed: 2 },
  },
  {
    name: 'survives a judge that throws',
    faulty: [['harness']],
    sound: [],
    verdict: { kind: 'survived', changed: 1 },
  },
])('a planted fault $name', async ({ faulty, sound, verdict }) => {
  const run = { withFault: runWith(faulty), withoutFault: runWith(sound) };
  expect(await huntFault({ scenario: 'faults' }, [0, 1, 2], run)).toMatchObject(verdict);
});
