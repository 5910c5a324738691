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

test.each([
  { reason: 'LimitBelowConsumption', row: /^web +2 +3 /m },
  { reason: 'RoleNotFound', row: /^web +2 +- /m },
])(
  'after $reason, mezzo quota shows the limit in effect, and the cause',
  async ({ reason, row }) => {
    const ready = { type: 'Ready', status: 'False', reason, message: 'the cause' };
    const quota = {
      kind: 'Quota',
      metadata: { name: 'shop' },
      spec: { role: 'web', limits: { cpus: '1' } },
      status: { conditions: [ready], consumed: { cpus: '2' }, inEffect: { limits: { cpus: '3' } } },
    };
    const { stdout } = await mezzoWith(`echo '${JSON.stringify({ items: [quota] })}'`, {
      args: ['quota'],
    });
    expect(stdout).toMatch(row);
    expect(stdout).toContain('Quota shop does not apply as written: the cause');
  },
);
