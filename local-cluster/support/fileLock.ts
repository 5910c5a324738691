import { mkdir, open, readFile, stat, unlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { processStartTime } from './processTable.ts';

const POLL_MS = 200;
/**
 * An empty lock file normally means that its owner is about to write the pid. If the file is still
 * empty after this time, the owner is assumed dead.
 */
const UNWRITTEN_MS = 5_000;

export interface LockOptions {
  readonly timeoutMs: number;
  /** Called once with the holder's pid when another process has the lock. */
  readonly onWait?: (holder: number) => void;
}

/**
 * Runs `work` while holding a lock file that contains this process's pid. Takes over a lock whose
 * holder has died.
 *
 * proper-lockfile judges a holder by the age of its lock. It would give the lock of a suspended
 * `mezzo up` to a second command, refuse `mezzo down` for ten seconds after a crash, and name no
 * process to stop.
 */
export async function withFileLock<T>(
  path: string,
  options: LockOptions,
  work: () => Promise<T>,
): Promise<T> {
  const deadline = Date.now() + options.timeoutMs;
  let isReported = false;
  await mkdir(dirname(path), { recursive: true });
  while (!(await tryTake(path))) {
    const holder = await dropIfDead(path);
    if (holder === undefined && (await tryTake(path))) break;
    if (holder !== undefined && !isReported) {
      isReported = true;
      options.onWait?.(holder);
    }
    if (Date.now() > deadline) {
      throw new Error(
        `process ${holder ?? '?'} holds the lock ${path}; wait for it to finish, or stop it`,
      );
    }
    await sleep(POLL_MS);
  }
  try {
    return await work();
  } finally {
    await unlink(path).catch(() => undefined);
  }
}

async function tryTake(path: string): Promise<boolean> {
  try {
    const file = await open(path, 'wx');
    await file.writeFile(String(process.pid));
    await file.close();
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/** Removes the lock file if its holder has died. Otherwise returns the holder's pid. */
async function dropIfDead(path: string): Promise<number | undefined> {
  try {
    const holder = Number(await readFile(path, 'utf8'));
    const dead =
      holder > 0 ? !isAlive(holder) : Date.now() - (await stat(path)).mtimeMs > UNWRITTEN_MS;
    if (!dead) return holder;
    await unlink(path);
  } catch {
    // The holder released the lock in the meantime.
  }
  return undefined;
}

function isAlive(pid: number): boolean {
  return processStartTime(pid) !== undefined;
}
