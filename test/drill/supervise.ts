import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { restoreKernelSettings } from '../../local-cluster/nodes/kernelSettings.ts';
import { sweepOrphans } from '../../local-cluster/nodes/orphans.ts';

/** Environment variable that marks the worker process. */
const WORKER = 'MEZZO_DRILL_WORKER';

export const INTERRUPTIONS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export const isWorker = (): boolean => process.env[WORKER] !== undefined;

/**
 * Runs this program again as a worker process, which stores all its files in one folder. Resolves
 * to the worker's exit code.
 * Every process that the worker starts is stopped with it, even on interruption. `clean` stops
 * anything that would outlive the worker.
 */
export async function supervise(
  args: readonly string[],
  clean: () => Promise<unknown> = () => Promise.resolve(),
): Promise<number> {
  // Clean up orphans first. The worker would assume that their folders belong to another run.
  await sweepOrphans();
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-drill-'));
  // PostgreSQL runs as another user and must be able to reach its subfolder.
  await chmod(folder, 0o711);
  const worker = fork(process.argv[1] ?? '', [...args], {
    env: { ...process.env, TMPDIR: folder, [WORKER]: '1' },
    detached: true,
  });
  const interrupt = (): void => {
    if (worker.exitCode !== null || worker.signalCode !== null) return;
    process.stderr.write('interrupted: everything it started is ended\n');
    endGroup(worker);
  };
  for (const signal of INTERRUPTIONS) process.on(signal, interrupt);
  const [code] = (await once(worker, 'exit')) as [number | null];
  endGroup(worker);
  await clean();
  // Containers on real nodes outlive the process that started them.
  await sweepOrphans();
  await restoreKernelSettings();
  await rm(folder, { recursive: true, force: true, maxRetries: 20, retryDelay: 250 });
  for (const signal of INTERRUPTIONS) process.off(signal, interrupt);
  return code ?? 1;
}

/** Kills the worker's process group, because its child processes would otherwise keep running. */
function endGroup({ pid }: ChildProcess): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // No process is left in the group.
  }
}
