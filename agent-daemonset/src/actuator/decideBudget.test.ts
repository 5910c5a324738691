import { expect, test } from '@jest/globals';
import { decideBudget } from './decideBudget.ts';
import { DEFAULT_ACTUATOR_CONFIG, NO_OWN_WAITS, type NodeReading } from './types.ts';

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
    name: 'falls to a quarter if owners took that capacity too',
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
    {
      budgetMillis: 1200,
      calmSince: reading,
      hasOwnerWaited: false,
      wasPressed,
      ownWaits: NO_OWN_WAITS,
    },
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

interface Case {
  readonly name: string;
  /** Default: 1,200m. Null means that the borrowers are not limited. */
  readonly budget?: number | null;
  /** The use and the wait of an owner that requests one CPU. */
  readonly owner?: readonly [usedMillis: number, waitPermille: number];
  /** Of four CPUs, of which a tenth is 400m. */
  readonly idle?: number;
  readonly used?: number;
  readonly calmMs?: number;
  readonly hasOwnerWaited?: boolean;
  readonly areActive?: boolean;
  readonly smallestShare?: number;
  readonly next: number | undefined;
}

const CALM_MS = DEFAULT_ACTUATOR_CONFIG.calmMs;

function decide({ budget = 1200, owner, idle, used = 1000, calmMs = 250, ...more }: Case) {
  const { hasOwnerWaited = false, areActive = true, smallestShare = 1 } = more;
  const after = (ms: number) =>
    ({
      ...reading,
      monotonicMs: 5000 + ms,
      capacityMillis: 4000,
      idle: idle === undefined ? undefined : { cpus: [0, 1, 2, 3], usec: idle * ms },
      pods: [{ uid: 'b', isBorrower: true, cpuUsec: used * ms, timesThrottled: 0 }],
    }) as unknown as NodeReading;
  const waiting = owner
    ? [{ uid: 'o', requestMillis: 1000, usedMillis: owner[0], waitPermille: owner[1] }]
    : [];
  const interval = {
    owners: waiting,
    borrowedMillis: used,
    idle: idle === undefined ? undefined : { millis: idle, ofMillis: 4000 },
    loads: new Map(),
    spanMs: 250,
  };
  return decideBudget(
    {
      budgetMillis: budget ?? undefined,
      calmSince: after(0),
      hasOwnerWaited,
      wasPressed: false,
      ownWaits: NO_OWN_WAITS,
    },
    {
      reading: after(calmMs),
      interval,
      borrowers: new Map(),
      waiting,
      areActive,
      floorMillis: 40,
      smallestShare,
    },
    DEFAULT_ACTUATOR_CONFIG,
  );
}

// biome-ignore format: a table
test.each<Case>([
  { name: 'an owner starves beside idle CPU', owner: [500, 400], idle: 2000, next: 800 },
  { name: 'an owner starves and nothing limited them', budget: null, owner: [500, 400], idle: 2000, next: 800 },
  { name: 'an owner starves and they exceed the budget', owner: [500, 400], idle: 2000, used: 2000, next: 960 },
  { name: 'an owner waits and the idle time is unknown', owner: [100, 100], next: 250 },
  { name: 'an owner waits and less than half of the capacity is idle', owner: [100, 100], idle: 199, next: 799 },
  { name: 'they use almost nothing', owner: [100, 100], idle: 0, used: 100, next: 40 },
])('borrowers are cut back if $name', (given) => {
  expect(decide(given)).toMatchObject({ budgetMillis: given.next, hasOwnerWaited: true, wasPressed: true });
});

// biome-ignore format: a table
test.each<Case>([
  { name: 'the owner does not always have work', owner: [500, 399], idle: 2000, next: 1200 },
  { name: 'the owner gets what it requested', owner: [1000, 400], idle: 2000, next: 1200 },
  { name: 'half of the capacity is idle', owner: [100, 100], idle: 200, next: 1200 },
  { name: 'the borrowers have not run', owner: [500, 400], idle: 0, areActive: false, next: 1200 },
  { name: 'the calm has been too short', calmMs: CALM_MS - 1, idle: 2000, next: 1200 },
  { name: 'an owner waited earlier', hasOwnerWaited: true, idle: 2000, next: 1200 },
])('the budget stays, and a wait is remembered, if $name', (given) => {
  const hasOwnerWaited = given.hasOwnerWaited ?? given.owner !== undefined;
  expect(decide(given)).toMatchObject({ budgetMillis: given.next, calmSince: { monotonicMs: 5000 }, hasOwnerWaited, wasPressed: false });
});

// biome-ignore format: a table
test.each<Case>([
  { name: 'stays absent', budget: null, idle: 2000, next: undefined },
  { name: 'doubles', idle: 400, next: 2400 },
  { name: 'doubles from the floor', budget: 10, idle: 400, next: 80 },
  { name: 'ends once it limits nothing', budget: 2000, idle: 400, next: undefined },
  { name: 'doubles if owners waited and the idle time is unknown', hasOwnerWaited: true, next: 2400 },
  { name: 'grows only into the spare CPU if owners waited', hasOwnerWaited: true, idle: 900, next: 1800 },
  { name: 'at most doubles if owners waited', hasOwnerWaited: true, idle: 3000, next: 2400 },
  { name: 'does not shrink if owners waited', hasOwnerWaited: true, idle: 300, next: 1200 },
  { name: 'ends once the smallest borrower could use the machine', budget: 2000, hasOwnerWaited: true, idle: 3000, next: undefined },
  { name: 'lasts while it limits the smallest borrower', budget: 2000, hasOwnerWaited: true, idle: 3000, smallestShare: 0.5, next: 4000 },
])('after a calm period the budget $name', (given) => {
  expect(decide({ ...given, calmMs: CALM_MS })).toMatchObject({ budgetMillis: given.next, calmSince: { monotonicMs: 5000 + CALM_MS }, hasOwnerWaited: false, wasPressed: false });
});
