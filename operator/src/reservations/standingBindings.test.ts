import { expect, test } from '@jest/globals';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import type { BindAgent } from './binding.ts';
import { bindReservations } from './bindReservations.ts';

const START_MS = Date.UTC(2026, 0, 1);

/** The names are in the order of age. */
const reservation = (
  name: string,
  cpus: string,
  spec: Partial<ReservationObject['spec']> = {},
): ReservationObject => ({
  metadata: { name, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: { role: 'ops', selector: {}, resources: { cpus }, ...spec },
});

const agent = (name: string, cpus: number, taken = 0): BindAgent => ({
  name,
  labels: {},
  total: { cpus: cpus * 1000 },
  taken: { cpus: taken * 1000 },
});

interface Arrival {
  readonly older: readonly ReservationObject[];
  readonly arrives: ReservationObject;
  /** The agents while the older ones are decided, and a minute later at the arrival. */
  readonly agents: readonly [BindAgent[], BindAgent[]];
  readonly gets: readonly string[];
  readonly standing: readonly string[];
}

const SAME: Arrival['agents'] = [[agent('x', 4)], [agent('x', 4)]];

test.each<[string, Arrival]>([
  [
    'gets what a bound one leaves, which is not decided again',
    {
      older: [reservation('a', '3')],
      arrives: reservation('z', '1'),
      agents: SAME,
      gets: ['x'],
      standing: ['a'],
    },
  ],
  [
    'takes nothing of a bound one',
    {
      older: [reservation('a', '3')],
      arrives: reservation('z', '2'),
      agents: SAME,
      gets: [],
      standing: ['a'],
    },
  ],
  [
    'causes no search for one that is larger than every node',
    {
      older: [reservation('a', '5')],
      arrives: reservation('z', '2'),
      agents: SAME,
      gets: ['x'],
      standing: ['a'],
    },
  ],
  [
    'leaves a new, large node to one that was too large',
    {
      older: [reservation('a', '5')],
      arrives: reservation('z', '5'),
      agents: [[agent('x', 4)], [agent('y', 8)]],
      gets: [],
      standing: [],
    },
  ],
  [
    'leaves freed capacity to one that waits',
    {
      older: [reservation('a', '3')],
      arrives: reservation('z', '3'),
      agents: [[agent('x', 4, 4)], [agent('x', 4)]],
      gets: [],
      standing: [],
    },
  ],
  [
    'leaves a substitute to one whose node is gone',
    {
      older: [reservation('a', '3')],
      arrives: reservation('z', '3'),
      agents: [[agent('x', 4)], [agent('y', 4)]],
      gets: [],
      standing: [],
    },
  ],
  [
    'gets the capacity of one that has expired',
    {
      older: [reservation('a', '3', { ttlSeconds: 30 })],
      arrives: reservation('z', '3'),
      agents: SAME,
      gets: ['x'],
      standing: [],
    },
  ],
  [
    'can refine a bound one',
    {
      older: [reservation('a', '4')],
      arrives: reservation('z', '3', { parent: 'a', role: 'ops/db' }),
      agents: SAME,
      gets: ['x'],
      standing: [],
    },
  ],
  [
    'can be a volume in a bound one',
    {
      older: [reservation('a', '1', { resources: { disk: '1Gi' } })],
      arrives: reservation('z', '0', {
        resources: { disk: '1Gi' },
        volume: { from: [{ reservation: 'a', disk: '1Gi' }] } as NonNullable<
          ReservationObject['spec']['volume']
        >,
      }),
      agents: [
        [{ ...agent('x', 4), total: { disk: 2 ** 30 } }],
        [{ ...agent('x', 4), total: { disk: 2 ** 30 } }],
      ],
      gets: ['x'],
      standing: [],
    },
  ],
])('a new reservation %s', (_name, { older, arrives, agents, gets, standing }) => {
  const before = bindReservations({ reservations: older, agents: agents[0], nowMs: START_MS });
  const stored = older.map((each) => {
    const { agents: on = [], resources = {} } = before.get(each.metadata.name) ?? {};
    return { ...each, status: { agents: [...on], resources: formatResources(resources) } };
  });
  const input = { reservations: [...stored, arrives], agents: agents[1], nowMs: START_MS + 60_000 };
  const after = bindReservations({
    ...input,
    formerOf: ({ metadata }) => before.get(metadata.name),
  });

  expect(after.get('z')?.agents).toEqual(gets);
  expect(new Map([...before, ...after])).toEqual(bindReservations(input));
  expect([...before.keys()].filter((name) => !after.has(name))).toEqual(standing);
});
