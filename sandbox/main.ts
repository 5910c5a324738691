import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { errorMessage } from '../common/model/errorMessage.ts';
import type { LogFields, Logger } from '../common/ports/logger.ts';
import {
  type Command,
  type FlagValues,
  parserOf,
  runCommand,
} from '../common/system/commandLine.ts';
import { integer, PORT_OR_ZERO, text } from '../common/system/flagTypes.ts';
import { readManifestFiles } from '../common/system/manifestFiles.ts';
import { stopRequested } from '../common/system/stopRequested.ts';
import { createSystemClock } from '../common/system/systemClock.ts';
import { kubeconfigOf } from './kubeReads.ts';
import { type Manifest, manifestOf } from './manifests.ts';
import { startSandbox } from './sandbox.ts';

const MESOS_PORT = 5050;

const COMMAND = {
  name: 'mezzo sandbox',
  synopsis: ['[FILE...] [flags]'],
  description: `Runs the operator on a Kubernetes in memory, applies the files, and prints its URL.
A FILE may be a folder, or - for the standard input.
Tasks execute nothing: they run until you end them, or for a final "sleep N" in their command.

  POST /sandbox/apply, /sandbox/delete              with YAML or JSON as the body
  GET  /sandbox/tasks?state=TASK_RUNNING&atLeast=2  lists tasks, or waits for them
  POST /sandbox/end?id=ID.*&exitCode=1              ends the running tasks whose id begins with "ID."
  POST /sandbox/lend?cpus=1&agent=node-1            lends idle CPU
  POST /sandbox/leader                              replaces the operator`,
  takesOperands: true,
  flags: {
    run: {
      type: text('COMMAND'),
      help: 'Run this shell command with MEZZO_URL and KUBECONFIG, and exit with its code.',
    },
    port: {
      type: PORT_OR_ZERO,
      fallback: `${MESOS_PORT}, or 0 with --run`,
      help: 'Port on 127.0.0.1; 0 chooses a free one.',
    },
    nodes: { type: integer(0, 1_000), default: 3, help: 'Nodes with 4 CPUs and 8 GiB each.' },
  },
} as const satisfies Command;

type Settings = FlagValues<typeof COMMAND.flags> & { readonly files: readonly string[] };

const say = (line: string): void => void process.stderr.write(`${COMMAND.name}: ${line}\n`);
const report = (message: string, fields: LogFields = {}): void =>
  say(`${message} ${inspect(fields)}`);

/** Standard output has only the URL, or the output of `--run`. */
const log: Logger = { debug() {}, info() {}, warn() {}, error: report, child: () => log };

async function serve({
  files,
  nodes,
  run,
  port = run === undefined ? MESOS_PORT : 0,
}: Settings): Promise<number> {
  const manifests = files.length === 0 ? [] : [readManifest(files)];
  const stopped = stopRequested();
  const sandbox = await startSandbox({ clock: createSystemClock(), log, port, nodes, manifests });
  const folder = mkdtempSync(join(tmpdir(), 'mezzo-sandbox-'));
  try {
    const KUBECONFIG = join(folder, 'kubeconfig');
    writeFileSync(KUBECONFIG, kubeconfigOf(sandbox.kubeUrl));
    if (run !== undefined)
      return await runShell(run, { MEZZO_URL: sandbox.url, KUBECONFIG }, stopped);
    process.stdout.write(`${sandbox.url}\n`);
    say(
      `ready; Ctrl-C stops it. To read it with mezzo or kubectl: export KUBECONFIG=${KUBECONFIG}`,
    );
    return await stopped;
  } finally {
    rmSync(folder, { recursive: true, force: true });
    await sandbox.stop();
  }
}

function readManifest(paths: readonly string[]): Manifest {
  const read = paths.flatMap((path) => readManifestFiles(path, { warn: say }));
  if (read.length === 0) throw new Error(`${paths.join(', ')}: the manifest has no object`);
  const manifest = manifestOf(read);
  if (manifest.skipped.length > 0)
    say(`skipped ${manifest.skipped.join(', ')}, which the sandbox does not simulate`);
  return manifest;
}

/**
 * Returns the command's exit code, or 1 if it was interrupted. It then stops the command's process
 * group, because a framework that a failed test left behind would reconnect for ever.
 */
async function runShell(
  command: string,
  variables: NodeJS.ProcessEnv,
  stopped: Promise<unknown>,
): Promise<number> {
  const detached = process.platform !== 'win32';
  const env = { ...process.env, ...variables };
  const child = spawn(command, { shell: true, stdio: 'inherit', env, detached });
  await Promise.race([once(child, 'exit'), once(process, 'SIGHUP'), stopped]);
  try {
    if (detached && child.pid !== undefined) process.kill(-child.pid);
    else child.kill();
  } catch {
    // All processes of the group have exited.
  }
  return child.exitCode ?? 1;
}

process.exitCode = await runCommand<Settings>(COMMAND, process.argv.slice(2), {
  parse: parserOf(COMMAND, (flags, _environment, files) => ({
    ok: true,
    value: { ...flags, files },
  })),
  run: serve,
}).catch((error: unknown) => {
  say(errorMessage(error));
  return 1;
});
// The timers of simulated Pods would keep the process alive.
process.exit();
