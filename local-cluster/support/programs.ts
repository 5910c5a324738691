import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY } from './paths.ts';

/**
 * Whether this is the installed npm package, which contains bundles instead of sources; see
 * package/stage.mjs.
 */
export const IS_INSTALLED = !import.meta.url.endsWith('.ts');

/**
 * Source files of the programs that run on this machine alongside a cluster. The keys are also the
 * bundle names.
 */
const SOURCES = {
  operator: 'operator/src/main.ts',
  agent: 'agent-daemonset/src/main.ts',
  actuator: 'agent-daemonset/src/actuator/main.ts',
  console: 'console/server/main.ts',
  framework: 'local-cluster/examples/framework.ts',
  fetcher: 'images/fetcher/main.ts',
  runner: 'images/runner/main.ts',
} as const;

/** Returns the path of a program's entry file. */
export function programPath(program: keyof typeof SOURCES): string {
  const path = IS_INSTALLED ? `local-cluster/programs/${program}.mjs` : SOURCES[program];
  const full = join(REPOSITORY, path);
  if (existsSync(full)) return full;
  throw new Error(
    IS_INSTALLED
      ? `${full} is missing; install mezzo again`
      : `${path} is missing from the working tree; restore it with git checkout ${path}`,
  );
}
