import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { programVersion } from '../common/system/programVersion.ts';
import { buildImage, type ImageSpec, writeRootfs } from '../local-cluster/images/buildImage.ts';
import { writeNodeRootfs } from '../local-cluster/images/nodeRootfs.ts';
import { REPOSITORY } from '../local-cluster/support/paths.ts';
import { type Bundle, bundle, PROGRAMS, writePages } from './bundle.ts';
import type { NpmPackage } from './npmPackages.mjs';

/** Name of the image that runs the operator and the node agent in local clusters. */
export const MEZZO_IMAGE = { repository: 'mezzo.local/mezzo', tag: 'dev' } as const;

/** How a container of the image starts. */
export const RUN = {
  entrypoint: ['node'],
  user: '65532:65532',
  workingDir: '/app',
  env: { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' },
} as const satisfies Partial<ImageSpec>;

export const LABELS = {
  'org.opencontainers.image.title': 'Mezzo',
  'org.opencontainers.image.licenses': 'Apache-2.0',
} as const;

type ProgramFile = Pick<Bundle, 'program' | 'path'> & Partial<Bundle>;

/** The programs of an image, and the version that they report. */
interface Product {
  readonly version: string;
  readonly writePrograms: (folder: string) => Promise<readonly ProgramFile[]>;
}

const THIS_CHECKOUT: Product = { version: programVersion(), writePrograms: bundle };

export interface BuiltImage {
  readonly path: string;
  readonly reference: string;
}

/**
 * Builds the image from files on this machine, without a container engine or a registry. The image
 * contains the running Node binary with its libraries, certificates, the programs, and the console
 * pages. All other builds use the Dockerfile.
 *
 * Guarantees: the same sources on the same machine give the same bytes.
 */
export async function buildMezzoImage(
  target: string = join(REPOSITORY, 'dist', 'mezzo-image.tar'),
  reference = `${MEZZO_IMAGE.repository}:${MEZZO_IMAGE.tag}`,
  product: Product = THIS_CHECKOUT,
): Promise<BuiltImage> {
  await mkdir(dirname(target), { recursive: true });
  const scratch = await mkdtemp(`${target}.rootfs-`);
  try {
    const rootfs = join(scratch, 'rootfs');
    await writeNodeRootfs(rootfs);
    await writeProduct(rootfs, join(scratch, 'programs'), product);
    await buildImage({ ...RUN, rootfs, tags: [reference], labels: LABELS }, target);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
  return { path: target, reference };
}

/**
 * Writes Mezzo's own files (`/app` and `/licenses`) into the image, and returns the npm packages
 * that these files contain.
 */
export async function writeProduct(
  rootfs: string,
  scratch: string,
  { version, writePrograms }: Product = THIS_CHECKOUT,
): Promise<readonly NpmPackage[]> {
  const [app, licences] = [join(rootfs, 'app'), join(rootfs, 'licenses')];
  await mkdir(app, { recursive: true });
  await mkdir(licences, { recursive: true });
  const programs = await writePrograms(scratch);
  for (const { program, path } of programs) await copyFile(path, join(app, `${program}.mjs`));
  await copyFile(join(REPOSITORY, 'LICENSE'), join(licences, 'LICENSE'));
  const manifest = JSON.stringify({ name: 'mezzo', version, type: 'module' });
  await writeRootfs(rootfs, { 'app/package.json': `${manifest}\n` });
  return await writePages(app, licences, programs);
}

/** `node images/build.ts [target.tar] [reference]` */
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [target, reference] = parseArgs({ allowPositionals: true }).positionals;
  const image = await buildMezzoImage(target, reference);
  console.log(`${image.reference} (${Object.keys(PROGRAMS).join(', ')}): ${image.path}`);
}
