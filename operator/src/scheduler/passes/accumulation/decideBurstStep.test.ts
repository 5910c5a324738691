import { expect, test } from '@jest/globals';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { Burst } from '../../../../../common/schema/crd/accumulation.ts';
import { wordsOf } from '../../../../../test/support/waits.ts';
import type { StoredAccumulation } from '../../workload.ts';
import { type BurstHistory, describePause, NO_HISTORY, withBurst } from './decideBurstHistory.ts';
import { decideBurstStep, ownBurstCause, type StepFacts } from './decideBurstStep.ts';

const ms = (minutes: number) => minutes * 60_000;
const at = (minutes: number) => isoTime(ms(minutes));
const burst = (
  phase: Burst['phase'],
  since: number,
  until: number,
  more: Partial<Burst> = {},
): Burst => ({
  phase,
  role: 'ml',
  resources: { cpus: '8' },
  tasks: 1,
  since: at(since),
  until: at(until),
  ...more,
});
const room = (phase: StoredAccumulation['phase']) => ({
  runs: false,
  gathering: { phase } as StoredAccumulation,
});
const FOLLOWS = { follows: 'other' };

/** The work runs. A burst lasts for an hour, and six times as long as it has accumulated. */
const factsAt = (minutes: number, more: Partial<StepFacts>): StepFacts => ({
  nowMs: ms(minutes),
  runs: true,
  gathering: undefined,
  declaredEndMs: 0,
  takenBy: undefined,
  isFollowing: false,
  mayHoldRoom: () => false,
  hasCaughtUp: () => false,
  lengthMs: (accumulatedMs) => ms(60) + 6 * accumulatedMs,
  ...more,
});
const started = (until: number) => ({
  records: { burst: burst('Running', 100, until) },
  event: {
    reason: 'BurstStarted',
    note: expect.stringContaining(`until ${at(until)} it keeps its capacity`),
  },
});
const ended = (note: string, more = {}) => ({
  records: { burst: undefined, ...more },
  event: { reason: 'BurstEnded', note: expect.stringContaining(note) },
});
const [ACCUMULATES, RUNS] = [burst('Gathering', 90, 150), burst('Running', 90, 150)];

// biome-ignore format: a table
test.each<Partial<StepFacts> & { when: string; of: Burst; step?: object }>([
  { when: 'it still gathers', of: ACCUMULATES, ...room('Gathering') },
  { when: 'it starts after 10 minutes', of: ACCUMULATES, step: started(220) },
  { when: 'it starts after another burst', of: { ...ACCUMULATES, ...FOLLOWS }, step: started(160) },
  { when: 'it starts with a long run time', of: ACCUMULATES, declaredEndMs: ms(500), step: started(500) },
  { when: 'its capacity has not come in time', of: burst('Gathering', 40, 100), ...room('Gathering'), step: ended(`did not come free by ${at(100)}`, { gathering: undefined }) },
  { when: 'its gang is starting by then', of: burst('Gathering', 40, 100), ...room('Starting') },
  { when: 'its gang starts again after the end', of: burst('Running', 40, 100), ...room('Starting'), step: ended('did not come free') },
  { when: 'another role has taken its capacity', of: RUNS, takenBy: 'web', gathering: room('Gathering').gathering, step: ended('because role web, which was not ahead, took its capacity') },
  { when: 'the work has ended', of: RUNS, runs: false, step: ended('neither runs nor has reserved capacity') },
  { when: 'a follower has ended', of: { ...ACCUMULATES, ...FOLLOWS }, runs: false, step: { records: { burst: undefined } } },
  { when: 'the work may hold other capacity', of: RUNS, runs: false, mayHoldRoom: () => true },
  { when: 'it runs', of: RUNS, declaredEndMs: ms(150), hasCaughtUp: () => true },
  { when: 'its run time becomes known', of: RUNS, declaredEndMs: ms(500), step: { records: { burst: burst('Running', 90, 500) } } },
  { when: 'that is after an hour', of: burst('Running', 40, 150), declaredEndMs: ms(500) },
  { when: 'its time is over', of: burst('Running', 40, 100), step: ended('other roles may reclaim what role ml holds') },
  { when: 'it follows a burst', of: RUNS, isFollowing: true },
  { when: 'it follows, and the role has caught up', of: RUNS, isFollowing: true, hasCaughtUp: () => true, step: ended('the burst is over;') },
])('the step of a burst at minute 100 if $when', ({ of, step, ...facts }) => {
  expect(decideBurstStep(of, factsAt(100, facts))).toStrictEqual(step);
});

const ACCUMULATED = { gatheredMs: ms(10), pausedUntilMs: ms(40) };
const LONG = burst('Running', 10, 1450);
const RESTING = { last: RUNS, hasRun: true, hasRemainder: true };

// biome-ignore format: a table
test.each<Partial<StepFacts> & { when: string; before?: Partial<BurstHistory>; of: Burst; now: number; after: Partial<BurstHistory> }>([
  { when: 'it has gathered for 10 minutes', of: ACCUMULATES, now: 100, after: { last: ACCUMULATES, gatheredMs: ms(10), pausedUntilMs: ms(130), missedAtMs: 0, hasRemainder: false } },
  { when: 'its capacity has not come', of: ACCUMULATES, now: 150, after: { missedAtMs: ms(150) } },
  { when: 'it follows another', of: { ...ACCUMULATES, ...FOLLOWS }, now: 100, after: NO_HISTORY },
  { when: 'its role had a rest', before: RESTING, of: ACCUMULATES, now: 100, after: { hasRun: false, hasRemainder: true } },
  { when: 'another role had a rest', before: RESTING, of: { ...ACCUMULATES, role: 'other' }, now: 100, after: { hasRemainder: false } },
  { when: 'its gathered capacity was taken', before: RESTING, of: ACCUMULATES, now: 100, takenBy: 'web', after: { hasRemainder: false } },
  { when: 'it ends within its usual 2 hours', before: ACCUMULATED, of: LONG, declaredEndMs: ms(1450), now: 130, after: { last: LONG, hasRun: true, usualEndMs: ms(130), pausedUntilMs: ms(40), hasRemainder: true } },
  { when: 'it runs for 5 hours', before: ACCUMULATED, of: LONG, declaredEndMs: ms(1450), now: 310, after: { pausedUntilMs: ms(310 + 210) } },
  { when: 'it declares no run time', before: ACCUMULATED, of: LONG, now: 310, after: { usualEndMs: ms(1450), pausedUntilMs: ms(40) } },
  { when: 'its usual end is known', before: { last: RUNS, usualEndMs: ms(120) }, of: RUNS, now: 200, hasCaughtUp: () => true, after: { usualEndMs: ms(120), pausedUntilMs: ms(230), hasRemainder: false } },
  { when: 'only that of an earlier burst is', before: { last: LONG, usualEndMs: ms(20) }, of: RUNS, now: 100, after: { usualEndMs: ms(150) } },
  { when: 'its capacity was taken', before: ACCUMULATED, of: RUNS, now: 100, takenBy: 'web', after: { pausedUntilMs: ms(130), hasRemainder: false } },
])('the history after a burst if $when', ({ before, of, now, after, ...facts }) => {
  expect(withBurst({ ...NO_HISTORY, ...before }, of, factsAt(now, facts))).toMatchObject(after);
});

test('messages tell the phases apart', () => {
  expect(wordsOf(ownBurstCause(ACCUMULATES))).toMatch(
    /larger than the share of role ml, .* it reserves capacity/,
  );
  expect(wordsOf(ownBurstCause({ ...ACCUMULATES, ...FOLLOWS }))).toContain(
    "if the role's present one leaves it the capacity",
  );
  expect(describePause(NO_HISTORY, 'ml')).toContain('role ml has just reserved capacity for one');
  expect(describePause({ ...NO_HISTORY, hasRun: true }, 'ml')).toContain('has just had one');
});
