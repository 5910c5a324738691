import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { CLUSTER_FILES, publishedManifest } from './manifest.mjs';

const checkout = {
  name: 'mezzo',
  version: '1.2.3',
  private: true,
  type: 'module',
  exports: { './client': './client/index.ts' },
  bin: { mezzo: './cli/mezzo.mjs' },
  scripts: { up: 'node local-cluster/up.ts' },
  dependencies: { commander: '14.0.3', 'js-yaml': '5.5.0' },
  workspaces: ['operator'],
  devDependencies: { jest: '30.5.2' },
};

describe('the package.json that people install', () => {
  const published = publishedManifest(checkout);

  test('leads to compiled files', () => {
    expect(published.exports['./client'].default).toMatch(/\.js$/);
    expect(published.exports['./client'].types).toMatch(/\.d\.ts$/);
  });

  test('brings nothing that only a checkout needs', () => {
    expect(published.dependencies).toEqual({ commander: '14.0.3', 'js-yaml': '5.5.0' });
    for (const field of ['devDependencies', 'private', 'scripts', 'workspaces'])
      expect(published).not.toHaveProperty(field);
  });
});

test('what a local cluster reads is there, and packed', () => {
  expect(CLUSTER_FILES.filter((path) => !existsSync(path))).toEqual([]);
  const { files } = publishedManifest(checkout);
  expect(files).toEqual(expect.arrayContaining([...CLUSTER_FILES, 'local-cluster/programs']));
});

interface Manifest {
  readonly workspaces?: readonly string[];
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

const manifestIn = (folder: string): Manifest =>
  JSON.parse(readFileSync(`${folder}/package.json`, 'utf8')) as Manifest;

test('the root depends only on what the command needs: npm installs that for a git URL', () => {
  const root = manifestIn('.');
  expect(Object.keys(root.dependencies ?? {})).toEqual(['commander', 'js-yaml']);
  expect(root).not.toHaveProperty('optionalDependencies');
});

test('all workspaces name the same version of a package', () => {
  const manifests = ['.', ...(manifestIn('.').workspaces ?? [])].map(manifestIn);
  const named = manifests.flatMap(({ dependencies, devDependencies }) =>
    Object.entries({ ...dependencies, ...devDependencies }),
  );
  const last = new Map(named);
  expect(named.filter(([name, version]) => last.get(name) !== version)).toEqual([]);
});
