import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';

test('no tracked file has a conflict marker of git', () => {
  // A source archive has no index, so all files that are not ignored count there.
  const files = existsSync(join(REPOSITORY, '.git')) ? [] : ['--no-index', '--exclude-standard'];
  const search = ['grep', ...files, '-InE', '^(<{7}|>{7}|[|]{7})( |$)|^={7}$'];
  const found = spawnSync('git', search, { cwd: REPOSITORY, encoding: 'utf8' });
  expect(found).toMatchObject({ stdout: '', status: 1 });
});
