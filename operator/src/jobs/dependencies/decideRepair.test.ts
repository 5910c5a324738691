import { expect, test } from '@jest/globals';
import type { AdhocJobFacts } from '../adhoc/decideAdhocJob.ts';
import { withAwaitedCleanUp } from './decideRepair.ts';

const NOTE = '; the requested repair waits for the clean-up tidy';
const NOTED = `it failed${NOTE}`;
const CAUSE = { code: 'RepairWaits', note: NOTE };

const ended = (message: string, cause?: object) =>
  ({ status: { conditions: [{ type: 'Succeeded', message }], cause } }) as AdhocJobFacts;

test.each([
  ['no note', ended('it failed')],
  ['a note', ended(NOTED, CAUSE)],
  ['a note in other words', ended('it failed, other words', { ...CAUSE, note: ', other words' })],
  ['a cause that 0.7.0 has left behind', ended('it failed', CAUSE)],
  ['a note of 0.7.0', ended(NOTED)],
])('a final message with %s names a clean-up once, and only while it runs', (_what, facts) => {
  expect(withAwaitedCleanUp(facts, 'tidy')).toEqual(ended(NOTED, CAUSE));
  expect(withAwaitedCleanUp(facts, undefined)).toEqual(ended('it failed'));
});
