import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { anchorsOf } from '../support/markdownLinks.ts';
import { pagesIn } from '../support/pages.ts';

// Pages and sources name each other's files outside of Markdown links, where `docs.test.ts` cannot
// see that a file has moved.

const textOf = (path: string): string => readFileSync(join(REPOSITORY, path), 'utf8');

const SOURCES = globSync('**/*.{ts,tsx,mjs,yaml,tpl,txt}', {
  cwd: REPOSITORY,
  exclude: ['**/node_modules', '**/dist'],
});

test('every page of the manual that a message, an alert or a comment names exists', () => {
  const cited = SOURCES.flatMap((source) =>
    (
      textOf(source).match(/(design|docs\/(concepts|guide|reference|runbooks))\/[\w-]+\.md/g) ?? []
    ).map((page) => ({ source, page })),
  );
  expect(cited).not.toEqual([]);
  expect(cited.filter(({ page }) => !existsSync(join(REPOSITORY, page)))).toEqual([]);
});

test('every heading of the manual that a message, an alert or a comment names exists', () => {
  const cited = SOURCES.flatMap((source) =>
    [...textOf(source).matchAll(/(docs\/[\w/-]+\.md)#([\w-]+)/g)].map(
      ([, page = '', anchor = '']) => ({ source, page, anchor }),
    ),
  );
  expect(cited).not.toEqual([]);
  const missing = cited.filter(({ page, anchor }) => {
    const path = join(REPOSITORY, page);
    return !existsSync(path) || !anchorsOf(path).includes(anchor);
  });
  expect(missing).toEqual([]);
});

/** True if the path is relative to the page, or is the end of the path of a source file. */
const leadsToSource = (page: string, file: string): boolean =>
  existsSync(join(REPOSITORY, dirname(page), file)) ||
  SOURCES.some((source) => `/${source}`.endsWith(`/${file}`));

test('every source file that ARCHITECTURE.md or a README of the code names exists', () => {
  const maps = pagesIn(REPOSITORY).filter((page) =>
    /^(ARCHITECTURE\.md|agent-daemonset|cli|common|console|operator)(\/|$)/.test(page),
  );
  const cited = maps.flatMap((page) =>
    (textOf(page).match(/(?<=`)[\w./-]*\w\.tsx?(?=`)/g) ?? []).map((file) => ({ page, file })),
  );
  expect(cited).not.toEqual([]);
  expect(cited.filter(({ page, file }) => !leadsToSource(page, file))).toEqual([]);
});
