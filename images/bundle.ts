import { mkdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildPages } from '../console/web/build.mjs';
import { writeBundles } from './bundler.mjs';
import { type NpmPackage, packagesOf, writeLicences } from './npmPackages.mjs';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/** Program name in the image (`/app/<name>.mjs`) → its entry point. */
export const PROGRAMS = {
  operator: 'operator/src/main.ts',
  agent: 'agent-daemonset/src/main.ts',
  actuator: 'agent-daemonset/src/actuator/main.ts',
  fetcher: 'images/fetcher/main.ts',
  runner: 'images/runner/main.ts',
  console: 'console/server/main.ts',
  ungate: 'operator/src/commands/ungate/main.ts',
  // A worker thread that the operator loads from its own folder.
  journal: 'operator/src/journal/store/thread.ts',
} as const;

export type Program = keyof typeof PROGRAMS;

/** Folder beside the programs, from which the console serves its pages. */
export const CONSOLE_PAGES = 'console-pages';

export interface Bundle {
  readonly program: Program;
  readonly path: string;
  readonly sizeBytes: number;
  /** Source files included in the bundle. */
  readonly sources: readonly string[];
}

/** Writes each program as one file into `outDir`. */
export async function bundle(
  outDir: string = join(ROOT, 'dist'),
  programs: Readonly<Partial<Record<Program, string>>> = PROGRAMS,
): Promise<readonly Bundle[]> {
  await mkdir(outDir, { recursive: true });
  const sources = await writeBundles(outDir, programs);
  const names = Object.keys(programs) as Program[];
  return Promise.all(
    names.map(async (program) => {
      const path = join(outDir, `${program}.mjs`);
      return { program, path, sizeBytes: (await stat(path)).size, sources: sources[program] ?? [] };
    }),
  );
}

/**
 * Writes the console pages into the folder `app`. Also writes the licences of all third-party code
 * that the pages and programs use into the folder `licences`.
 */
export async function writePages(
  app: string,
  licences: string,
  programs: readonly Partial<Pick<Bundle, 'sources'>>[],
): Promise<readonly NpmPackage[]> {
  const pages = await buildPages(join(app, CONSOLE_PAGES));
  const sources = programs.flatMap((program) => program.sources ?? []);
  const packages = packagesOf([...sources, ...pages.sources]);
  writeLicences(join(licences, 'npm'), packages);
  return packages;
}

/**
 * `node images/bundle.ts [outDir [program…]]` builds everything in the image's `/app`, or the named
 * programs.
 */
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [outDir = join(ROOT, 'dist'), ...wanted] = process.argv.slice(2);
  const programs = Object.entries(PROGRAMS).filter(
    ([program]) => wanted.length === 0 || wanted.includes(program),
  );
  const bundles = await bundle(outDir, Object.fromEntries(programs));
  for (const { path, sizeBytes } of bundles)
    console.log(`${path} ${(sizeBytes / 1e6).toFixed(1)} MB`);
  if (wanted.length === 0) await writePages(outDir, join(outDir, 'licenses'), bundles);
}
