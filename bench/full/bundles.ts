import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { PROGRAMS } from '../../images/bundle.ts';
import { writeBundles } from '../../images/bundler.mjs';
import { exec, tryExec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';

interface Scan {
  /** Matches the bundle's text up to the brace that opens a function or a loop. */
  readonly opening: RegExp;
  /** An expression for the number of agents that the block reads. The default is 1. */
  readonly agents?: string;
  /** True if an operator need not have such code. */
  readonly isOptional?: boolean;
}

/**
 * The places where the operator examines an agent for a task or an offer. Counters are patched into
 * the bundle, so that decisions stay pure and older commits are counted in the same way.
 */
const SCANS: { readonly [name: string]: Scan } = {
  allocation: { opening: /^ +isExhausted\(\w+\) \{/gm },
  rooms: { opening: /^ +#mayFitOn\(\w+\) \{/gm, isOptional: true },
  fitChecks: { opening: /^function failedCheck\d*\(.*\) \{/gm },
  victimSearch: {
    opening: /^function screenAgents\d*\(.*\b(agents\d*)\b.*\) \{/gm,
    agents: '$1.length',
  },
  obstacles: { opening: /\bof log\d*\.since\(\w+\)\) \{/g, isOptional: true },
  spreading: {
    opening: /\bof (?:input\d*\.agents|cluster\d*\.nodes)\(\)\) \{/g,
    isOptional: true,
  },
};

/** Returns the places that the bundle lacks. Without one of them, a count would be too low. */
export const missingScans = (bundle: string): readonly string[] =>
  Object.entries(SCANS).flatMap(([name, { opening, isOptional = false }]) =>
    isOptional || bundle.search(opening) >= 0 ? [] : name,
  );

/** Runs once for each decision about a whole job. */
const RECONCILE = /^async function reconcileKey\d*\(.*\) \{/m;

/** Makes the bundle share its metrics and these counts with `probe.mjs`. Line numbers stay. */
export function withCounters(bundle: string): string {
  let text = bundle
    .replace(/^ +registerMetric\((\w+)\) \{/m, '$& benchMetrics.set($1.name, $1);')
    .replace(RECONCILE, '$& globalThis.benchReconciles = (globalThis.benchReconciles ?? 0) + 1;');
  if (missingScans(bundle).length > 0) return text;
  for (const [name, { opening, agents = '1' }] of Object.entries(SCANS))
    text = text.replace(opening, `$& benchScans.${name} += ${agents};`);
  const zeros = Object.keys(SCANS).map((name) => `${name}: 0`);
  const declaration = `const benchScans = globalThis.benchScans = { ${zeros.join(', ')} };`;
  return text.replace(/^import /m, `${declaration} $&`);
}

/** Writes the operator of the working tree, or another program in its place. */
export async function bundleOperator(
  folder: string,
  operator: string = PROGRAMS.operator,
): Promise<void> {
  await writeBundles(folder, { operator, journal: PROGRAMS.journal });
  await addCounters(folder);
}

/** Writes the files of a commit below `folder`, with today's dependencies, and returns their root. */
export async function checkOut(folder: string, commit: string): Promise<string> {
  const [tree, archive] = [join(folder, 'tree'), join(folder, 'tree.tar')];
  await mkdir(tree, { recursive: true });
  const git = ['archive', '-o', archive, '--end-of-options', commit];
  const { code, stderr } = await tryExec('git', git, { cwd: REPOSITORY });
  if (code !== 0)
    throw new Error(`--beside ${commit}: ${stderr.trim()}; name a commit that this clone has`);
  await exec('tar', ['-xf', archive, '-C', tree]);
  await symlink(join(REPOSITORY, 'node_modules'), join(tree, 'node_modules'));
  return tree;
}

/**
 * Writes the operator of a commit, with that commit's bundler. The programs in test/compat do not
 * serve: they are minified in a way that slows every closure.
 */
export async function bundleCommit(folder: string, commit: string): Promise<void> {
  const tree = await checkOut(folder, commit);
  const { bundle, PROGRAMS: programs } = (await import(
    pathToFileURL(join(tree, 'images/bundle.ts')).href
  )) as typeof import('../../images/bundle.ts');
  await bundle(folder, { operator: programs.operator, journal: programs.journal });
  await addCounters(folder);
}

async function addCounters(folder: string): Promise<void> {
  const path = join(folder, 'operator.mjs');
  await writeFile(path, withCounters(await readFile(path, 'utf8')));
}
