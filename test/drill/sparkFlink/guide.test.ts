import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { guideSteps, SECTIONS } from './guide.ts';

test('every command of the guide is below a heading that the drill follows', () => {
  const headings = new Set(guideSteps().map(({ section }) => section));
  expect([...headings]).toEqual(Object.values(SECTIONS));
});

test('the manifests that the guide applies exist', () => {
  const paths = guideSteps().flatMap(({ runs }) => runs.match(/examples\/\S+/g) ?? []);
  expect(paths).not.toEqual([]);
  expect(paths.filter((path) => !existsSync(join(REPOSITORY, path)))).toEqual([]);
});
