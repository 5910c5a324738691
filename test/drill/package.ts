import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { exec } from '../../local-cluster/support/exec.ts';
import { clusterDir, REPOSITORY } from '../../local-cluster/support/paths.ts';
import { endCluster } from '../../local-cluster/up/endCluster.ts';
import { until } from '../e2e/until.ts';
import { ForeignProgram } from '../support/foreignProgram.ts';
import type { Drill, Finding } from './drill.ts';
import { operatorLogs } from './operatorLogs.ts';
import { clusterIn, environmentOutside, programIn } from './outside.ts';

/** Oldest Node versions supported by a local cluster and by the client package. */
const NODES = { cluster: '22.19.0', client: '20.3.0' };
/**
 * Name of the local cluster. The cluster keeps running after the command that started it has
 * exited.
 */
const CLUSTER = 'package';
const PAGE = 'docs/guide/frameworks.md';
const IMPORT = "import { SchedulerClient } from 'mezzo/client'";
const PATIENCE = { timeoutMs: 20 * 60_000 };

export const installed: Drill = {
  judges: `the package, installed from a file and from a git URL, does with Node ${NODES.cluster} what the pages promise; Node ${NODES.client} runs its client`,
  async run(say) {
    operatorLogs.watch(clusterDir(CLUSTER));
    const [node, oldNode] = await Promise.all([nodeOf(NODES.cluster), nodeOf(NODES.client)]);
    const env = environmentOutside(process.env, { checkout: REPOSITORY, node });
    const page = await readFile(join(REPOSITORY, PAGE), 'utf8');
    const user = { node, oldNode, env, program: programIn(page), say };
    say('packing the checkout, and cloning its last commit');
    return [
      ...(await useFrom('a file', await packed(), user)),
      ...(await useFrom('a git URL', await cloned(), user)),
    ];
  },
  clean: () => endCluster(clusterDir(CLUSTER)),
};

/** Returns the path of the Node binary with the given version. */
async function nodeOf(version: string): Promise<string> {
  const name = `node-${process.platform}-${process.arch}`;
  const folder = join(tmpdir(), `node-${version}`);
  await exec('npm', ['install', '--prefix', folder, `${name}@${version}`], PATIENCE);
  return join(folder, 'node_modules', name, 'bin', 'node');
}

async function packed(): Promise<string> {
  await exec(process.execPath, ['package/pack.mjs'], { cwd: REPOSITORY, ...PATIENCE });
  const manifest = await readFile(join(REPOSITORY, 'package.json'), 'utf8');
  const { version } = JSON.parse(manifest) as { readonly version: string };
  return join(REPOSITORY, 'dist', `mezzo-${version}.tgz`);
}

async function cloned(): Promise<string> {
  const folder = join(tmpdir(), 'repository');
  await exec('git', ['clone', '--quiet', REPOSITORY, folder]);
  return `git+${pathToFileURL(folder).href}`;
}

interface User {
  readonly node: string;
  readonly oldNode: string;
  readonly env: NodeJS.ProcessEnv;
  /** The example program from the guide. */
  readonly program: string;
  readonly say: (line: string) => void;
}

/** Follows the documentation in an empty folder. Stops at the first step that fails. */
async function useFrom(
  source: string,
  spec: string,
  { node, oldNode, env, program, say }: User,
): Promise<readonly Finding[]> {
  const folder = join(tmpdir(), source.replaceAll(' ', '-'));
  await mkdir(folder);
  const run = (command: string, ...args: readonly string[]): Promise<string> =>
    exec(command, args, { cwd: folder, env, ...PATIENCE });
  // Without --no-install, npx would download a package of this name if the local package were
  // missing.
  const mezzo = (...args: readonly string[]) => run('npx', '--no-install', 'mezzo', ...args);
  const steps: { readonly [what: string]: () => Promise<unknown> } = {
    'npm install': () => run('npm', 'install', '--prefix', folder, spec),
    [`Node ${NODES.client} imports the client`]: () =>
      run(oldNode, '--input-type=module', '--eval', IMPORT),
    'its types fit the program of the page': () => checkTypes(folder, program),
    'npx mezzo up, the program runs a task with both Nodes': async () => {
      const cluster = await mezzo('up', '--detach', '--name', CLUSTER, '--nodes', 'fake:2');
      for (const binary of [node, oldNode])
        await runTask(clusterIn(cluster), { node: binary, folder, program });
    },
    'npx mezzo down': () => mezzo('down', '--name', CLUSTER),
  };
  const findings: Finding[] = [];
  for (const [what, work] of Object.entries(steps)) {
    const finding = await timed(`from ${source}: ${what}`, work, say);
    findings.push(finding);
    if (!finding.isRight) break;
  }
  return findings;
}

async function timed(
  what: string,
  work: () => Promise<unknown>,
  say: (line: string) => void,
): Promise<Finding> {
  const startedMs = performance.now();
  const isRight = await work().then(
    () => true,
    (error: unknown) => {
      say(`${what}: ${errorMessage(error)}`);
      return false;
    },
  );
  const seconds = Math.round((performance.now() - startedMs) / 1_000);
  return {
    what,
    seen: `${isRight ? 'works' : 'fails'} after ${seconds} s`,
    right: 'works',
    isRight,
  };
}

/** Type-checks the program with the checkout's compiler and Node types. */
async function checkTypes(folder: string, program: string): Promise<void> {
  await writeFile(join(folder, 'hello.mts'), program);
  const modules = join(REPOSITORY, 'node_modules');
  const types = ['--types', 'node', '--typeRoots', join(modules, '@types')];
  const flags = ['--noEmit', '--strict', '--target', 'es2023', '--module', 'nodenext', ...types];
  await exec(join(modules, '.bin', 'tsc'), [...flags, 'hello.mts'], { cwd: folder });
}

/** The program has no type annotations, so it also runs as JavaScript. */
async function runTask(
  { url }: ReturnType<typeof clusterIn>,
  {
    node,
    folder,
    program,
  }: { readonly node: string; readonly folder: string; readonly program: string },
): Promise<void> {
  const path = join(folder, 'hello.mjs');
  await writeFile(path, program);
  const framework = new ForeignProgram(node, [path, url]);
  let hasEnded = false;
  const end = (): void => {
    hasEnded = true;
  };
  void framework.exited.then(end, end);
  const reports = (state: string): boolean => framework.lines.some((line) => line.includes(state));
  try {
    await until('the program to end', () => hasEnded, 2 * 60_000);
  } finally {
    await framework.stop();
  }
  if (!reports('TASK_FINISHED')) throw new Error(framework.lines.join('\n'));
}
