import { expect, test } from '@jest/globals';
import type { AdhocJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { Neighbours } from './neighbours.ts';
import { viewParent } from './parentView.ts';
import { isStillNeeded } from './retention.ts';

test.each([
  [{ running: 1 }, 'Waiting'],
  [{ killing: 1 }, 'Waiting'],
  [{ killing: 0 }, 'Failed'],
])('a child sees a failed parent with %j as %s, and keeps it', (counts, state) => {
  const entry = { job: 'a', kind: 'AdhocJob', until: 'Ended' } as const;
  const child = { metadata: { name: 'b' }, spec: { after: [entry] } } as AdhocJobObject;
  const status = { result: 'Failed', counts };
  const parent = { kind: 'AdhocJob', metadata: { name: 'a' }, spec: {}, status } as AdhocJobObject;
  const jobs: Neighbours = {
    nowMs: 0,
    find: () => parent,
    run: () => parent,
    cron: () => undefined,
    nextTime: () => undefined,
    hasLiveTasks: () => false,
    laterSteps: () => [],
    runsOf: () => [],
    followersOf: () => [],
    childrenOf: () => [child],
  };
  expect(viewParent(child, entry, jobs).state).toBe(state);
  expect(viewParent(child, { ...entry, until: 'Succeeded' }, jobs).state).toBe(state);
  expect(isStillNeeded(parent, jobs)).toBe(true);
});
