import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { programVersion } from '../../common/system/programVersion.ts';
import { tryExec } from '../support/exec.ts';

test.each(['up', 'status', 'down'])('%s --version prints the version', async (program) => {
  const path = join(import.meta.dirname, '..', `${program}.ts`);
  const args = ['--disable-warning=ExperimentalWarning', path, '--version'];
  expect(await tryExec(process.execPath, args)).toEqual({
    code: 0,
    stdout: `${programVersion()}\n`,
    stderr: '',
  });
});
