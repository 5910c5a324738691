import {
  closeSync,
  fdatasyncSync,
  mkdirSync,
  openSync,
  readSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { RUNNER_FILES } from '../../common/model/processes/runnerLayout.ts';
import { launcherFor } from './launcher.ts';

/** The dynamic loader of glibc or musl. */
const LOADER = /^ld(64)?[-.]/;

/**
 * Fills `dir` with this program, Node, and Node's loader and libraries. With `imageDir`, the place
 * where the task's container mounts Mezzo's image, it links to these files.
 */
export function install(dir: string, imageDir: string | undefined): void {
  const { sharedObjects } = process.report.getReport() as {
    readonly sharedObjects: readonly string[];
  };
  const libraries = sharedObjects.filter((path) => path.startsWith('/'));
  const loader = libraries.find((path) => LOADER.test(basename(path)));
  if (loader === undefined)
    throw new Error(
      "Node has no dynamic loader; build Mezzo's image with a dynamically linked Node",
    );
  const files: readonly (readonly [name: string, source: string])[] = [
    [RUNNER_FILES.loader, loader],
    [RUNNER_FILES.engine, process.execPath],
    [RUNNER_FILES.program, process.argv[1] ?? ''],
    ...libraries.map((path) => [join(RUNNER_FILES.libraries, basename(path)), path] as const),
  ];
  for (const folder of [RUNNER_FILES.libraries, RUNNER_FILES.sandbox])
    mkdirSync(join(dir, folder), { recursive: true });
  for (const [name, source] of files) {
    const target = join(dir, name);
    // The kubelet may run an init container twice.
    rmSync(target, { force: true });
    if (imageDir === undefined) copy(source, target);
    else symlinkSync(join(imageDir, realpathSync(source)), target);
  }
  for (const name of [RUNNER_FILES.launcher, RUNNER_FILES.active, RUNNER_FILES.ready])
    rmSync(join(dir, name), { force: true });
  const launcher = launcherFor(process.arch, join(dir, RUNNER_FILES.loader));
  if (launcher === undefined) symlinkSync(RUNNER_FILES.loader, join(dir, RUNNER_FILES.launcher));
  else writeFileSync(join(dir, RUNNER_FILES.launcher), launcher, { mode: 0o555 });
  symlinkSync(RUNNER_FILES.engine, join(dir, RUNNER_FILES.active));
}

const CHUNK_BYTES = 2 ** 20;
const CHUNKS_PER_SYNC = 16;

/** Unwritten pages count against the task's memory limit, which may be smaller than the file. */
function copy(source: string, target: string): void {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  const [from, to] = [openSync(source, 'r'), openSync(target, 'w', 0o555)];
  for (let count = 1, length = readSync(from, chunk); length > 0; count += 1) {
    writeFileSync(to, chunk.subarray(0, length));
    if (count % CHUNKS_PER_SYNC === 0) fdatasyncSync(to);
    length = readSync(from, chunk);
  }
  closeSync(from);
  closeSync(to);
}
