import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';

test('replays a trace in UTF-16 from the standard input', () => {
  const input = Buffer.from('\uFEFFtime,pod,usage\r\n0,web,1\r\n10,web,1\r\n', 'utf16le');
  const args = [join(import.meta.dirname, 'cli.ts'), '--cpus', '4', '--trace', '-'];
  expect(execFileSync(process.execPath, args, { input }).toString()).toContain(
    '2 intervals of 10 s on 4 CPUs',
  );
});
