import { z } from 'zod';
import { Sizing } from '../../../../common/schema/crd/sizing.ts';
import { fractionOf } from './reportSampler.ts';

/**
 * The ConfigMaps in Mezzo's namespace that store the measurements of guests. The chart grants access
 * by these names. With the maximum number of series, each is about half full at most.
 */
export const SIZING_MAPS: readonly string[] = Array.from(
  { length: 16 },
  (_, index) => `mezzo-sizing-${index}`,
);

/** Returns the name of the ConfigMap that stores a series. */
export const sizingMapOf = (key: string): string =>
  SIZING_MAPS[Math.floor(fractionOf(key) * SIZING_MAPS.length)] ?? '';

const GuestRecord = z.object({
  key: z.string(),
  isRun: z.boolean(),
  /** The time of the last sample. */
  seenAtMs: z.number(),
  usage: Sizing,
});

/** The stored measurements of one series. */
export type GuestRecord = z.infer<typeof GuestRecord>;

/** Writes one record per line, so that a damaged line loses only one series. */
export const formatRecords = (records: readonly GuestRecord[]): string =>
  records.map((record) => JSON.stringify(record)).join('\n');

/** Returns undefined in the place of each line that is not a record. */
export const parseRecords = (text: string): readonly (GuestRecord | undefined)[] =>
  text
    .split('\n')
    .filter((line) => line !== '')
    .map(parseRecord);

function parseRecord(line: string): GuestRecord | undefined {
  try {
    return GuestRecord.parse(JSON.parse(line));
  } catch {
    return undefined;
  }
}
