import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { createProgram } from './program.ts';

const folder = mkdtempSync(join(tmpdir(), 'build-driver-'));
const jar = join(folder, 'driver.jar');
const javaHome = process.env['JAVA_HOME'];

afterEach(() => {
  if (javaHome === undefined) delete process.env['JAVA_HOME'];
  else process.env['JAVA_HOME'] = javaHome;
});
afterAll(() => rmSync(folder, { recursive: true }));

const build = (...args: readonly string[]): Promise<unknown> =>
  createProgram(() => undefined).parseAsync(['framework', 'build-driver', ...args], {
    from: 'user',
  });

test.each([
  { args: ['--output', jar], advice: "name your framework's Mesos jar with --class-path" },
  { args: ['--class-path', 'mesos.jar'], advice: 'name the jar to write' },
  { args: ['--class-path', 'mesos.jar', '-o', 'json'], advice: 'name the jar to write' },
])('an incomplete command line is answered with: $advice', async ({ args, advice }) => {
  await expect(build(...args)).rejects.toThrow(advice);
});

test('without a JDK, it says where it looked, and writes nothing', async () => {
  process.env['JAVA_HOME'] = folder;
  await expect(build('--class-path', 'mesos.jar', '--output', jar)).rejects.toThrow(
    `javac cannot be run in JAVA_HOME (${folder}); install a JDK`,
  );
  expect(existsSync(jar)).toBe(false);
});
