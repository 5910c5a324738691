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
  { reason: 'RoleNotFound', roles: [{ path: 'web' }], row: /^web +2 +3 /m },
])(
  'after $reason, mezzo quota shows the limit in effect, and the cause',
  async ({ reason, roles, row }) => {
    const ready = { type: 'Ready', status: 'False', reason, message: 'the cause' };
    const quota = {
      kind: 'Quota',
      metadata: { name: 'shop' },
      spec: { role: 'web', limits: { cpus: '1' } },
      status: {
        conditions: [ready],
        roles,
        consumed: { cpus: '2' },
        inEffect: { limits: { cpus: '3' } },
      },
    };
    const { stdout } = await mezzoWith(`echo '${JSON.stringify({ items: [quota] })}'`, {
      args: ['quota'],
    });
    expect(stdout).toMatch(row);
    expect(stdout).toContain('Quota shop does not apply as written: the cause');
  },
);

test('shows inherited limits and revocable CPU, also if a selector leaves out the parent', async () => {
  const [eng, web] = [
    { spec: { path: 'eng' }, status: { limit: { cpus: '0', mem: '8Gi' } } },
    { spec: { path: 'eng/web' }, status: { limit: { mem: '1Gi' }, revocable: { cpus: '500m' } } },
  ].map((role) => JSON.stringify({ kind: 'Role', metadata: { name: role.spec.path }, ...role }));
  const kubectl = `case "$*" in *team=web*) echo '{"items":[${web}]}';; *) echo '{"items":[${eng},${web}]}';; esac`;
  const { stdout } = await mezzoWith(kubectl, { args: ['role', 'tree', '-l', 'team=web'] });
  expect(stdout).toMatch(/REVOCABLE\neng\/web .* 0\(eng\) .* 1Gi .* 500m +-\n$/);
});

test('mezzo role tree shows past use and the factor', async () => {
  const pastUse = [{ name: 'h100', used: '99.2%', due: '50.0%', factor: '0.25' }];
  const role = {
    kind: 'Role',
    metadata: { name: 'all' },
    spec: { path: '*', weight: 2 },
    status: { pastUse },
  };
  const { stdout } = await mezzoWith(`echo '${JSON.stringify({ items: [role] })}'`, {
    args: ['role'],
  });
  expect(stdout).toMatch(/PAST USE +DUE +WEIGHT +FACTOR\nh100 +\* +99.2% +50.0% +2 +0.25/);
});

test('mezzo role tree shows the shares of devices without Pools', async () => {
  const status = { allocated: { cpus: '6', gpus: '48' }, entitlement: { gpus: '32' } };
  const role = { kind: 'Role', metadata: { name: 'all' }, spec: { path: '*' }, status };
  const { stdout } = await mezzoWith(`echo '${JSON.stringify({ items: [role] })}'`, {
    args: ['role'],
  });
  expect(stdout).toMatch(/DEVICE +ALLOCATED +ENTITLED +LIMIT\n\* +gpus +48 +32 +-\n$/);
});
