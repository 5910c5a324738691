import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { manifestsOf, packagesOf, writeLicences } from './npmPackages.mjs';

const TEXT = 'Copyright (c) 2014 Ann\n\nPermission is hereby granted';

/** Calls `use` with a folder that has these files. */
async function inFolder(
  files: { readonly [path: string]: string },
  use: (folder: string) => Promise<void>,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-npm-'));
  try {
    for (const [path, text] of Object.entries(files)) {
      await mkdir(join(folder, path, '..'), { recursive: true });
      await writeFile(join(folder, path), text);
    }
    await use(folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}

test.each<[string, { readonly [path: string]: string }]>([
  ['a file', { LICENSE: `${TEXT}\n`, 'README.md': '# pg\n\n## License\n\nMIT\n' }],
  ['the README', { 'README.md': `# pg\n\n## license\n\n${TEXT}\n\n## Links\n\n- none\n` }],
])("writes a package's licence text when it is in %s", async (_where, files) => {
  await inFolder(files, async (folder) => {
    writeLicences(join(folder, 'out'), [{ name: 'pg', version: '1.0.0', license: 'MIT', folder }]);
    const written = await readFile(join(folder, 'out', 'pg@1.0.0.txt'), 'utf8');
    expect(written).toBe(`pg 1.0.0: MIT\n\n${TEXT}\n`);
  });
});

test('finds the dependencies of a package, in the versions that Node resolves', async () => {
  const manifest = (name: string, version: string, dependencies: object = {}): string =>
    JSON.stringify({ name, version, license: 'MIT', dependencies });
  const files = {
    'node_modules/yaml/package.json': manifest('yaml', '5.0.0', { args: '3', '@a/b': '1' }),
    'node_modules/yaml/node_modules/args/package.json': manifest('args', '3.0.0'),
    'node_modules/args/package.json': manifest('args', '1.0.0'),
    'node_modules/@a/b/package.json': manifest('@a/b', '1.0.0'),
  };
  await inFolder(files, async (folder) => {
    const found = packagesOf(manifestsOf(['yaml'], folder));
    const names = found.map(({ name, version }) => `${name}@${version}`);
    expect(names).toEqual(['@a/b@1.0.0', 'args@3.0.0', 'yaml@5.0.0']);
  });
});
