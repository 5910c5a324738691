import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId, offerId } from '../../../common/model/ids.ts';
import {
  answerInverseOffers,
  emptyInverseOfferBook,
  forgetInverseOffersOf,
  type InverseOfferBook,
  inverseAnswers,
  nextInverseChangeMs,
  refreshInverseOffers,
} from './inverseOfferBook.ts';
import type { Unavailability } from './offerBook.ts';

const TIMEOUT_MS = 60_000;
const MAY: Unavailability = { startMs: 1_000_000, durationMs: 60_000 };
const JUNE: Unavailability = { startMs: 2_000_000, durationMs: 60_000 };
const F = frameworkId('f');

const refresh = (
  book: InverseOfferBook,
  nowMs: number,
  away: { readonly [agent: string]: Unavailability } = { a: MAY },
  holders: readonly (readonly [string, string])[] = [['f', 'a']],
) =>
  refreshInverseOffers(book, {
    nowMs,
    timeoutMs: TIMEOUT_MS,
    unavailable: new Map(Object.entries(away)),
    holders: holders.map(([framework, agent]) => ({
      framework: frameworkId(framework),
      agent: agentId(agent),
    })),
  });
const answer = (book: InverseOfferBook, id: string, refuseMs = 5_000, framework = F) =>
  answerInverseOffers(book, {
    framework,
    ids: [offerId(id)],
    answer: 'declined',
    nowMs: 100,
    refuseMs,
  });
const first = refresh(emptyInverseOfferBook(7), 0);

describe('inverse offers', () => {
  test('are sent once to each framework that holds resources on an agent that will be unavailable', () => {
    const step = refresh(emptyInverseOfferBook(7), 0, { a: MAY, b: MAY }, [
      ['f', 'a'],
      ['f', 'a'],
      ['g', 'a'],
      ['f', 'b'],
      ['f', 'c'],
    ]);
    expect(step.issued.map((offer) => `${offer.id} ${offer.framework} ${offer.agent}`)).toEqual([
      '7-I1 f a',
      '7-I2 g a',
      '7-I3 f b',
    ]);
    expect(refresh(step.book, 10).issued).toEqual([]);
  });
  test('are rescinded and reissued when the maintenance window moves', () => {
    const step = refresh(first.book, 10, { a: JUNE });
    expect(step.rescinded.map((offer) => offer.id)).toEqual(['7-I1']);
    expect(step.issued).toMatchObject([{ id: '7-I2', unavailability: JUNE }]);
  });
  test('are rescinded when the window is removed or the framework holds nothing on the agent', () => {
    expect(refresh(first.book, 10, {}).rescinded).toHaveLength(1);
    const left = refresh(first.book, 10, { a: MAY }, []);
    expect(left.rescinded).toHaveLength(1);
    expect(inverseAnswers(left.book)).toEqual([]);
  });
  test('are reissued if they are not answered in time', () => {
    const step = refresh(first.book, TIMEOUT_MS);
    expect([step.rescinded.length, step.issued[0]?.id]).toEqual([1, '7-I2']);
  });
});

describe('an answer to an inverse offer', () => {
  test('is recorded, and the offer is reissued only after the refusal period', () => {
    expect(inverseAnswers(first.book)).toEqual([
      { framework: 'f', agent: 'a', answer: 'unknown', atMs: 0 },
    ]);
    const book = answer(first.book, '7-I1');
    expect(inverseAnswers(book)).toEqual([
      { framework: 'f', agent: 'a', answer: 'declined', atMs: 100 },
    ]);
    expect(refresh(book, 5_099).issued).toEqual([]);
    const again = refresh(book, 5_100);
    expect(again.issued).toHaveLength(1);
    expect(inverseAnswers(again.book)).toMatchObject([{ answer: 'declined' }]);
  });
  test("is discarded when the agent's maintenance window moves", () => {
    const moved = refresh(answer(first.book, '7-I1', 9e9), 200, { a: JUNE });
    expect(moved.issued).toHaveLength(1);
    expect(inverseAnswers(moved.book)).toMatchObject([{ answer: 'unknown' }]);
  });
  test('is ignored if the offer is unknown or belongs to another framework', () => {
    expect(answer(first.book, '7-I1', 0, frameworkId('g'))).toEqual(first.book);
    expect(answer(first.book, '7-I9')).toEqual(first.book);
  });
  test('is removed when its framework is removed', () => {
    const book = forgetInverseOffersOf(first.book, F);
    expect([book.offers.size, book.answers.size]).toEqual([0, 0]);
  });
});

test('the next check is due when an inverse offer times out or a refusal period ends', () => {
  expect(nextInverseChangeMs(first.book, 0, TIMEOUT_MS)).toBe(TIMEOUT_MS);
  expect(nextInverseChangeMs(answer(first.book, '7-I1'), 100, TIMEOUT_MS)).toBe(5_100);
  expect(nextInverseChangeMs(emptyInverseOfferBook(1), 0, TIMEOUT_MS)).toBe(Infinity);
});
