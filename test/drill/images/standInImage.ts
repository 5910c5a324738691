import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { cachedImage, writeBusyboxRootfs } from '../../../local-cluster/images/baseImages.ts';
import { buildImage, type ImageSpec } from '../../../local-cluster/images/buildImage.ts';
import { place, sharedLibraries } from '../../../local-cluster/images/nodeRootfs.ts';

/** Parts of the C library that programs load at run time, and that `ldd` therefore omits. */
const LOADED_LATER = ['libdl.so.2', 'libpthread.so.0', 'librt.so.1', 'libnss_dns.so.2'];

export interface StandIn {
  /** The start of the file name in the cache. */
  readonly name: string;
  readonly config: Omit<ImageSpec, 'rootfs'>;
  /** The image is built again when one of these files changes. */
  readonly sources: readonly string[];
  /** Adds the program to `rootfs`, which has busybox. The folder `scratch` is deleted afterwards. */
  fill(rootfs: string, scratch: string): Promise<void>;
}

/**
 * Returns the cached tar file of an image that stands in for the image of an example, because the
 * local cluster has no registry.
 */
export function standInImage(standIn: StandIn): Promise<string> {
  const { name, config, sources } = standIn;
  const content = createHash('sha256').update(JSON.stringify(config));
  const builders = [import.meta.filename, join(import.meta.dirname, 'javaRootfs.ts')];
  for (const file of [...sources, ...builders]) content.update(readFileSync(file));
  const file = `${name}-${process.arch}-${content.digest('hex').slice(0, 16)}.tar`;
  return cachedImage(file, async (rootfs, target) => {
    const scratch = await mkdtemp(join(tmpdir(), `${name}-`));
    try {
      await writeBusyboxRootfs(rootfs);
      await standIn.fill(rootfs, scratch);
      await buildImage({ ...config, rootfs }, target);
    } finally {
      await rm(scratch, { recursive: true, force: true });
    }
  });
}

/** Copies the loader and the shared libraries that these binaries of this machine need. */
export async function copyLibraries(binaries: readonly string[], rootfs: string): Promise<void> {
  const linked = (await Promise.all(binaries.map(sharedLibraries))).flat();
  const system = dirname(linked.find((path) => path.includes('/libc.so')) ?? '');
  const later = LOADED_LATER.map((name) => join(system, name)).filter(existsSync);
  for (const library of new Set([...linked, ...later])) {
    // Programs name the loader by its path. The loader finds all other libraries in /usr/lib.
    const isLoader = basename(library).startsWith('ld-');
    await place(library, join(rootfs, isLoader ? library : `usr/lib/${basename(library)}`));
  }
}

/** Copies programs of this machine, such as `/bin/bash`, to /bin, with their libraries. */
export async function copyPrograms(programs: readonly string[], rootfs: string): Promise<void> {
  for (const program of programs) {
    const target = join(rootfs, 'bin', basename(program));
    // A copy onto one of busybox's links would overwrite busybox.
    await rm(target, { force: true });
    await place(program, target);
  }
  await copyLibraries(programs, rootfs);
}
