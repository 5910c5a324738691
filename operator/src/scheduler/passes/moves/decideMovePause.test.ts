import { expect, test } from '@jest/globals';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import { wordsOf } from '../../../../../test/support/waits.ts';
import type { Preemption } from '../../workload.ts';
import { decideMovePause } from './decideMovePause.ts';

const at = (minute: number) => isoTime(minute * 60_000);
const abandoned = (minute: number, more: object = {}) =>
  ({
    phase: 'Abandoned',
    finishedAt: at(minute),
    message: `of ${minute}`,
    moves: [{ job: `j${minute}`, uid: `u${minute}` }],
    ...more,
  }) as unknown as Preemption;

// biome-ignore format: a table
test.each<{ when: string; records: Preemption[]; pause: object }>([
  { when: 'a move was abandoned within a minute', records: [abandoned(99.5)], pause: { tried: ['u99.5'], why: `moves pause until ${at(100.5)}; the last one ended because of 99.5` } },
  { when: 'a minute has passed', records: [abandoned(50, { reason: 'ReplacementFailed' }), abandoned(99)], pause: { tried: ['u99', 'u50'], spared: ['j50'] } },
  { when: 'three were abandoned within an hour', records: [abandoned(50), abandoned(70), abandoned(60)], pause: { tried: ['u70', 'u60', 'u50'], why: `moves pause until ${at(110)}; the last one ended because of 70` } },
  { when: 'a move is an hour old', records: [abandoned(40)], pause: {} },
  { when: 'no move was abandoned', records: [abandoned(100, { phase: 'Completed' }), abandoned(100, { moves: undefined })], pause: {} },
])('at minute 100, if $when', ({ records, pause }) => {
  const { why, ...rest } = decideMovePause(records, 6_000_000);
  expect({ ...rest, why: wordsOf(why) }).toEqual({ spared: [], tried: [], ...pause });
});
