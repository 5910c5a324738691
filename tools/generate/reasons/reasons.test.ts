import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { isLendingLimit } from '../../../common/schema/lendingLimit.ts';
import { REASON_SECTIONS } from './reasonsPage.ts';

// The type `Reason` refuses a reason without an entry. These tests cover what types cannot.

const ROOT = join(import.meta.dirname, '../../..');

const sourcesIn = (...folders: readonly string[]): string =>
  globSync(
    folders.map((folder) => `${folder}/**/*.{ts,tsx}`),
    { cwd: ROOT, exclude: ['**/node_modules', '**/*.test.ts'] },
  )
    .map((path) => readFileSync(join(ROOT, path), 'utf8'))
    .join('\n');

/** Comments, comparisons, sets and union types mention a reason without writing it. */
const MENTIONS =
  /^\s*(\/\/|\/?\*).*|([!=]==|case| \|) '\w+'|'\w+'(?= \| )|(new Set|hasReason|includes)\([^)]*\)/gm;

const writtenIn = (source: string): readonly string[] =>
  source.replace(MENTIONS, '').match(/(?<=')\w+(?=')/g) ?? [];

const OPERATOR = sourcesIn('operator/src', 'common/model');
const WRITTEN = new Set(writtenIn(OPERATOR));
const EXPLAINED = new Set(REASON_SECTIONS.flatMap(({ reasons }) => Object.keys(reasons)));

test('a reason that the code only mentions does not count as written', () => {
  const source = `// 'A'
    type T = 'B' | 'C'; const S = new Set(['D']);
    if (reason === 'E') return { reason: 'F' };`;
  expect(writtenIn(source)).toEqual(['F']);
});

test('every entry explains a reason that the operator writes or the node agent reports', () => {
  const isReported = (name: string): boolean =>
    isLendingLimit(name.replace(/^./, (first) => first.toLowerCase()));
  expect([...EXPLAINED].filter((name) => !WRITTEN.has(name) && !isReported(name))).toEqual([]);
});

test('every Mesos reason and every state of an update that the operator writes has an entry', () => {
  const names = [...WRITTEN].filter((name) => /^(REASON|ROLL[A-Z]*)_./.test(name));
  expect(names).toContain('REASON_TASK_INVALID');
  expect(names.filter((name) => !EXPLAINED.has(name))).toEqual([]);
});

test('no literal avoids its entry by being relayed or cast', () => {
  expect(OPERATOR.match(/relayed\(\s*['`].*|.* as Reason\b/g)).toBeNull();
});

test('programs import only the types of the tables, so that no bundle has their text', () => {
  const programs = OPERATOR + sourcesIn('agent-daemonset/src', 'console/{web,server}', 'cli/src');
  expect(programs.match(/^import (?!type ).*\/reasons\/.*/gm)).toBeNull();
});
