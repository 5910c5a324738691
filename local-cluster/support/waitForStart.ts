import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { describeEnd, type ManagedProcess } from './managedProcess.ts';
import { cpuDemandMs } from './processTable.ts';
import { SignsOfLife } from './signsOfLife.ts';

export interface StartWait {
  /** Processes that the start needs: it fails when one ends, and continues while they make progress. */
  readonly processes?: readonly ManagedProcess[] | (() => readonly ManagedProcess[]);
  readonly pollMs?: number;
  readonly machine?: Machine;
}

interface Machine {
  now(): number;
  sleep(ms: number): Promise<unknown>;
  cpuDemandMs(pid: number): number;
}

/** The longest time without progress. Even a slow machine makes some. */
const STILL_MS = 90_000;
/** The same while processes compute: a program may take long to load. */
export const COMPUTING_MS = 10 * 60_000;

const MACHINE: Machine = { now: () => performance.now(), sleep: (ms) => sleep(ms), cpuDemandMs };

interface OpenWait {
  readonly what: string;
  said: string;
}

const open = new Set<OpenWait>();

/** The current waits of this process with their last answers, for showing progress. */
export function openWaits(): readonly string[] {
  return [...open].map(({ what, said }) => (said === '' ? what : `${what} (${said})`));
}

/**
 * Repeats a check until it returns a value other than undefined; an error it throws says what is missing.
 *
 * Waits without limit while there is progress: a different answer of the check, or a new line in a log. Fails after
 * `STILL_MS` without progress (`COMPUTING_MS` while the processes compute), or at once when a process ends.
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
      if (await hasMoved(signs, answer.said, watched)) moved = now;
      const stillMs = now.atMs - moved.atMs;
      const computes = now.demandMs - moved.demandMs > stillMs / 2;
      if (stillMs > (computes ? COMPUTING_MS : STILL_MS)) {
        throw new Error(explain(wait, stillMs, watched));
      }
      // Pauses at least as long as the check took, which leaves the processor to the start.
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

async function hasMoved(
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
  const last = said === '' ? '' : `; the last answer: ${said}`;
  const logs = processes.map(({ logPath }) => logPath).join(', ');
  const see = logs === '' ? '' : `\nSee ${logs}`;
  return `${what}: nothing has moved for ${Math.floor(stillMs / 1000)} s${last}${see}`;
}
