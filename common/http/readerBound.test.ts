import { describe, expect, test } from '@jest/globals';
import { FakeClock } from '../../test/support/fakeClock.ts';
import { createReaderBound } from './readerBound.ts';

describe('slow reader detection', () => {
  const bound = (): { clock: FakeClock; isTooSlow: (unreadBytes: number) => boolean } => {
    const clock = new FakeClock();
    const reader = createReaderBound(clock, 100);
    return { clock, isTooSlow: (unreadBytes) => reader.isTooSlow(unreadBytes) };
  };

  test('tolerates a burst of up to eight times the buffer size, but not one byte more', () => {
    const { isTooSlow } = bound();
    expect(isTooSlow(800)).toBe(false);
    expect(isTooSlow(801)).toBe(true);
  });

  test('a reader is too slow if its unread data exceeds the buffer size for over ten seconds', async () => {
    const { clock, isTooSlow } = bound();
    expect(isTooSlow(101)).toBe(false);
    await clock.advance(10_000);
    expect(isTooSlow(101)).toBe(false);
    await clock.advance(1);
    expect(isTooSlow(101)).toBe(true);
  });

  test('the timer resets when a reader catches up', async () => {
    const { clock, isTooSlow } = bound();
    expect(isTooSlow(500)).toBe(false);
    await clock.advance(9_000);
    expect(isTooSlow(100)).toBe(false);
    await clock.advance(9_000);
    expect(isTooSlow(500)).toBe(false);
  });

  test('idle time before a burst does not count as slow time', async () => {
    const { clock, isTooSlow } = bound();
    expect(isTooSlow(0)).toBe(false);
    await clock.advance(15_000);
    expect(isTooSlow(500)).toBe(false);
    await clock.advance(10_001);
    expect(isTooSlow(101)).toBe(true);
  });
});
