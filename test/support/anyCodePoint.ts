import * as fc from './fastCheck.ts';

const SURROGATES = 0x800;
const FIRST_SURROGATE = 0xd800;

/**
 * Generates any Unicode character with equal probability, as a unit for `fc.string`. The `binary`
 * unit of fast-check is equivalent, but takes a second to build its tables in every test file.
 */
export const anyCodePoint: fc.Arbitrary<string> = fc
  .integer({ min: 0, max: 0x10ffff - SURROGATES })
  .map((index) => String.fromCodePoint(index < FIRST_SURROGATE ? index : index + SURROGATES));
