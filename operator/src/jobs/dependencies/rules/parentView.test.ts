import { expect, test } from '@jest/globals';
import type { AdhocJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { decideGate } from './gate.ts';
import type { Neighbours } from './neighbours.ts';
import { viewParent } from './parentView.ts';
import { isStillNeeded } from './retention.ts';

const NOBODY: Neighbours = {
  nowMs: 0,
  find: () => undefined,
  run: () => undefined,
  cron: () => undefined,
  nextTime: () => undefined,
  hasLiveTasks: () => false,
  laterSteps: () => [],
  runsOf: () => [],
  followersOf: () => [],
  childrenOf: () => [],
};

test.each([
  [{ running: 1 }, 'Waiting'],
  [{ killing: 1 }, 'Waiting'],
  [{ killing: 0 }, 'Failed'],
])('a child sees a failed parent with %j as %s, and keeps it', (counts, state) => {
  const entry = { job: 'a', kind: 'AdhocJob', until: 'Ended' } as const;
  const child = { metadata: { name: 'b' }, spec: { after: [entry] } } as AdhocJobObject;
  const status = { result: 'Failed', counts };
  const parent = { kind: 'AdhocJob', metadata: { name: 'a' }, spec: {}, status } as AdhocJobObject;
  const jobs = { ...NOBODY, find: () => parent, run: () => parent, childrenOf: () => [child] };
  expect(viewParent(child, entry, jobs).state).toBe(state);
  expect(viewParent(child, { ...entry, until: 'Succeeded' }, jobs).state).toBe(state);
  expect(isStillNeeded(parent, jobs)).toBe(true);
});

test.each([
  // Release 0.7.0 stored no code.
  ['a failed: oh', undefined, 'a failed: oh; a was deleted', 'ParentDeleted:a'],
  ['a failed; a was deleted', undefined, 'a failed; a was deleted', 'ParentDeleted:a'],
  ['x was suspended', undefined, 'x was suspended', 'Suspended'],
  ['words', 'ParentFailed', 'words; a was deleted', 'ParentDeleted:a'],
  ['words', 'ParentDeleted:x', 'words; a was deleted', 'ParentDeleted:a'],
  ['words', 'ParentDeleted:a', 'words', 'ParentDeleted:a'],
  ['words', 'Suspended', 'words', 'Suspended'],
])(
  'once its parent is deleted, the cause "%s" with the code %s becomes "%s"',
  (cause, causeCode, text, code) => {
    const after = {
      state: 'Skipped',
      since: '',
      cause,
      causeCode,
      parents: [{ job: 'a', state: 'Failed' }],
    };
    const spec = { after: [{ job: 'a' }] };
    const child = {
      kind: 'AdhocJob',
      metadata: { name: 'b' },
      spec,
      status: { after },
    } as AdhocJobObject;
    expect(decideGate(child, NOBODY)).toMatchObject({
      reason: code === 'Suspended' ? 'Suspended' : 'Skipped',
      after: { cause: text, causeCode: code },
    });
  },
);
