import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { tryExec } from '../../local-cluster/support/exec.ts';

const ROOT = join(import.meta.dirname, '../..');

test.each([
  'cli/mezzo.mjs',
  'local-cluster/down.ts',
  'local-cluster/status.ts',
  'local-cluster/assets/cli.ts',
  'test/run.ts',
  'test/simulation/cli.ts',
  'bench/agent/cli.ts',
])('%s exits quietly when its output pipe is closed', async (program) => {
  const script = 'set -o pipefail; "$0" --disable-warning=ExperimentalWarning "$1" --help | true';
  const args = ['-c', script, process.execPath, join(ROOT, program)];
  const { code, stderr } = await tryExec('bash', args);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
});
