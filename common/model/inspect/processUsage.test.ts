import { expect, test } from '@jest/globals';
import { measureProcesses } from './processUsage.ts';

const measure = (...sections: readonly string[]) => {
  const output = new TextEncoder().encode(`${sections.join('\0')}/end of output/`);
  return measureProcesses(() => Promise.resolve({ output }));
};
/** Each program is its PID, parent, session, own ticks, and the ticks of its ended children. */
const sample = (uptime: number, ...programs: readonly (readonly number[])[]): string =>
  [
    `${uptime} 1`,
    ...programs.map(
      ([pid, parent, session, own, children = 0]) =>
        `${pid} (a) R 1\n) S ${parent} ${pid} ${session} 0 -1 0 0 0 0 0 ${own} 0 ${children} 0 20 0`,
    ),
  ].join('\n');

test('a run counts its ended children once, its orphans, and children in other sessions', async () => {
  const usage = await measure(
    '10 serve/0\n20 ended/3',
    sample(5, [7, 0, 7, 0], [10, 7, 10, 50], [11, 10, 10, 500], [12, 1, 10, 900], [20, 7, 20, 0]),
    sample(7, [7, 0, 7, 99], [10, 7, 10, 51, 502], [13, 10, 13, 4], [14, 1, 10, 8]),
    '/proc/10/status:VmRSS:\t900 kB\n/proc/13/status:VmRSS:\t24 kB\n/proc/10/smaps_rollup:Pss:  100 kB',
  );
  expect(usage).toEqual({ 'serve/0': { cpuMillis: 75, memBytes: 124 * 1024 } });
});

test('a runner of an earlier release is explained', async () => {
  await expect(measure('')).rejects.toThrow('before Mezzo 0.5.0');
});
