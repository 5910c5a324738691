import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import {
  lstat,
  mkdir,
  mkdtemp,
  readdir,
  readlink,
  rename,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PassThrough, Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { type Pack, pack } from 'tar-stream';
import { platform } from '../support/paths.ts';

export interface ImageSpec {
  /** The root of the image's file system. */
  readonly rootfs: string;
  /** Full references, e.g. `mezzo.local/busybox:1`. */
  readonly tags: readonly string[];
  readonly entrypoint?: readonly string[];
  readonly cmd?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly user?: string;
  readonly workingDir?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly created?: Date;
  /** Architecture name as in Go; defaults to this machine's architecture. */
  readonly arch?: string;
  /** Layers are uncompressed by default, because a local cluster unpacks them immediately. */
  readonly compressed?: boolean;
  /**
   * Whether to preserve file owners, as a debootstrap tree requires. By default all files belong to
   * root.
   */
  readonly keepOwners?: boolean;
}

interface Blob {
  readonly digest: string;
  readonly size: number;
}

const EPOCH = new Date(0);
const OCI = 'application/vnd.oci.image';

/**
 * Writes an image with one layer as a tar that containerd (`ctr images import`) and Docker
 * (`docker load`) read.
 *
 * Guarantees: the same files and spec give the same bytes (sorted names, time 0), so the image id
 * is stable.
 */
export async function buildImage(spec: ImageSpec, target: string): Promise<string> {
  await mkdir(dirname(target), { recursive: true });
  const scratch = await mkdtemp(`${target}.`);
  try {
    const image = await assemble(spec, join(scratch, 'layer.tar'));
    const { config, layer } = image;
    const docker = [
      {
        Config: blobPath(digestOf(config)),
        RepoTags: spec.tags,
        Layers: [blobPath(layer)],
      },
    ];
    const described = spec.tags.map((tag) => ({
      ...descriptor(image),
      annotations: {
        'io.containerd.image.name': tag,
        'org.opencontainers.image.ref.name': tag.split(':').at(-1),
      },
    }));
    const files = { 'index.json': json(index(described)), 'manifest.json': json(docker) };
    await writeArchive(join(scratch, 'image.tar'), files, [image]);
    await rename(join(scratch, 'image.tar'), target);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
  return target;
}

/**
 * Writes the images of several platforms under one tag, as an archive in OCI layout. The archive
 * can be pushed to a registry with one command, and each node pulls the image for its platform.
 */
export async function buildIndex(
  specs: readonly Omit<ImageSpec, 'tags'>[],
  tag: string,
  target: string,
): Promise<void> {
  const scratch = await mkdtemp(`${target}.`);
  try {
    const images: Assembled[] = [];
    for (const [at, spec] of specs.entries())
      images.push(await assemble(spec, join(scratch, `layer-${at}.tar`)));
    const platforms = json(index(images.map(descriptor)));
    const named = {
      mediaType: `${OCI}.index.v1+json`,
      ...digestOf(platforms),
      annotations: { 'org.opencontainers.image.ref.name': tag },
    };
    const files = {
      'index.json': json(index([named])),
      [blobPath(digestOf(platforms))]: platforms,
    };
    await writeArchive(join(scratch, 'image.tar'), files, images);
    await rename(join(scratch, 'image.tar'), target);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

interface Layer extends Blob {
  /** Digest of the uncompressed layer. */
  readonly diffId: string;
  readonly path: string;
}

interface Assembled {
  readonly config: Buffer;
  readonly manifest: Buffer;
  readonly layer: Layer;
  readonly arch: string;
}

async function assemble(spec: Omit<ImageSpec, 'tags'>, layerPath: string): Promise<Assembled> {
  const { arch = platform().arch } = spec;
  const layer = await writeLayer(spec, layerPath);
  const config = json(imageConfig(spec, arch, layer));
  const manifest = json(imageManifest(spec, digestOf(config), layer));
  return { config, manifest, layer, arch };
}

const descriptor = ({ manifest, arch }: Assembled) => ({
  mediaType: `${OCI}.manifest.v1+json`,
  ...digestOf(manifest),
  platform: { architecture: arch, os: 'linux' },
});

const blobPath = ({ digest }: Blob): string => `blobs/sha256/${digest.slice('sha256:'.length)}`;

async function writeArchive(
  path: string,
  files: Readonly<Record<string, Buffer>>,
  images: readonly Assembled[],
): Promise<void> {
  const archive = pack();
  const output = pipeline(archive, createWriteStream(path));
  await addBuffer(archive, 'oci-layout', json({ imageLayoutVersion: '1.0.0' }));
  for (const [name, bytes] of Object.entries(files)) await addBuffer(archive, name, bytes);
  for (const { config, manifest, layer } of images) {
    await addBuffer(archive, blobPath(digestOf(config)), config);
    await addBuffer(archive, blobPath(digestOf(manifest)), manifest);
    await addFile(archive, blobPath(layer), layer.path, { mode: 0o644 });
  }
  archive.finalize();
  await output;
}

const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));

function digestOf(bytes: Buffer): Blob {
  const digest = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
  return { digest, size: bytes.length };
}

function imageConfig(spec: Omit<ImageSpec, 'tags'>, arch: string, layer: Layer): object {
  return {
    created: (spec.created ?? EPOCH).toISOString(),
    architecture: arch,
    os: 'linux',
    config: {
      Env: Object.entries(spec.env ?? {}).map(([name, value]) => `${name}=${value}`),
      ...(spec.entrypoint === undefined ? {} : { Entrypoint: spec.entrypoint }),
      ...(spec.cmd === undefined ? {} : { Cmd: spec.cmd }),
      ...(spec.user === undefined ? {} : { User: spec.user }),
      ...(spec.workingDir === undefined ? {} : { WorkingDir: spec.workingDir }),
      ...(spec.labels === undefined ? {} : { Labels: spec.labels }),
    },
    rootfs: { type: 'layers', diff_ids: [layer.diffId] },
  };
}

function imageManifest(
  { compressed }: Pick<ImageSpec, 'compressed'>,
  config: Blob,
  { digest, size }: Blob,
): object {
  const kind = compressed === true ? 'tar+gzip' : 'tar';
  return {
    schemaVersion: 2,
    mediaType: `${OCI}.manifest.v1+json`,
    config: { mediaType: `${OCI}.config.v1+json`, ...config },
    layers: [{ mediaType: `${OCI}.layer.v1.${kind}`, digest, size }],
  };
}

const index = (manifests: readonly object[]): object => ({
  schemaVersion: 2,
  mediaType: `${OCI}.index.v1+json`,
  manifests,
});

async function writeLayer(spec: Omit<ImageSpec, 'tags'>, path: string): Promise<Layer> {
  const archive = pack();
  const [files, bytes] = [meter(), meter()];
  const squeeze = spec.compressed === true ? createGzip() : new PassThrough();
  const output = pipeline(archive, files.through, squeeze, bytes.through, createWriteStream(path));
  await addTree(archive, spec, '');
  archive.finalize();
  await output;
  const { size } = await stat(path);
  return { digest: bytes.digest(), diffId: files.digest(), size, path };
}

function meter(): { readonly through: Transform; readonly digest: () => string } {
  const hash = createHash('sha256');
  const through = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      hash.update(chunk);
      done(null, chunk);
    },
  });
  return { through, digest: () => `sha256:${hash.digest('hex')}` };
}

async function addTree(
  archive: Pack,
  spec: Pick<ImageSpec, 'rootfs' | 'keepOwners'>,
  folder: string,
): Promise<void> {
  const names = (await readdir(join(spec.rootfs, folder))).sort();
  for (const name of names) {
    const inside = folder === '' ? name : `${folder}/${name}`;
    const path = join(spec.rootfs, inside);
    const info = await lstat(path);
    const owner = spec.keepOwners === true ? { uid: info.uid, gid: info.gid } : {};
    const header = { name: inside, mode: info.mode & 0o7777, mtime: EPOCH, ...owner };
    if (info.isDirectory()) {
      await addEntry(archive, { ...header, type: 'directory' });
      await addTree(archive, spec, inside);
    } else if (info.isSymbolicLink()) {
      const linkname = await readlink(path);
      await addEntry(archive, { ...header, mode: 0o777, type: 'symlink', linkname });
    } else if (info.isFile()) {
      await addFile(archive, inside, path, header);
    } // Devices, sockets and pipes are skipped: the container runtime creates /dev.
  }
}

interface Header {
  readonly name: string;
  readonly mode?: number;
  readonly mtime?: Date;
  readonly uid?: number;
  readonly gid?: number;
  readonly type?: 'directory' | 'symlink';
  readonly linkname?: string;
}

function addEntry(archive: Pack, header: Header): Promise<void> {
  return new Promise((done, failed) => {
    archive.entry({ ...header }, (error) => (error ? failed(error) : done())).end('');
  });
}

function addBuffer(archive: Pack, name: string, bytes: Buffer): Promise<void> {
  return new Promise((done, failed) => {
    archive.entry({ name, mtime: EPOCH }, bytes, (error) => (error ? failed(error) : done()));
  });
}

async function addFile(
  archive: Pack,
  name: string,
  path: string,
  header: Omit<Header, 'name'>,
): Promise<void> {
  const { size } = await stat(path);
  const entry = archive.entry({ mtime: EPOCH, ...header, name, size });
  await pipeline(createReadStream(path), entry);
}

/**
 * Creates folders and small text files. `files` maps each path to its text, or to null for a
 * folder.
 */
export async function writeRootfs(
  root: string,
  files: Readonly<Record<string, string | null>>,
): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(text === null ? join(root, path) : dirname(join(root, path)), { recursive: true });
    if (text !== null) await writeFile(join(root, path), text);
  }
}
