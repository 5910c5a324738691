import { expect, test } from '@jest/globals';
import { decideFactors, type Factor, type Sibling } from './decideFactors.ts';
import { divide } from './divide.ts';

const sibling = (used: number, more: Partial<Sibling> = {}): Sibling => ({
  weightMilli: 1000,
  used,
  isActive: true,
  demand: 1,
  largestTask: 0.025,
  former: undefined,
  ...more,
});

test.each([
  ['a role that had everything keeps a quarter of its weight', [sibling(1), sibling(0)], [0.25, 1]],
  ['use by weight changes nothing', [sibling(0.75, { weightMilli: 3000 }), sibling(0.25)], [1, 1]],
  ['no factor is below 1/16', [sibling(1), sibling(0, { weightMilli: 99_000 })], [0.063, 1]],
  ['an idle role is judged as if it joined', [sibling(1), sibling(0, { isActive: false })], [1, 4]],
])('%s', (_name, siblings, factors) => {
  expect(decideFactors(siblings, true).map(({ factor }) => factor)).toEqual(factors);
});

/** Plays 60 half-lives with tasks of one GPU, and counts the evictions of the last 30. */
function lateEvictions(
  gpus: number,
  weights: number[],
  wants: number[],
  mayEvict: boolean,
): number {
  const teams = weights.map((weight, at) => ({
    weightMilli: 1000 * weight,
    wanted: wants[at] ?? gpus,
    held: at === 0 ? gpus : 0,
    used: 0,
  }));
  const capacity = { gpus: 1000 * gpus };
  let [factors, evictions] = [[] as readonly Factor[], 0];
  for (let step = 0; step < 60 * 24; step++) {
    factors = decideFactors(
      teams.map(({ used, weightMilli, wanted }, at) =>
        sibling(used, {
          weightMilli,
          demand: wanted / gpus,
          largestTask: 1 / gpus,
          former: factors[at],
        }),
      ),
      mayEvict,
    );
    const siblings = teams.map(({ weightMilli, wanted }, at) => ({
      weightMilli: weightMilli * (factors[at]?.factor ?? 1),
      floors: [],
      demand: { gpus: 1000 * wanted },
    }));
    const entitled = divide(capacity, siblings, capacity).map((part) => (part['gpus'] ?? 0) / 1000);
    for (const [at, team] of teams.entries())
      while (team.held + 1 <= (entitled[at] ?? 0)) {
        (teams.find(({ held }, other) => held > (entitled[other] ?? 0)) as typeof team).held--;
        team.held++;
        evictions += Number(step > 30 * 24);
      }
    for (const team of teams) team.used += (team.held / gpus - team.used) * (1 - 0.5 ** (1 / 24));
  }
  return evictions;
}

test.each([
  { gpus: 5, weights: [1, 1, 1], wants: [] },
  { gpus: 49, weights: Array<number>(10).fill(1), wants: [] },
  { gpus: 15, weights: [3, 1, 3, 3, 1, 1, 1, 1], wants: [15, 15, 1, 1, 15, 15, 15, 1] },
])(
  'reclaim rests on $gpus GPUs, where the plain formula evicts for ever',
  ({ gpus, weights, wants }) => {
    expect(lateEvictions(gpus, weights, wants, false)).toBeGreaterThan(0);
    expect(lateEvictions(gpus, weights, wants, true)).toBe(0);
  },
);
