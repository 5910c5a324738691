import { cp, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { buildIndex } from '../../local-cluster/images/buildImage.ts';
import { LABELS, RUN, writeProduct } from '../build.ts';
import type { NpmPackage } from '../npmPackages.mjs';
import { type Arch, PLATFORMS, type SystemPart, writePlatformRootfs } from './platformRootfs.ts';

export interface Release {
  readonly version: string;
  /** The commit that the release is built from; `created` is the time of that commit. */
  readonly revision: string;
  readonly created: Date;
}

export interface ImageParts {
  readonly npm: readonly NpmPackage[];
  readonly system: readonly SystemPart[];
}

/** Writes the release image for all platforms into one archive, and returns its components. */
export async function buildReleaseImage(release: Release, target: string): Promise<ImageParts> {
  const { version, revision, created } = release;
  await mkdir(dirname(target), { recursive: true });
  const scratch = await mkdtemp(`${target}.rootfs-`);
  try {
    const product = join(scratch, 'product');
    const npm = await writeProduct(product, join(scratch, 'programs'));
    const labels = {
      ...LABELS,
      'org.opencontainers.image.version': version,
      'org.opencontainers.image.revision': revision,
      'org.opencontainers.image.created': created.toISOString(),
    };
    const system: SystemPart[] = [];
    const specs = [];
    for (const arch of Object.keys(PLATFORMS) as Arch[]) {
      const rootfs = join(scratch, arch);
      const parts = await writePlatformRootfs(rootfs, arch, join(scratch, `${arch}-parts`));
      system.push(
        ...parts.filter(
          ({ name }) => !system.some((part) => part.name === name && part.arch === undefined),
        ),
      );
      await cp(product, rootfs, { recursive: true });
      specs.push({ ...RUN, rootfs, labels, created, arch, compressed: true });
    }
    await buildIndex(specs, version, target);
    return { npm, system };
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}
