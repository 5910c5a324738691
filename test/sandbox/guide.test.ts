import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { exec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { HELLO_OUTPUT, RUN_HELLO, RUN_TEST, saveGuideFiles } from '../support/frameworkGuide.ts';

/** Follows docs/guide/frameworks.md with the sources. test/e2e/package.test.ts uses the package. */

let cwd: string;

beforeAll(() => {
  cwd = mkdtempSync(join(tmpdir(), 'mezzo-guide-'));
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(REPOSITORY, join(cwd, 'node_modules/mezzo'));
  saveGuideFiles(cwd);
});
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

const mezzo = (args: readonly string[]): Promise<string> =>
  exec(process.execPath, [join(REPOSITORY, 'cli/mezzo.mjs'), ...args], {
    cwd,
    env: { ...process.env, TMPDIR: cwd },
    timeoutMs: 150_000,
  });

test('the first program prints what the guide shows', async () => {
  expect(await mezzo(RUN_HELLO)).toBe(HELLO_OUTPUT);
});

test("the second program passes the guide's test", async () => {
  expect(await mezzo(RUN_TEST)).toContain('pass 1');
});
