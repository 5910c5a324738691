import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { programVersion } from '../../common/system/programVersion.ts';
import { ensureAssets } from '../../local-cluster/assets/ensure.ts';
import { exec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { environmentOutside } from '../support/outside.ts';

/** Installs the command in each way that the manual offers, with npm and its registry. */

const STEP_MS = 15 * 60_000;
const VERSION = `${programVersion()}\n`;
const BOTH_COMMANDS = 'mezzo --version && kubectl mezzo --version';

let scratch: string;
let checkout: string;

/** Runs a shell line as a user whose global packages are in `prefix`, a folder of `scratch`. */
async function type(line: string, { cwd = scratch, prefix = 'unused' } = {}): Promise<string> {
  const { kubectl } = await ensureAssets(['kubectl']);
  const outside = environmentOutside(process.env, { checkout: REPOSITORY, node: process.execPath });
  const PATH = [join(scratch, prefix, 'bin'), dirname(kubectl), outside['PATH']].join(delimiter);
  const env = { ...outside, PATH, NPM_CONFIG_PREFIX: join(scratch, prefix) };
  return exec('sh', ['-ec', line], { cwd, env, timeoutMs: STEP_MS });
}

// The repository has the files as they are now, so uncommitted changes are tested too.
beforeAll(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'mezzo-install-'));
  checkout = join(scratch, 'checkout');
  await type(`git init -q checkout && cd checkout
    git --work-tree='${REPOSITORY}' add --all
    git -c user.name=test -c user.email=test@example.com -c commit.gpgSign=false commit -qm test
    git reset -q --hard`);
}, STEP_MS);
afterAll(() => rm(scratch, { recursive: true, force: true }), STEP_MS);

test(
  'npx mezzo runs in a new checkout',
  async () => {
    expect(await type('npx --no-install mezzo --version', { cwd: checkout })).toBe(VERSION);
  },
  STEP_MS,
);

test(
  'the packed file installs globally, and into a project',
  async () => {
    const prefix = 'from-file';
    await type('npm run package && npm install --global ./dist/mezzo-*.tgz', {
      cwd: checkout,
      prefix,
    });
    expect(await type(BOTH_COMMANDS, { prefix })).toBe(VERSION.repeat(2));

    await type('mkdir project && cp checkout/dist/mezzo-*.tgz project');
    const cwd = join(scratch, 'project');
    await type('npm init -y && npm install ./mezzo-*.tgz', { cwd });
    await type(`node --input-type=module -e "import { SchedulerClient } from 'mezzo/client'"`, {
      cwd,
    });
    expect(await type('npx --no-install mezzo --version', { cwd })).toBe(VERSION);
  },
  STEP_MS,
);

test(
  'a git URL installs globally',
  async () => {
    const prefix = 'from-git';
    await type(`npm install --global 'git+${pathToFileURL(checkout).href}'`, { prefix });
    expect(await type(BOTH_COMMANDS, { prefix })).toBe(VERSION.repeat(2));
  },
  STEP_MS,
);
