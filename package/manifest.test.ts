import { existsSync, globSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { describe, expect, test } from '@jest/globals';
import { build } from 'esbuild';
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

describe('the published package.json', () => {
  const published = publishedManifest(checkout);

  test('exports compiled files', () => {
    expect(published.exports['./client'].default).toMatch(/\.js$/);
    expect(published.exports['./client'].types).toMatch(/\.d\.ts$/);
  });

  test('omits the fields and dependencies that only a checkout needs', () => {
    expect(published.dependencies).toEqual({ commander: '14.0.3', 'js-yaml': '5.5.0' });
    for (const field of ['devDependencies', 'private', 'scripts', 'workspaces'])
      expect(published).not.toHaveProperty(field);
  });
});

test('the data files that a local cluster needs all exist and are included in the package', () => {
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

test("the root package depends only on the CLI's dependencies, because an install from a git URL installs them all", () => {
  const root = manifestIn('.');
  expect(Object.keys(root.dependencies ?? {})).toEqual(['commander', 'js-yaml', 'protobufjs']);
  expect(root).not.toHaveProperty('optionalDependencies');
});

// The layer rules see only direct imports, and the command also loads parts of common/.
test('the command and the client load no package that an installation lacks', async () => {
  const { metafile } = await build({
    entryPoints: ['cli/main.ts', 'client/index.ts'],
    outdir: 'unused',
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    metafile: true,
    write: false,
  });
  const installed = Object.keys(manifestIn('.').dependencies ?? {});
  const isInstalled = (path: string) => installed.some((name) => `${path}/`.startsWith(`${name}/`));
  const missing = Object.entries(metafile.inputs).flatMap(([file, { imports }]) =>
    imports
      .filter(({ external, path }) => external && !isBuiltin(path) && !isInstalled(path))
      .map(({ path }) => `${file} imports ${path}`),
  );
  expect(missing).toEqual([]);
});

test('all workspaces use the same version of each dependency', () => {
  const manifests = ['.', ...(manifestIn('.').workspaces ?? [])].map(manifestIn);
  const named = manifests.flatMap(({ dependencies, devDependencies }) =>
    Object.entries({ ...dependencies, ...devDependencies }),
  );
  const last = new Map(named);
  expect(named.filter(([name, version]) => last.get(name) !== version)).toEqual([]);
});

test('the package has every Java source of the JVM driver', () => {
  const { files } = publishedManifest(checkout);
  const sources = globSync('client/jvm/**/*.java');
  expect(sources).toContain('client/jvm/src/org/apache/mesos/MesosSchedulerDriver.java');
  const isPacked = (source: string) => files.some((folder) => source.startsWith(`${folder}/`));
  expect(sources.filter((source) => !isPacked(source))).toEqual([]);
});
