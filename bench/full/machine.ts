import { existsSync, readFileSync } from 'node:fs';

const LINE_BYTES = 64;
const READS = 1_000_000;

/** Returns the nanoseconds per read within `megabytes`, if each read yields the next address. */
export function memoryLatencyNs(megabytes: number): number {
  const stride = LINE_BYTES / Int32Array.BYTES_PER_ELEMENT;
  const lines = Math.floor((megabytes * 2 ** 20) / LINE_BYTES);
  const next = new Int32Array(lines * stride);
  // Each line is inserted after a random earlier one, which makes one cycle through all of them.
  for (let line = 1; line < lines; line += 1) {
    const earlier = Math.floor(Math.random() * line) * stride;
    next[line * stride] = next[earlier] as number;
    next[earlier] = line * stride;
  }
  const fromMs = performance.now();
  let at = 0;
  for (let read = 0; read < READS; read += 1) at = next[at] as number;
  // Storing the result keeps the compiler from dropping the loop.
  next[1] = at;
  return ((performance.now() - fromMs) * 1e6) / READS;
}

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
