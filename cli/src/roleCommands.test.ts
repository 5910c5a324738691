import { expect, test } from '@jest/globals';
import { mezzoWith } from '../../test/support/fakeKubectl.ts';
import { roleTree } from './roleCommands.ts';
import { formatTable } from './table.ts';

test("indents child roles under their parent, and lists them before the parent's next sibling", () => {
  const roles = ['eng-ops', 'eng/web', 'ads', 'eng', 'eng/web/shop', 'eng/api'].map((path) => ({
    kind: 'Role',
    metadata: { name: path.replaceAll('/', '.') },
    spec: { path },
  }));
  const { columns, objects } = roleTree(roles);
  const lines = formatTable(columns(new Date()), objects).split('\n');
  expect(lines.slice(1).map((line) => line.replace(/ +1 .*$/, ''))).toEqual([
    'ads',
    'eng',
    '  api',
    '  web',
    '    shop',
    'eng-ops',
  ]);
});

test.each([
  ['role', 'no roles but *\n'],
  ['quota', 'no quotas\n'],
])('mezzo %s without a subcommand lists all objects', async (word, stdout) => {
  const answer = await mezzoWith(`echo '{"items":[]}'`, { args: [word] });
  expect(answer).toEqual({ code: 0, stdout, stderr: '' });
});

test('mezzo quota shows the limit in effect for a refused edit, and says why it was refused', async () => {
  const ready = {
    type: 'Ready',
    status: 'False',
    message: 'limits.cpus 1 is below the 2 consumed',
  };
  const quota = {
    kind: 'Quota',
    metadata: { name: 'shop' },
    spec: { role: 'web', limits: { cpus: '1' } },
    status: { conditions: [ready], consumed: { cpus: '2' }, inEffect: { limits: { cpus: '3' } } },
  };
  const { stdout } = await mezzoWith(`echo '${JSON.stringify({ items: [quota] })}'`, {
    args: ['quota'],
  });
  expect(stdout).toMatch(/^web +2 +3 /m);
  expect(stdout).toContain(`Quota shop does not apply as written: ${ready.message}`);
});
