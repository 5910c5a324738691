import { parseFields, parseInteger } from './hostText.ts';

type Fields = ReadonlyMap<string, string>;

/**
 * Parsed /proc/cpuinfo. Field names differ between architectures. So does the position of the
 * fields that all processors share.
 */
export interface Cpuinfo {
  /** One entry per logical CPU. Empty on s390, which lists its CPUs in a single block. */
  readonly processors: readonly Fields[];
  /** Tries the field names in order, and returns the first value found in any block. */
  first(...names: readonly string[]): string | undefined;
}

export function parseCpuinfo(text: string): Cpuinfo {
  const blocks = text.split(/\n\s*\n/).map((block) => parseFields(block, ':'));
  return {
    processors: blocks.filter((block) => parseInteger(block.get('processor')) !== undefined),
    first: (...names) => {
      for (const name of names) {
        const value = blocks.find((block) => block.has(name))?.get(name);
        if (value !== undefined && value !== '') return value;
      }
      return undefined;
    },
  };
}
