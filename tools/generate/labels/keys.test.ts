import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { fullKeyOf } from './keySection.ts';
import { KEY_SECTIONS } from './keys.ts';

const ROOT = join(import.meta.dirname, '../../..');

const SOURCES = [
  '{common,operator/src,agent-daemonset/src,cli/src,client/src,console,images}/**/*.{ts,tsx}',
  'charts/mezzo/templates/**/*.{yaml,tpl}',
];

/** The API version, and the names under which Mezzo's programs report events. */
const NOT_KEYS = ['mezzo.dev/v1alpha1', 'mezzo.dev/operator', 'mezzo.dev/ungate'];

/** A key, or one of the prefixes that end with `task.mezzo.dev/`. */
const KEY = /(?<![\w.-])(mezzo\.dev\/[a-z][a-z0-9-]*|[a-z-]*task\.mezzo\.dev\/)/g;

const USED = new Set(
  globSync(SOURCES, { cwd: ROOT, exclude: ['**/node_modules', '**/dist', '**/*.test.ts'] })
    .flatMap((path) => readFileSync(join(ROOT, path), 'utf8').match(KEY) ?? [])
    .filter((key) => !NOT_KEYS.includes(key)),
);
const LISTED = new Set(KEY_SECTIONS.flatMap(({ rows }) => rows.map(fullKeyOf)));

test('the reference explains every key that the programs or the chart use', () => {
  expect([...USED].filter((key) => !LISTED.has(key))).toEqual([]);
});

test('the reference lists no key that nothing uses', () => {
  expect([...LISTED].filter((key) => !USED.has(key))).toEqual([]);
});
