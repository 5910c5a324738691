import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { ensureAssets } from '../../local-cluster/assets/ensure.ts';
import { type ExecResult, tryExec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';

const WORKFLOW = join(REPOSITORY, '.github', 'workflows', 'ci.yml');

async function lint(input: string): Promise<ExecResult> {
  const { actionlint } = await ensureAssets(['actionlint']);
  return await tryExec(actionlint, ['-oneline', '-'], { input });
}

test('the CI workflow calls .ci/run and passes actionlint', async () => {
  const workflow = await readFile(WORKFLOW, 'utf8');
  expect(workflow).toMatch(/run: .*\.ci\/run$/m);
  expect(await lint(workflow)).toEqual({ code: 0, stdout: '', stderr: '' });
});

test('actionlint detects a misspelt key in the workflow', async () => {
  const workflow = (await readFile(WORKFLOW, 'utf8')).replace('runs-on:', 'run-on:');
  expect(await lint(workflow)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('run-on'),
  });
});
