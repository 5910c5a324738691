import { describe, expect, test } from '@jest/globals';
import { type Offer, scalar } from '../../client/index.ts';
import { placesFor } from './gang.ts';

const offer = (id: string, cpus: number): Offer => ({
  id: { value: id },
  framework_id: { value: 'f' },
  agent_id: { value: `agent-${id}` },
  hostname: id,
  resources: [scalar('cpus', cpus), scalar('mem', 1_000)],
});

describe('placesFor', () => {
  test.each([
    ['places no member if one does not fit', 4, [offer('a', 1), offer('b', 0.9)], undefined],
    ['spreads members evenly over the offers', 3, [offer('b', 1), offer('a', 1)], ['a', 'b', 'a']],
    ['skips offers that are too small', 2, [offer('a', 0.4), offer('b', 1)], ['b', 'b']],
    ['places no member when there are no offers', 1, [], undefined],
    [
      'places a gang that fills the offers exactly',
      4,
      [offer('a', 1), offer('b', 1)],
      ['a', 'b', 'a', 'b'],
    ],
  ] as const)('%s', (_name, members, offers, expected) => {
    const places = placesFor(members, { cpus: 0.5, mem: 10 }, offers);
    expect(places?.map((place) => place.offer.hostname)).toEqual(expected);
  });
});
