import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { deadLinksIn, linksIn } from '../support/markdownLinks.ts';
import { pagesIn } from '../support/pages.ts';

test('every relative Markdown link points to an existing file and heading', () => {
  const pages = pagesIn(REPOSITORY);
  expect(pages).toContain('README.md');
  const dead = pages.flatMap((page) =>
    deadLinksIn(join(REPOSITORY, page)).map((link) => `${page}: ${link}`),
  );
  expect(dead).toEqual([]);
});

test('docs/README.md lists every page of docs', () => {
  const docs = join(REPOSITORY, 'docs');
  const listed = new Set(linksIn(join(docs, 'README.md')));
  expect(pagesIn(docs).filter((page) => !listed.has(page))).toEqual(['README.md']);
});

test('every module has a README that ARCHITECTURE.md links to', () => {
  const linked = linksIn(join(REPOSITORY, 'ARCHITECTURE.md'));
  const modules = globSync(['common/*/', 'operator/src/*/'], { cwd: REPOSITORY });
  expect(modules).toContain('operator/src/jobs');
  for (const folder of modules) expect(linked).toContain(`${folder}/README.md`);
});

test('every `docker build` command names the platform, which may differ between laptop and nodes', () => {
  const commands = pagesIn(REPOSITORY).flatMap(
    (page) => readFileSync(join(REPOSITORY, page), 'utf8').match(/^ *docker build .*/gm) ?? [],
  );
  expect(commands).not.toEqual([]);
  expect(commands.filter((command) => !command.includes('--platform '))).toEqual([]);
});
