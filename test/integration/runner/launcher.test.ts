import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { launcherFor } from '../../../images/runner/launcher.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';

// qemu passes execve to the kernel, so an emulated launcher can start this machine's Node.

const REPORT = `import { taskEnvironment } from './images/runner/launcher.ts';
  const visible = ['NODE_OPTIONS', 'EMPTY', 'TEXT'].filter((name) => name in process.env);
  console.log(JSON.stringify({ args: process.argv.slice(1), visible, restored: taskEnvironment() }));`;

const onLinux = process.platform === 'linux' ? describe : describe.skip;

onLinux.each([
  { arch: 'arm64', emulator: 'qemu-aarch64' },
  { arch: 'x64', emulator: 'qemu-x86_64' },
] as const)('the launcher for $arch, under qemu on Linux', ({ arch, emulator }) => {
  let folder: string;
  let qemu: string;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'mezzo-launcher-'));
    qemu = (await ensureAssets([emulator]))[emulator];
  }, 10 * 60_000);
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  function launch(path: string, args: readonly string[], env: NodeJS.ProcessEnv) {
    const launcher = join(folder, 'launcher');
    writeFileSync(launcher, launcherFor(arch, path) ?? '', { mode: 0o755 });
    const options = { cwd: REPOSITORY, env, encoding: 'utf8', timeout: 60_000 } as const;
    return spawnSync(qemu, [launcher, ...args], options);
  }

  test.each([
    { env: { NODE_OPTIONS: '--require=/missing', EMPTY: '', TEXT: 'a=ü\nb' }, args: ['a b', ''] },
    { env: {}, args: ['a'] },
  ])('passes on $args, and hides $env from Node but not from the task', ({ env, args }) => {
    const ended = launch(process.execPath, ['--input-type=module', '-e', REPORT, ...args], env);
    expect(ended).toMatchObject({ status: 0 });
    expect(JSON.parse(ended.stdout)).toEqual({ args, visible: [], restored: env });
  });

  test('exits with 127 if the program is missing', () => {
    expect(launch(join(folder, 'missing'), [], {})).toMatchObject({ status: 127, stderr: '' });
  });
});
