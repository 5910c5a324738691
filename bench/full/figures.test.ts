import { expect, test } from '@jest/globals';
import { combined, costsOf, delaysOf, type Sample, type Window } from './figures.ts';
import { jobSlot, Successors } from './successors.ts';

const windowOf = (before: Partial<Sample>, after: Partial<Sample>): Window => [
  { atMs: 100, ...before } as Sample,
  { atMs: 200, ...after } as Sample,
];

/** Within the window, one instance and one guest get a successor. A second guest gets none. */
function waits() {
  const successors = new Successors();
  const guest = { owner: 'guests', key: 'web' } as const;
  successors.vacate(jobSlot('plain-1', 0), 90);
  successors.vacate(guest, 110);
  successors.vacate(guest, 120);
  successors.vacate(jobSlot('spread-2', 0), 130);
  successors.occupy(jobSlot('plain-1', 0), 140);
  successors.occupy(guest, 150);
  successors.occupy(jobSlot('spread-2', 1), 160);
  successors.occupy(jobSlot('spread-2', 0), 210);
  return successors.waits;
}

test('divides by the successors in the window, and the work of jobs by their instances', () => {
  const window = windowOf(
    { threadMs: 10, writes: { 'servicejobs/status': 1 }, scans: { allocation: 5, fitChecks: 0 } },
    {
      threadMs: 30,
      writes: { 'servicejobs/status': 4, 'pods/status': 5 },
      scans: { allocation: 25, fitChecks: 8 },
    },
  );
  const { figures } = costsOf(window, waits());
  expect(figures).toMatchObject({ threadMs: 10, statuses: 3, writes: 4, agentsScanned: 14 });
});

test('omits a figure that the operator does not count, or that has no successor to divide by', () => {
  const window = windowOf({ threadMs: 10 }, { threadMs: 30 });
  const { figures } = costsOf(window, waits());
  expect([figures.agentsScanned, figures.reconciles]).toEqual([undefined, undefined]);
  expect(costsOf(window, []).figures.threadMs).toBeUndefined();
});

test('times an end without a successor until now', () => {
  expect(delaysOf(windowOf({}, {}), waits(), 1000)).toEqual({
    all: { median: 80, p99: 880, samples: 3 },
    spread: { median: 80, p99: 80, samples: 1 },
    guests: { median: 880, p99: 880, samples: 2 },
  });
});

test('combines runs into means and maxima, without the figures that one run lacks', () => {
  const runs = [
    { figures: { threadMs: 2, longestStepMs: 10, ratioSpread: 3 } },
    { figures: { threadMs: 4, longestStepMs: 30, ratioSpread: undefined } },
  ];
  expect(combined(runs)).toEqual({ threadMs: 3, longestStepMs: 30 });
});
