import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createNodeCgroupFiles } from './nodeCgroupFiles.ts';
import { createNodeHostFiles } from './nodeHostFiles.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'mezzo-cgroup-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

test('overwrites the contents of an existing file', () => {
  const path = join(directory, 'cpu.max');
  writeFileSync(path, 'a longer text than the next\n');
  expect(createNodeCgroupFiles(createNodeHostFiles()).write(path, 'max 100000')).toBeUndefined();
  expect(readFileSync(path, 'utf8')).toBe('max 100000');
});

test('reports whether a file is writable, and leaves the file unchanged', () => {
  const path = join(directory, 'cpu.max');
  writeFileSync(path, 'max 100000\n');
  const files = createNodeCgroupFiles(createNodeHostFiles());
  expect([files.refusal(path), files.refusal(directory)]).toEqual([undefined, 'EISDIR']);
  expect(readFileSync(path, 'utf8')).toBe('max 100000\n');
});

test('does not create a missing file', () => {
  const path = join(directory, 'gone');
  expect(createNodeCgroupFiles(createNodeHostFiles()).refusal(path)).toBe('ENOENT');
  expect(createNodeCgroupFiles(createNodeHostFiles()).write(path, 'max 100000')).toBe('ENOENT');
  expect(existsSync(path)).toBe(false);
});

test('reads a line, and counts a failed read unless the file is missing', () => {
  const codes: string[] = [];
  const files = createNodeCgroupFiles(createNodeHostFiles((_, code) => codes.push(code)));
  writeFileSync(join(directory, 'schedstat'), '1 2 3\n');
  const lines = ['schedstat', 'gone', '.'].map((name) => files.readLine(join(directory, name)));
  expect(lines).toEqual(['1 2 3\n', undefined, undefined]);
  expect(codes).toEqual(['EISDIR']);
});
