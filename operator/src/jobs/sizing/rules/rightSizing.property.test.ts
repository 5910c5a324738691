import { expect, test } from '@jest/globals';
import * as fc from '../../../../../test/support/fastCheck.ts';
import { confidenceOf } from './confidence.ts';
import { decideSuggestion } from './rightSizing.ts';
import { EMPTY_HISTORY, PERIODS, withRequest, withTime, withUse } from './useHistory.ts';

/**
 * Tests arbitrary job histories in which instances start, settle, burst, are killed, and change
 * their requests.
 */

const PERIOD_MS = 86_400_000;
const MIB = 2 ** 20;
/** Number of periods for which start-up peaks are guaranteed to be retained. */
const START_PERIODS = 2;

const TARGET = { autoscaler: 'web', resource: 'cpus', percent: 70 } as const;

const amounts = fc.record({
  cpus: fc.integer({ min: 0, max: 16_000 }),
  mem: fc.integer({ min: 0, max: 8192 }).map((mib) => mib * MIB),
});
const anyEvent = fc.oneof(
  { weight: 4, arbitrary: fc.record({ used: amounts, isSteady: fc.boolean() }) },
  { weight: 1, arbitrary: fc.record({ killedAtBytes: fc.integer({ min: 1, max: 8192 * MIB }) }) },
  { weight: 8, arbitrary: fc.record({ passedMs: fc.integer({ min: 1, max: 2 * PERIOD_MS }) }) },
  { weight: 1, arbitrary: fc.record({ requested: amounts }) },
);

interface Seen {
  readonly period: number;
  readonly keptFor: number;
  readonly cpus: number;
  readonly mem: number;
}

test("never suggests less than the job's peak usage in the last week, or less than a limit at which the job was OOM-killed", () => {
  let judged = 0;
  fc.assert(
    fc.property(amounts, fc.array(anyEvent, { maxLength: 80, size: 'max' }), (first, events) => {
      let history = withRequest(EMPTY_HISTORY, first);
      let period = 0;
      const seen: Seen[] = [];
      for (const event of events) {
        const now = { nowMs: (period + 1) * PERIOD_MS, periodMs: PERIOD_MS };
        if ('passedMs' in event) {
          const next = withTime(history, event.passedMs, PERIOD_MS);
          if (next.peaks !== history.peaks) period += 1;
          history = next;
        } else if ('requested' in event) history = withRequest(history, event.requested);
        else if ('used' in event) {
          history = withUse(history, event, now);
          seen.push({ period, keptFor: event.isSteady ? PERIODS : START_PERIODS, ...event.used });
        } else {
          history = withUse(history, { ...event, isSteady: true }, now);
          seen.push({ period, keptFor: PERIODS, cpus: 0, mem: event.killedAtBytes });
        }
        const suggestion = decideSuggestion(history.requested, history, {
          confidence: confidenceOf(history, PERIOD_MS),
          targets: [TARGET],
        });
        if (suggestion === undefined) continue;
        judged += 1;
        const { cpus = 0, mem = 0 } = suggestion.suggested;
        if (period < PERIODS) expect(suggestion.saves).not.toHaveProperty('mem');
        const usableCpus = suggestion.saves['cpus'] ? (cpus * TARGET.percent) / 100 : cpus;
        for (const sample of seen.filter((use) => period - use.period <= use.keptFor)) {
          expect(usableCpus).toBeGreaterThanOrEqual(sample.cpus);
          expect(mem).toBeGreaterThanOrEqual(sample.mem);
        }
      }
    }),
    { numRuns: 500 },
  );
  expect(judged).toBeGreaterThan(100);
});
