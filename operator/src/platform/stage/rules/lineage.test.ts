import { expect, test } from '@jest/globals';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { StageObject } from '../../../../../common/schema/mezzoKinds.ts';
import * as fc from '../../../../../test/support/fastCheck.ts';
import { expiryMs, lineageOf } from './lineage.ts';

const NOW_MS = 1_000_000;

/** Deletes expired stages as the controller does, until none is due. */
function afterExpiry(stages: readonly StageObject[]): readonly StageObject[] {
  const due = stages.find(
    (stage) =>
      expiryMs(stage) <= NOW_MS && lineageOf(stage, stages, NOW_MS).dependants.length === 0,
  );
  return due === undefined ? stages : afterExpiry(stages.filter((stage) => stage !== due));
}

test('in any graph of bases, expiry leaves exactly the living stages and all their bases', () => {
  const entry = fc.record({ base: fc.nat(100), isAlive: fc.constantFrom(true, false, false) });
  const property = fc.property(fc.array(entry, { maxLength: 12 }), (entries) => {
    // Two numbers beyond the list stand for a missing base, and for none.
    const bases = entries.map(({ base }) => base % (entries.length + 2));
    const stages = entries.map(({ isAlive }, index) => ({
      metadata: { name: `s${index}` },
      spec: {
        ...(bases[index] !== entries.length && { base: `s${bases[index]}` }),
        expiresAt: isoTime(isAlive ? 2 * NOW_MS : NOW_MS),
      },
    })) as readonly StageObject[];
    const needed = new Set(entries.flatMap(({ isAlive }, index) => (isAlive ? [index] : [])));
    for (const index of needed) needed.add(bases[index] ?? index);
    expect(afterExpiry(stages)).toEqual(stages.filter((_, index) => needed.has(index)));
  });
  fc.assert(property, { numRuns: 500 });
});
