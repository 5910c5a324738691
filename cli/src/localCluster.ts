import type { CommandEntry } from './command.ts';
import { continueAs, tooOldFor } from './continueAs.ts';

/** Returns why this machine cannot run a local cluster and what to do, or undefined if it can. */
export const obstacleOf = (machine: {
  readonly platform: string;
  readonly version: string;
}): string | undefined =>
  machine.platform === 'win32'
    ? 'a local cluster needs Linux or macOS; on Windows, run mezzo in WSL'
    : tooOldFor('a local cluster', machine.version);

/**
 * Creates a command that delegates to the local-cluster program. `npm run up` runs the same
 * program.
 */
const entry = (command: string, does: string): CommandEntry => ({
  usage: `${command} [options...]`,
  does,
  readsOwnOptions: true,
  run: continueAs({
    command,
    source: `local-cluster/${command}.ts`,
    bundle: command,
    obstacle: () => obstacleOf(process),
  }),
});

export const LOCAL_CLUSTER_COMMANDS: readonly CommandEntry[] = [
  entry(
    'up',
    'starts a local Kubernetes cluster with Mezzo and example jobs; --help shows its options',
  ),
  entry('status', 'shows the status of the cluster that mezzo up created'),
  entry('down', 'removes the cluster that mezzo up created'),
];
