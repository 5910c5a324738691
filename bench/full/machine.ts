import { existsSync, readFileSync } from 'node:fs';

const STAT = '/proc/stat';

/** Returns a reader of the percentage of processor time that the hypervisor withholds from now on. */
export function watchSteal(): () => number {
  if (!existsSync(STAT)) return () => Number.NaN;
  const read = () => {
    // The first line has the ticks of all processors by state, and the eighth is steal.
    const ticks = readFileSync(STAT, 'utf8').split(/\s+/, 9).slice(1).map(Number);
    return { all: ticks.reduce((sum, count) => sum + count), stolen: ticks.at(-1) ?? 0 };
  };
  const before = read();
  return () => {
    const { all, stolen } = read();
    return (100 * (stolen - before.stolen)) / (all - before.all);
  };
}
