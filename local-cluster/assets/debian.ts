import { chmod, cp, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { exec, tryExec } from '../support/exec.ts';
import { withFileLock } from '../support/fileLock.ts';
import type { DebianRecipe } from './types.ts';

const APT_TIMEOUT_MS = 300_000;

export interface UnpackedPackage {
  readonly name: string;
  readonly version: string;
}

/**
 * The Debian release and architecture to download packages for, if they differ from this machine's.
 */
export interface DebianRelease {
  /** Release name, such as `bookworm`. */
  readonly suite: string;
  /** Debian architecture name: `amd64`, `arm64`. */
  readonly arch: string;
}

/**
 * Downloads Debian packages and unpacks them into `dir` without installing them. Uses this
 * machine's release, or the newest packages of `release` if it is given.
 */
export async function unpackDebian(
  packages: readonly string[],
  dir: string,
  stateDir: string,
  release?: DebianRelease,
): Promise<readonly UnpackedPackage[]> {
  const debs = join(dir, 'debs');
  await mkdir(debs, { recursive: true });
  await downloadPackages(packages, debs, stateDir, release);
  const files = (await readdir(debs)).filter((file) => file.endsWith('.deb')).sort();
  for (const deb of files) await exec('dpkg', ['-x', join(debs, deb), dir]);
  await rm(debs, { recursive: true });
  return files.map((file) => {
    const [name = file, version = ''] = file.split('_'); // e.g. libc6_2.36-9_arm64.deb
    return { name, version: decodeURIComponent(version) };
  });
}

async function downloadPackages(
  packages: readonly string[],
  cwd: string,
  stateDir: string,
  release: DebianRelease | undefined,
): Promise<void> {
  const download = (extra: readonly string[]) =>
    tryExec('apt-get', [...extra, 'download', ...packages], { cwd, timeoutMs: APT_TIMEOUT_MS });
  if (release === undefined) {
    const first = await download([]).catch((error: unknown) => {
      throw new Error(`apt-get is not on PATH; it is needed to download ${packages[0]}`, {
        cause: error,
      });
    });
    if (first.code === 0) return;
  }
  // The system's package lists may be outdated, or empty as in a container image. Download a
  // private copy of the lists.
  const lists = join(stateDir, 'lists');
  const cache = join(stateDir, 'cache');
  await mkdir(join(lists, 'partial'), { recursive: true });
  await mkdir(join(cache, 'archives', 'partial'), { recursive: true });
  const own = ['-o', `Dir::State::lists=${lists}`, '-o', `Dir::Cache=${cache}`];
  if (release !== undefined) own.push(...(await sourcesOf(release, stateDir)));
  const lock = { timeoutMs: 4 * APT_TIMEOUT_MS };
  const second = await withFileLock(join(stateDir, 'lock'), lock, async () => {
    await exec('apt-get', [...own, 'update', '-q'], { timeoutMs: APT_TIMEOUT_MS });
    return download(own);
  });
  if (second.code !== 0) {
    throw new Error(`apt-get download failed: ${(second.stderr || second.stdout).trim()}`);
  }
}

async function sourcesOf({ suite, arch }: DebianRelease, stateDir: string): Promise<string[]> {
  const list = join(stateDir, 'sources.list');
  const debian =
    'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org';
  const security = `${debian}/debian-security ${suite}-security main`;
  await writeFile(list, `${debian}/debian ${suite} main\n${security}\n`);
  return [
    `Dir::Etc::sourcelist=${list}`,
    'Dir::Etc::sourceparts=-',
    `APT::Architecture=${arch}`,
    `APT::Architectures::=${arch}`,
  ].flatMap((option) => ['-o', option]);
}

/** Extracts a unit's files from Debian packages into `dir`; resolves with their version. */
export async function copyFromDebian(
  recipe: DebianRecipe,
  dir: string,
  stateDir: string,
): Promise<string> {
  const tree = join(dir, 'tree');
  const unpacked = await unpackDebian(recipe.packages, tree, stateDir);
  for (const [file, path] of Object.entries(recipe.files)) {
    if (recipe.bundled === true) {
      await writeFile(join(dir, file), wrapper(path), 'utf8');
      await chmod(join(dir, file), 0o755);
    } else {
      await cp(join(tree, path), join(dir, file));
    }
  }
  if (recipe.bundled !== true) await rm(tree, { recursive: true });
  const { version = '' } = unpacked.find(({ name }) => name === recipe.packages[0]) ?? {};
  return version.replace(/^\d+:|[-+~].*$/g, ''); // 1:1.35.0-4 is 1.35.0
}

/** A wrapper that runs the unpacked file with its unpacked libraries. */
function wrapper(path: string): string {
  return `#!/bin/sh
here=$(cd "$(dirname "$0")" && pwd)
for lib in "$here"/tree/usr/lib/*-linux-* "$here"/tree/lib/*-linux-*; do
  [ -d "$lib" ] && LD_LIBRARY_PATH="$lib\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
done
export LD_LIBRARY_PATH
exec "$here/tree/${path}" "$@"
`;
}
