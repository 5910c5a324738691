import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { describeEnd, type ManagedProcess } from './managedProcess.ts';
import { cpuDemandMs } from './processTable.ts';
import { SignsOfLife } from './signsOfLife.ts';

export interface StartWait {
  /**
   * Processes that the startup needs. The wait fails if any of them exits, and continues while they
   * make progress.
   */
  readonly processes?: readonly ManagedProcess[] | (() => readonly ManagedProcess[]);
  readonly pollMs?: number;
  readonly machine?: Machine;
}

interface Machine {
  now(): number;
  sleep(ms: number): Promise<unknown>;
  cpuDemandMs(pid: number): number;
}

/** Maximum time without progress. Even a slow machine makes some progress in this time. */
const STALL_TIMEOUT_MS = 90_000;
/**
 * Maximum time without progress while the processes are using CPU. It is longer, because a program
 * may take a long time to load.
 */
export const COMPUTING_MS = 10 * 60_000;

const MACHINE: Machine = { now: () => performance.now(), sleep: (ms) => sleep(ms), cpuDemandMs };

interface OpenWait {
  readonly what: string;
  said: string;
}

const open = new Set<OpenWait>();

/** Returns this process's pending waits, each with its last check result. Used to show progress. */
export function openWaits(): readonly string[] {
  return [...open].map(({ what, said }) => (said === '' ? what : `${what} (${said})`));
}

/**
 * Repeats a check until it returns a value other than undefined. The check may throw an error that
 * describes what is missing.
 *
 * Waits indefinitely while there is progress: a different error from the check, or a new line in a
 * log. Fails after `STALL_TIMEOUT_MS` without progress (`COMPUTING_MS` while the processes use
 * CPU), or immediately when a process exits.
 */
export async function waitForStart<T>(
  what: string,
  check: () => Promise<T | undefined> | T | undefined,
  { processes = [], pollMs = 100, machine = MACHINE }: StartWait = {},
): Promise<T> {
  const signs = new SignsOfLife();
  const wait: OpenWait = { what, said: '' };
  const measure = (pids: readonly number[]) => ({
    atMs: machine.now(),
    demandMs: pids.reduce((sum, pid) => sum + machine.cpuDemandMs(pid), 0),
  });
  let moved = measure([]);
  open.add(wait);
  try {
    while (true) {
      const askedMs = machine.now();
      const answer = await ask(check);
      if (answer.value !== undefined) return answer.value;
      wait.said = answer.said;
      const watched = typeof processes === 'function' ? processes() : processes;
      const ended = watched.find((child) => child.ended() !== undefined);
      if (ended !== undefined) throw new Error(`${what}: ${await describeEnd(ended)}`);
      const now = measure(watched.map(({ pid }) => pid));
      if (await hasProgressed(signs, answer.said, watched)) moved = now;
      const stillMs = now.atMs - moved.atMs;
      const computes = now.demandMs - moved.demandMs > stillMs / 2;
      if (stillMs > (computes ? COMPUTING_MS : STALL_TIMEOUT_MS)) {
        throw new Error(explain(wait, stillMs, watched));
      }
      // Pause at least as long as the check took, to leave CPU time for the starting processes.
      await machine.sleep(Math.max(pollMs, now.atMs - askedMs));
    }
  } finally {
    open.delete(wait);
  }
}

async function ask<T>(
  check: () => Promise<T | undefined> | T | undefined,
): Promise<{ value: T | undefined; said: string }> {
  try {
    return { value: await check(), said: '' };
  } catch (error) {
    return { value: undefined, said: errorMessage(error) };
  }
}

async function hasProgressed(
  signs: SignsOfLife,
  said: string,
  processes: readonly ManagedProcess[],
): Promise<boolean> {
  const logs = await Promise.all(processes.map(({ logPath }) => signs.hasNewLines(logPath)));
  return signs.isNewAnswer(said) || logs.includes(true);
}

function explain(
  { what, said }: OpenWait,
  stillMs: number,
  processes: readonly ManagedProcess[],
): string {
  const last = said === '' ? '' : `; last result: ${said}`;
  const logs = processes.map(({ logPath }) => logPath).join(', ');
  const see = logs === '' ? '' : `\nSee ${logs}`;
  return `${what}: no progress for ${Math.floor(stillMs / 1000)} s${last}${see}`;
}
