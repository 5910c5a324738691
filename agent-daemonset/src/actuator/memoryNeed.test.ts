import { expect, test } from '@jest/globals';
import { isMemoryShort, nextMemoryMark } from './memoryNeed.ts';
import { DEFAULT_ACTUATOR_CONFIG, type MemoryMark } from './types.ts';

const MIB = 2 ** 20;

/**
 * Whether memory counts as low at any of the readings. The readings are taken four times a second,
 * on a node with 8 GiB by default.
 */
function isEverShort(availableMib: readonly number[], totalMib = 8192): boolean {
  let mark: MemoryMark | undefined;
  return availableMib.some((mib, index) => {
    const reading = {
      monotonicMs: index * 250,
      memoryBytes: totalMib * MIB,
      availableBytes: mib * MIB,
    };
    const isShort = isMemoryShort(mark, reading, DEFAULT_ACTUATOR_CONFIG);
    mark = nextMemoryMark(mark, reading);
    return isShort;
  });
}

/** Returns a series of readings that starts at `from` and decreases by `by` each time. */
const falling = (from: number, by: number, readings: number): readonly number[] =>
  Array.from({ length: readings }, (_, index) => from - by * index);

test.each([
  ['a twentieth is left', [400], true],
  ['little is left, and 200 MiB a second go', falling(1100, 50, 12), true],
  ['much is left, and as much goes', falling(4000, 50, 12), false],
  ['little is left, and a program starts', [1100, ...falling(1060, 0, 20)], false],
])('%s', (_what, availableMib, isShort) => {
  expect(isEverShort(availableMib)).toBe(isShort);
});

test("on a small node, memory is short before the kubelet's threshold of 100 MiB", () => {
  expect(isEverShort([140], 1024)).toBe(true);
  expect(isEverShort([160], 1024)).toBe(false);
});
