import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { exec } from '../../../local-cluster/support/exec.ts';
import type { Run } from './decideRuns.ts';
import { PassRecord } from './passRecord.ts';
import { runDrills } from './runDrills.ts';

const SETTINGS = ['user.name=test', 'user.email=test@example.com', 'commit.gpgsign=false'];

let folder: string;
let record: PassRecord;

const write = (file: string, text: string): void => writeFileSync(join(folder, file), text);
const git = (...args: readonly string[]): Promise<string> =>
  exec('git', [...SETTINGS.flatMap((setting) => ['-c', setting]), ...args], { cwd: folder });

async function commit(): Promise<string> {
  await git('add', '--all');
  await git('commit', '--message=change');
  return (await git('rev-parse', 'HEAD')).trim();
}

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'mezzo-drills-'));
  record = new PassRecord(folder, 'passed.json');
  await git('init');
  write('passed.json', '{}');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs stubs that do what their names say. */
async function run(names: readonly string[], asked: Run['asked'] = 'inSet') {
  const played: string[] = [];
  const printed: string[] = [];
  const interrupted = new AbortController();
  async function play({ name }: Run): Promise<boolean> {
    played.push(name);
    if (name === 'throws') throw new Error('no clean-up');
    if (name === 'interrupts') interrupted.abort();
    return name !== 'fails';
  }
  const code = await runDrills(
    names.map((name) => ({ name, args: [], asked })),
    { record, play, print: (line) => printed.push(line), signal: interrupted.signal },
  );
  return { code, played, summary: printed.at(-1) };
}

test('goes on after failures, records only passes, and repeats only the failures', async () => {
  const head = await commit();
  const names = ['fails', 'throws', 'passes'];
  const { code, summary } = await run(names);
  expect(code).toBe(1);
  expect(summary).toMatch(/fails +FAILED.*\nthrows +FAILED.*\npasses +passed/);
  expect(await record.read()).toEqual({ passes: head });
  expect(await run(names)).toMatchObject({ code: 1, played: ['fails', 'throws'] });
});

test('a pass outlasts a commit of the record, but no commit of the code', async () => {
  await commit();
  await run(['passes']);
  await commit();
  expect(await run(['passes'])).toMatchObject({ code: 0, played: [] });
  expect(await run(['passes'], 'byName')).toMatchObject({ code: 0, played: ['passes'] });
  write('code.ts', '');
  const head = await commit();
  expect(await run(['passes'])).toMatchObject({ code: 0, played: ['passes'] });
  expect(await record.read()).toEqual({ passes: head });
});

test('with uncommitted changes, nothing is skipped or recorded', async () => {
  const head = await commit();
  await run(['passes']);
  write('code.ts', '');
  expect(await run(['passes', 'new'])).toMatchObject({ code: 0, played: ['passes', 'new'] });
  expect(await record.read()).toEqual({ passes: head });
});

test('a pass on an unknown commit does not count', async () => {
  await record.add('passes', 'f'.repeat(40));
  await commit();
  expect((await run(['passes'])).played).toEqual(['passes']);
});

test('after an interruption no drill starts, and the command fails', async () => {
  await commit();
  expect(await run(['interrupts', 'passes'])).toMatchObject({ code: 1, played: ['interrupts'] });
});
