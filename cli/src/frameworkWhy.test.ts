import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { tryExec } from '../../local-cluster/support/exec.ts';
import { frameworkNamed } from './frameworkWhy.ts';
import type { FrameworkObject } from './objects.ts';

const MEZZO = join(import.meta.dirname, '../mezzo.mjs');

const framework = (
  name: string,
  spec: FrameworkObject['spec'] = {},
  status: FrameworkObject['status'] = {},
): FrameworkObject => ({ kind: 'Framework', metadata: { name }, spec, status });

const ALL = [
  framework('a', { frameworkId: 'mezzo-1-1', frameworkName: 'spark' }, { completed: true }),
  framework('b', { frameworkId: 'mezzo-1-2', frameworkName: 'spark' }),
  framework('c', { frameworkId: 'mezzo-1-3', frameworkName: 'b' }),
  framework('d', { frameworkId: 'mezzo-1-4', frameworkName: 'twin' }),
  framework('e', { frameworkId: 'mezzo-1-5', frameworkName: 'twin' }),
];

test.each([
  ['its object', 'b', 'b'],
  ['its kind and name', 'framework/spark', 'b'],
  ['its id', 'mezzo-1-1', 'a'],
  ['what it calls itself, unless it has ended', 'spark', 'b'],
])('a framework is found by %s', (_what, name, expected) => {
  expect(frameworkNamed(ALL, name).metadata.name).toBe(expected);
});

test.each([
  [false, 'copy'],
  [true, 'spark'],
])('if an applied Framework has connected: %s, its name finds %s', (connected, expected) => {
  const copy = framework('copy', { frameworkName: 'spark' }, { connected: true });
  const all = [copy, framework('spark', {}, { connected })];
  expect(frameworkNamed(all, 'spark').metadata.name).toBe(expected);
});

test.each([
  ['twin', 'several frameworks have the name twin; use one of d, e'],
  ['nobody', 'there is no framework nobody in this namespace'],
])('rejects the name %s with a helpful error', (name, said) => {
  expect(() => frameworkNamed(ALL, name)).toThrow(said);
});

let folder: string;
let operator: Server;

/**
 * Sets up a local fake operator and a fake kubectl. The fake kubectl returns the operator's address
 * and three frameworks.
 */
beforeAll(async () => {
  operator = createServer(({ url = '' }, response) => {
    const summary = 'none fits; b borrows';
    const waiting = [{ tasks: 3, needs: '2 cpus', revocable: {}, since: 'noon', summary }];
    const borrower = {
      tasks: 1,
      needs: '1 revocable cpus',
      revocable: { cpus: '1' },
      since: 'noon',
      summary: 'no node offers',
    };
    const roles = [
      { role: 'eng', why: 'nothing is free on 2 nodes', waiting, notes: ['no capacity is freed'] },
      { role: 'ads', why: 'it suppressed the role' },
      { role: 'idle', why: 'it declined', waiting: [borrower] },
      { role: 'both', why: 'it declined', waiting: [borrower, ...waiting] },
    ];
    response.statusCode = url === '/api/why-no-offers?framework=mezzo-1-1' ? 200 : 404;
    response.end(JSON.stringify({ connected: true, roles }));
  });
  await new Promise<void>((resolve) => operator.listen(0, '127.0.0.1', resolve));
  const { port } = operator.address() as AddressInfo;
  const annotations = { 'mezzo.dev/leader-address': `127.0.0.1:${port}` };
  const lease = { metadata: { annotations }, spec: { holderIdentity: 'this_1' } };
  const message = 'Its scheduler is not connected.';
  const ready = { type: 'Ready', status: 'False', reason: 'Disconnected', message };
  const at = new Date(Date.now() - 5.5 * 3_600_000).toISOString();
  const refusedTasks = [{ reason: 'REASON_TASK_INVALID', count: 2, at, task: 'a', message: 'no' }];
  const items = [
    framework('waits', { frameworkId: 'mezzo-1-1' }, { connected: true }),
    framework('left', { frameworkId: 'mezzo-1-2' }, { connected: false, conditions: [ready] }),
    framework('premade'),
    framework('refused', {}, { conditions: [ready], refusedTasks }),
  ];
  folder = await mkdtemp(join(tmpdir(), 'mezzo-why-'));
  const script = `#!/bin/sh
case "$2" in
  frameworks.mezzo.dev) echo '${JSON.stringify({ items })}' ;;
  *) echo '${JSON.stringify(lease)}' ;;
esac
`;
  await writeFile(join(folder, 'kubectl'), script, { mode: 0o755 });
});
afterAll(async () => {
  operator.close();
  await rm(folder, { recursive: true });
});

test.each([
  [
    'waits',
    `role eng:
  3 tasks of 2 cpus have waited since noon:
    none fits
    b borrows
  nothing is free on 2 nodes
  no capacity is freed
role ads: it suppressed the role
role idle:
  1 task of 1 revocable cpus has waited since noon:
    no node offers
  it declined
role both:
  1 task of 1 revocable cpus has waited since noon:
    no node offers
  3 tasks of 2 cpus have waited since noon:
    none fits
    b borrows
  it declined
`,
  ],
  ['left', 'Its scheduler is not connected.\n'],
  [
    'refused',
    'Its scheduler is not connected.\nlast refusal 5h ago: 2 tasks were refused with REASON_TASK_INVALID, the latest "a": no\n',
  ],
  ['premade', 'No scheduler has subscribed as this framework yet.\n'],
])('explains why %s gets no offers', async (name, stdout) => {
  const PATH = `${folder}${delimiter}${process.env['PATH']}`;
  const result = await tryExec(process.execPath, [MEZZO, 'framework', 'why', name], {
    env: { ...process.env, PATH },
  });
  expect(result).toEqual({ code: 0, stdout, stderr: '' });
});
