import { expect, test } from '@jest/globals';
import { runOne } from '../runOne.ts';

const SEEDS = 150;
/**
 * Seeds of rare situations: a job is scaled down in the middle of a batch, or beside a dead node;
 * instances fail after an abort; the good template returns while an extra
 * instance is a substitute; the only instance is lost while an update is held; a secret changes during a
 * rollback; a leader dies before it has stopped an extra instance, and a node dies too; an update
 * follows a rollback at once; a changed secret retries a failed template; a leader dies before it
 * has stored a deadline.
 */
const RARE = [
  215, 239, 365, 418, 3125, 4532, 16553, 19777, 73_000_658, 73_000_970, 73_001_449, 76_000_352,
  77_000_915, 77_001_224, 77_001_936, 78_000_648, 79_000_370, 80_001_000,
];
/** See `statusDelayOf`. */
const LATE_STATUSES = Array.from({ length: 20 }, (_item, at) => 1_000 + at);

// `npm run sim -- --scenario owner --seed S` prints the story of a seed that fails.
test(`the oracles find nothing in ${SEEDS + RARE.length + LATE_STATUSES.length} stories of an owner`, async () => {
  const failures: string[] = [];
  for (const seed of [
    ...Array.from({ length: SEEDS }, (_item, at) => at),
    ...RARE,
    ...LATE_STATUSES,
  ]) {
    const { violations } = await runOne({
      scenario: 'owner',
      seed,
      keepsHistory: false,
      checkDeterminism: false,
    });
    failures.push(...violations.map(({ kind, message }) => `seed ${seed}: ${kind}: ${message}`));
  }
  expect(failures).toEqual([]);
});
