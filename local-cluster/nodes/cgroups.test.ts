import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { passOnControllers } from './cgroups.ts';

let dir = '';
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mezzo-cgroups-'));
});
afterEach(() => rm(dir, { recursive: true }));

test.each([
  { has: 'cpuset cpu io memory hugetlb pids rdma misc\n', passesOn: /cpuset.*hugetlb/ },
  { has: 'cpu io memory pids\n', passesOn: /^\+cpu \+io \+memory \+pids$/ },
])(
  'a cgroup with the controllers $has enables exactly those controllers for its children',
  async ({ has, passesOn }) => {
    await writeFile(join(dir, 'cgroup.controllers'), has);
    await passOnControllers(dir);
    expect(await readFile(join(dir, 'cgroup.subtree_control'), 'utf8')).toMatch(passesOn);
  },
);

test('a cgroup without controllers is left as it is', async () => {
  await writeFile(join(dir, 'cgroup.controllers'), '\n');
  await passOnControllers(dir);
  expect(await readdir(dir)).toEqual(['cgroup.controllers']);
});
