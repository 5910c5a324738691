import { expect, test } from '@jest/globals';
import { decideBudget } from './decideBudget.ts';
import { DEFAULT_ACTUATOR_CONFIG } from './types.ts';

const reading = {
  monotonicMs: 0,
  capacityMillis: 2000,
  reportsWaiting: true,
  memoryBytes: undefined,
  availableBytes: undefined,
  pods: [],
};

// Two CPUs, of which a tenth is 200m. An owner waits now and then; the borrowers may use 1,200m.
test.each([
  { name: 'stays while enough is idle', wasPressed: false, used: 1200, idle: 150, next: 1200 },
  { name: 'is cut to leave a tenth idle', wasPressed: false, used: 1200, idle: 0, next: 1000 },
  {
    name: 'falls to a quarter if owners took that room too',
    wasPressed: true,
    used: 1200,
    idle: 0,
    next: 300,
  },
  {
    name: 'stays if only the refilled quotas took it',
    wasPressed: true,
    used: 1380,
    idle: 20,
    next: 1200,
  },
])('the budget $name', ({ wasPressed, used, idle, next }) => {
  const waiting = [{ uid: 'owner', requestMillis: 1000, usedMillis: 250, waitPermille: 100 }];
  const interval = {
    owners: waiting,
    borrowedMillis: used,
    idle: { millis: idle, ofMillis: 2000 },
    loads: new Map(),
    spanMs: 250,
  };
  const { budgetMillis } = decideBudget(
    { budgetMillis: 1200, calmSince: reading, hasOwnerWaited: false, wasPressed },
    {
      reading,
      interval,
      borrowers: new Map(),
      waiting,
      areActive: true,
      floorMillis: 40,
      smallestShare: 1,
    },
    DEFAULT_ACTUATOR_CONFIG,
  );
  expect(budgetMillis).toBe(next);
});
