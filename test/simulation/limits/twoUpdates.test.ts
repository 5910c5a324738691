import { describe, expect, test } from '@jest/globals';
import {
  PRODUCTION,
  runningCpus,
  setCpus,
  setLimit,
  startWithLimit,
  WEB,
  watchPods,
} from './limitFixtures.ts';

const NAMES = ['cart', 'shop'];

describe.each(['role', 'tier', 'pool'] as const)(
  'a %s limit lets only one of two services grow',
  (limit) => {
    test.each([
      { when: 'they are edited in turn', apartSeconds: 10, stopSeconds: 0, limitBefore: 3 },
      { when: 'they are edited together', apartSeconds: 0, stopSeconds: 0, limitBefore: 3 },
      {
        when: 'they are edited together and stop slowly',
        apartSeconds: 0,
        stopSeconds: 5,
        limitBefore: 3,
      },
      { when: 'both wait for it', apartSeconds: 7, stopSeconds: 0, limitBefore: 2 },
      { when: 'both wait for it and stop slowly', apartSeconds: 7, stopSeconds: 5, limitBefore: 2 },
    ])('if $when', async ({ apartSeconds, stopSeconds, limitBefore }) => {
      const world = await startWithLimit(limit, limitBefore, { nodes: [16] });
      // The second update decides while the first one's call to the API server is in flight.
      world.network.delayMs = 10;
      for (const name of NAMES) world.service(name, WEB, 1, { ...PRODUCTION, stopSeconds });
      await world.pass(10.3);
      const seen = watchPods(world);
      const sizes = () =>
        NAMES.map((name) => runningCpus(world, name)).toSorted((left, right) => left - right);

      setCpus(world, 'cart', 2);
      if (apartSeconds > 0) await world.pass(apartSeconds);
      setCpus(world, 'shop', 2);
      await world.pass(5);
      setLimit(world, limit, 3);
      await world.until(() => sizes().includes(2), 60);
      await world.pass(5);
      expect({ sizes: sizes(), peakCpus: seen.peakCpus, stops: seen.stopped.length }).toEqual({
        sizes: [1, 2],
        peakCpus: 3,
        stops: 1,
      });

      setLimit(world, limit, 4);
      await world.until(() => sizes().every((cpus) => cpus === 2), 60);
      expect(seen.stopped.toSorted()).toEqual(NAMES);
    });
  },
);
