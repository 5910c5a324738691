import { createHash } from 'node:crypto';
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { exec } from '../support/exec.ts';
import { withFileLock } from '../support/fileLock.ts';
import { cacheRoot, REPOSITORY } from '../support/paths.ts';
import { IS_INSTALLED, programPath } from '../support/programs.ts';
import { buildImage } from './buildImage.ts';
import { writeNodeRootfs } from './nodeRootfs.ts';

/**
 * The image that fetches the URIs of framework tasks, and provides the runner of processes. It
 * contains only these two programs, so changes to the others do not affect the image.
 */
export const FETCHER_IMAGE = 'mezzo.local/fetcher:1';

/** Timeout of one build step, long enough for a slow machine. */
const TIMEOUT_MS = 15 * 60_000;
const PROGRAMS = ['fetcher', 'runner'] as const;
const PATH = '/usr/local/bin:/usr/bin:/bin';

/**
 * Returns the tar file of the fetcher image, which contains its programs and the running Node
 * binary. Rebuilds the image if any has changed.
 */
export async function fetcherImage(): Promise<string> {
  const dir = join(cacheRoot(), 'images');
  await mkdir(dir, { recursive: true });
  const scratch = await mkdtemp(join(dir, 'rootfs-'));
  try {
    const programs = await bundles(join(scratch, 'bundle'));
    const content = createHash('sha256').update(process.version);
    for (const program of programs) content.update(await readFile(program));
    const target = join(dir, `fetcher-${process.arch}-${content.digest('hex').slice(0, 16)}.tar`);
    await withFileLock(`${target}.lock`, { timeoutMs: TIMEOUT_MS }, async () => {
      if ((await readdir(dir)).includes(target.slice(dir.length + 1))) return;
      const rootfs = join(scratch, 'rootfs');
      await writeNodeRootfs(rootfs);
      await mkdir(join(rootfs, 'app'));
      for (const program of programs)
        await copyFile(program, join(rootfs, 'app', basename(program)));
      const env = { PATH };
      const spec = {
        rootfs,
        tags: [FETCHER_IMAGE],
        entrypoint: ['node'],
        user: '65532:65532',
        env,
      };
      await buildImage(spec, target);
    });
    return target;
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

/**
 * Returns the paths of the bundled programs. In a source checkout, the bundler runs as a separate
 * process. It cannot be imported, because the npm package does not include it.
 */
async function bundles(folder: string): Promise<readonly string[]> {
  if (IS_INSTALLED) return PROGRAMS.map(programPath);
  const bundler = join(REPOSITORY, 'images', 'bundle.ts');
  await exec(process.execPath, [bundler, folder, ...PROGRAMS], { timeoutMs: TIMEOUT_MS });
  return PROGRAMS.map((program) => join(folder, `${program}.mjs`));
}
