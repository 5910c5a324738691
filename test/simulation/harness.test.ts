import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { parseCliOptions } from './cliOptions.ts';
import { runOne } from './runOne.ts';

describe('a simulation run with a given seed', () => {
  test('always produces the same history, regardless of earlier runs', async () => {
    const run = async (seed: number): Promise<string> =>
      (await runOne({ seed, keepsHistory: false, checkDeterminism: false })).hash;
    const first = await run(3);
    const other = await run(4);
    expect(await run(3)).toBe(first);
    expect(other).not.toBe(first);
  });

  test('returns its history only on request', async () => {
    const request = { seed: 5, checkDeterminism: false };
    const shown = await runOne({ ...request, keepsHistory: true });
    const hidden = await runOne({ ...request, keepsHistory: false });
    expect(shown.history.length).toBeGreaterThan(20);
    expect(hidden.history).toEqual([]);
    expect(hidden.hash).toBe(shown.hash);
  });
});

describe('the command line', () => {
  const run = promisify(execFile);
  const cli = join(import.meta.dirname, 'cli.ts');

  test('prints a failing seed with its replay command, and exits with code 1', async () => {
    const failed = run(process.execPath, [
      cli,
      '--seeds',
      '2',
      '--from',
      '504',
      '--plant',
      'oneTooMany',
    ]);
    const { code, stdout } = (await failed.catch((error: unknown) => error)) as {
      code: number;
      stdout: string;
    };
    expect(code).toBe(1);
    expect(stdout).toContain(
      'replay: npm run sim -- --scenario owner --seed S --plant oneTooMany --verbose',
    );
    expect(stdout.trimEnd().split('\n').at(-1)).toBe('0 passed, 2 failed');
  });

  test('rejects invalid options and names them', () => {
    expect(() => parseCliOptions(['--seeds', 'many'])).toThrow('--seeds must be a whole number');
    expect(() => parseCliOptions(['--plant', 'nothing'])).toThrow('nothing is no planted fault');
    expect(() => parseCliOptions(['--sed', '1'])).toThrow("'--sed'");
    const options = parseCliOptions(['--seeds', '3', '--from', '7']);
    expect(options).toMatchObject({ seeds: [7, 8, 9], isReplay: false });
    expect(parseCliOptions(['--seed', '9'])).toMatchObject({ seeds: [9], isReplay: true });
    expect(parseCliOptions(['--scenario', 'all'])).toMatchObject({
      scenarios: expect.arrayContaining(['faults', 'owner', 'sharing-guests']),
    });
  });
});
