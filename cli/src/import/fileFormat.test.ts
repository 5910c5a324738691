import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { readAs } from './fileFormat.ts';

const folder = mkdtempSync(join(tmpdir(), 'mezzo-format-'));
const file = join(folder, 'jobs');
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['marathon', '[{"name": "a", "schedule": "R//P1D"}]', 'chronos'],
  ['marathon', '{"id": "a", "requestType": "WORKER"}', 'singularity'],
  ['marathon', 'x = 1\njobs = [x]', 'aurora'],
  ['singularity', 'apiVersion: apps/v1\nkind: Deployment', 'deployment'],
  ['chronos', '{"id": "a", "cmd": "true"}', 'marathon'],
  ['deployment', '{"apps": []}', 'marathon'],
] as const)('import %s of %j names the file and suggests %s', (wrong, text, right) => {
  writeFileSync(file, text);
  expect(() => readAs(wrong, file)).toThrow(`${file}: it looks like`);
  expect(() => readAs(wrong, file)).toThrow(`use \`mezzo import ${right}\``);
  expect(readAs(right, file)).toBe(text);
});

test.each([
  ['marathon', '{"id": "a", "cmd": "true", "name": "a", "schedule": ""}'],
  ['marathon', '{"id": "a", "env": {"requestType": "x"}}'],
  ['chronos', '{"name": '],
  ['aurora', 'manifest = """\napiVersion: v1"""'],
] as const)('leaves a doubtful file to the %s importer: %s', (format, text) => {
  writeFileSync(file, text);
  expect(readAs(format, file)).toBe(text);
});
