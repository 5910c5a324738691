import { expect, test } from '@jest/globals';
import { explainUpdate } from '../../../../common/explain/updates.ts';
import type { ServiceJobFacts } from './types.ts';
import { updateProblem } from './updateMessages.ts';
import { begun } from './updateStatus.ts';

const FAILURE = { code: 'Failed', detail: 'it crashed' } as const;
const { message, causes } = explainUpdate(FAILURE, {
  code: 'RollbackFailedWithConfig',
  change: 'Secret key changed',
  detail: 'it crashed again',
});

/** A job whose update to `new` has failed, and whose rollback to `old` has failed too. */
function failedTwice(recorded: object, templateHash: string): ServiceJobFacts {
  const at = '2026-01-01T00:00:00Z';
  const update = { state: 'FAILED', targetHash: 'new', backTo: 'old', failedAt: at, ...recorded };
  return {
    spec: {},
    tasks: [],
    templateHash,
    templates: { asked: { hash: 'new' }, good: { hash: 'old' } },
    status: { templateHash: 'old', update },
  } as unknown as ServiceJobFacts;
}

const RECORDS = [
  ['in other words', { message: 'other words', causes }],
  ['by 0.7.0', { message }],
] as const;

test.each(RECORDS)(
  'a restarted rollback forgets its failure, which was recorded %s',
  (_how, recorded) => {
    expect(begun(failedTwice(recorded, 'old--1'), [], 0)).toMatchObject({
      state: 'ROLLING_BACK',
      ...explainUpdate(FAILURE),
    });
  },
);

test.each(RECORDS)(
  'no retry is advised for a failure of config that was recorded %s',
  (_how, recorded) => {
    const facts = failedTwice(recorded, 'old');
    expect(updateProblem(facts, facts.status.update)?.message).toMatch(
      /instances are not changed$/,
    );
  },
);
