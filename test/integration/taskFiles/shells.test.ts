import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { MAX_ENTRIES, PART_BYTES } from '../../../common/model/inspect/fileScript.ts';
import { type Directory, type FilePart, openPath } from '../../../common/model/inspect/openPath.ts';
import { lastLines, readOn, TAIL, wholeFile } from '../../../common/model/inspect/readFile.ts';
import type { Exec } from '../../../common/model/inspect/script.ts';
import { writeBusyboxRootfs } from '../../../local-cluster/images/baseImages.ts';
import { describeOnLinux, localExec } from '../../support/localExec.ts';

const PLAIN = [
  'two  words',
  `it's "so"`,
  '$(touch x)`id`',
  '-',
  '--help',
  '<b>',
  '*',
  '%s??=',
  '.x',
];
/** Each name in Latin-1, and its text. */
const NAMES: readonly (readonly [string, string])[] = [
  ...PLAIN.map((name) => [name, name] as const),
  ['a\nb\n', 'a\\x0ab\\x0a'],
  ['\x1b[31m\x011\x7f', '\\x1b[31m\\x011\\x7f'],
  ['\xff\x81\xc3', '\\xff\\x81\\xc3'],
  ['\\xff\\"\\', '\\\\xff\\\\"\\\\'],
  ['n\xc3\xa4me\xe2\x80\xae', 'näme\\xe2\\x80\\xae'],
  [' padded ', '\\x20padded\\x20'],
];
const NOBODY = process.getuid?.() === 0 ? { uid: 65_534 } : {};

let root: string;
let dir: string;
let exec: Exec;

const at = (name: string): Buffer => Buffer.from(`${dir}/${name}`, 'latin1');
const list = async (path = '.') => (await openPath(exec, path, TAIL)) as Directory;
const textOf = ({ bytes }: FilePart): string => Buffer.from(bytes).toString();

async function download(path: string, afterPart = (): void => undefined): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  for await (const { bytes } of wholeFile(exec, path)) {
    parts.push(bytes);
    afterPart();
  }
  return Buffer.concat(parts);
}

function listingTests(): void {
  test('any name is listed as text, and that text opens the file', async () => {
    for (const [name, text] of NAMES) fs.writeFileSync(at(name), text);
    const { entries, isPartial } = await list();
    const names = entries.map(({ name }) => name);
    expect([names.toSorted(), isPartial]).toEqual([
      NAMES.map(([, text]) => text).toSorted(),
      false,
    ]);
    for (const name of names) expect(String(await download(name))).toBe(name);
  });

  test('an empty directory is whole, and a huge one is marked as partial', async () => {
    expect(await list()).toMatchObject({ path: dir, entries: [], isPartial: false });
    for (let index = 0; index <= MAX_ENTRIES; index += 1) fs.writeFileSync(at(`${index}`), '');
    const { entries, isPartial } = await list();
    expect([entries.length, isPartial]).toEqual([MAX_ENTRIES, true]);
  });

  test('links are followed, and every path that cannot be read has its reason', async () => {
    execFileSync('mkfifo', [join(dir, 'fifo')]);
    fs.mkdirSync(at('closed'), 0);
    fs.writeFileSync(at('secret'), 'x', { mode: 0 });
    for (const [name, target] of Object.entries({ here: '.', loop: 'loop', sink: '/dev/null' }))
      fs.symlinkSync(target, at(name));
    const { entries, linkTarget } = await list('here');
    expect(linkTarget).toBe('.');
    expect(entries.map(({ type }) => type).join(' ')).toBe('directory pipe link link file link');
    for (const [path, reason] of Object.entries({
      fifo: 'is a pipe',
      sink: 'is a device',
      loop: 'is a link to loop, which leads to no file',
      here: 'is a directory',
      none: 'does not exist',
      secret: 'may not read',
      closed: 'may not read',
      'closed/file': 'may not read',
      'a\\x00': 'no \\x00',
    }))
      await expect(download(path)).rejects.toThrow(reason);
    fs.rmdirSync(at('closed'));
  });
}

function contentTests(): void {
  test('a growing binary file is downloaded up to its size at the start', async () => {
    const content = randomBytes(PART_BYTES + 77);
    fs.writeFileSync(at('big'), content);
    const saved = await download('big', () => fs.appendFileSync(at('big'), 'more'));
    expect(saved.equals(content)).toBe(true);
  });

  test.each([
    ['truncated', () => fs.truncateSync(at('big'), 5)],
    ['replaced', () => fs.renameSync(at('other'), at('big'))],
  ])('the download fails if the file is %s meanwhile', async (_how, change) => {
    for (const name of ['big', 'other']) fs.writeFileSync(at(name), Buffer.alloc(PART_BYTES + 1));
    await expect(download('big', change)).rejects.toThrow('was replaced or truncated');
  });

  test('a file that reports no size is read whole', async () => {
    expect(String(await download('/proc/self/limits'))).toContain('Max open files');
  });

  test('a tail has the last lines, and continues through a rotation', async () => {
    const long = `${'x'.repeat(100_000)}\n`;
    fs.writeFileSync(at('log'), `${long}${long}\nlast\n`);
    expect(textOf(await lastLines(exec, 'log', 3))).toBe(`${long}\nlast\n`);
    const tail = await lastLines(exec, 'log', 1);
    fs.appendFileSync(at('log'), 'next');
    const next = await readOn(exec, tail);
    const idle = await readOn(exec, next);
    fs.writeFileSync(at('log'), 'new');
    const parts = [tail, next, idle, await readOn(exec, idle)];
    expect(parts.map(textOf)).toEqual(['last\n', 'next', '', 'new']);
  });
}

describeOnLinux("a task's files (needs Linux)", () => {
  beforeAll(async () => {
    root = fs.mkdtempSync(join(tmpdir(), 'mezzo-files-'));
    fs.chmodSync(root, 0o755);
    await writeBusyboxRootfs(root);
  });
  beforeEach(() => {
    dir = fs.mkdtempSync(join(root, 'sandbox-'));
    fs.chmodSync(dir, 0o777);
  });
  afterAll(() => fs.rmSync(root, { recursive: true }));

  describeOnLinux.each(['/bin/sh', '/bin/bash', 'BusyBox'])('through %s', (shell) => {
    beforeEach(() => {
      const isBusybox = shell === 'BusyBox';
      const env = { PATH: isBusybox ? `${root}/bin` : '/usr/bin:/bin', MESOS_SANDBOX: dir };
      exec = localExec({ env, cwd: root, ...NOBODY }, isBusybox ? `${root}/bin/sh` : shell);
    });
    listingTests();
    contentTests();
  });

  test('a missing tool is named', async () => {
    exec = localExec({ env: { PATH: dir } });
    await expect(list()).rejects.toThrow('image has no program stat');
  });

  test('output that ends early is not believed, although the command succeeded', async () => {
    const whole = localExec({ cwd: dir });
    exec = async (command) => ({ output: (await whole(command)).output.subarray(0, -1) });
    await expect(list()).rejects.toThrow('cut off');
  });
});
