import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { ManagedProcess } from './managedProcess.ts';
import { cpuDemandMs } from './processTable.ts';
import { COMPUTING_MS, openWaits, waitForStart } from './waitForStart.ts';

const MINUTE = 60_000;

/**
 * A fake machine whose clock advances only during sleep. `busy` is the fraction of the time that
 * each process demands CPU.
 */
function fakeMachine(busy = 0) {
  let nowMs = 0;
  const sleep = async (ms: number) => void (nowMs += ms);
  return { now: () => nowMs, sleep, cpuDemandMs: () => nowMs * busy };
}

let dir = '';
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mezzo-wait-'));
});
afterEach(() => rm(dir, { recursive: true }));

function processWithLog(ended: () => string | undefined = () => undefined): ManagedProcess {
  return {
    name: 'server',
    pid: 1,
    logPath: join(dir, 'server.log'),
    ended,
    stop: async () => undefined,
    kill: async () => undefined,
    logTail: async () => 'the last line',
  };
}

/**
 * Runs a check once a minute. The check fails with the message from `said` for an hour, and then
 * succeeds.
 */
function anHourOf(
  said: (minute: number) => Promise<string> | string,
  child = processWithLog(),
  { machine = fakeMachine(), minutes = 60 } = {},
) {
  const check = async () => {
    const minute = machine.now() / MINUTE;
    if (minute >= minutes) return 'started';
    throw new Error(await said(minute));
  };
  return waitForStart('the server', check, { processes: [child], pollMs: MINUTE, machine });
}

describe('waitForStart keeps waiting', () => {
  test("for an hour while the check's message changes", async () => {
    expect(await anHourOf((minute) => `${minute} of 60 parts Ready`)).toBe('started');
  });

  test('for an hour while the log gains new messages', async () => {
    const name = (minute: number) => String.fromCharCode(97 + minute).repeat(3);
    const child = processWithLog();
    const log = (minute: number) => appendFile(child.logPath, `starting part ${name(minute)}\n`);
    expect(await anHourOf((minute) => log(minute).then(() => 'refused'), child)).toBe('started');
  });

  test('for minutes while the process uses CPU without logging', async () => {
    const options = { machine: fakeMachine(0.9), minutes: 9 };
    expect(await anHourOf(() => 'refused', processWithLog(), options)).toBe('started');
  });
});

describe('waitForStart fails', () => {
  test('when there is no progress, and reports the last result and the log path', async () => {
    await expect(anHourOf(() => 'refused')).rejects.toThrow(
      `the server: no progress for 120 s; last result: refused\nSee ${dir}`,
    );
  });

  test('when the process uses CPU indefinitely without logging', async () => {
    const start = anHourOf(() => 'refused', processWithLog(), { machine: fakeMachine(0.9) });
    await expect(start).rejects.toThrow(`no progress for ${COMPUTING_MS / 1000 + 60} s`);
  });

  test('when the log repeats the same line with different times, counts and IDs', async () => {
    const child = processWithLog();
    const log = (minute: number) =>
      appendFile(child.logPath, `00:${minute}:01.5 try ${minute} of pod-x${minute}f failed\n`);
    const start = anHourOf((minute) => log(minute).then(() => 'refused'), child);
    await expect(start).rejects.toThrow('no progress');
  });

  test("when the check's messages differ only in their timestamps", async () => {
    const start = anHourOf((minute) => `E1219 00:${minute}:01.123 no answer`);
    await expect(start).rejects.toThrow('no progress');
  });

  test('immediately when a process exits, and includes the end of its log', async () => {
    const start = anHourOf(
      () => 'refused',
      processWithLog(() => 'code 1'),
    );
    await expect(start).rejects.toThrow(/^the server: server ended \(code 1\).*\nthe last line$/);
  });
});

test('openWaits lists each unfinished wait with the last result of its check', async () => {
  const shown: (readonly string[])[] = [];
  const sleep = async () => void shown.push(openWaits());
  let asked = 0;
  const check = () => {
    if (++asked > 1) return true;
    throw new Error('1 of 2 Ready');
  };
  await waitForStart('nodes', check, { machine: { ...fakeMachine(), sleep } });
  expect([...shown, openWaits()]).toEqual([['nodes (1 of 2 Ready)'], []]);
});

test('a slow check is polled less often', async () => {
  const machine = fakeMachine();
  const check = async () => {
    await machine.sleep(5_000);
    return machine.now() > MINUTE ? true : undefined;
  };
  let asked = 0;
  await waitForStart('the server', () => (asked++, check()), { machine });
  expect(asked).toBe(7);
});

test('the CPU demand of a busy process grows with elapsed time, even if the process gets little CPU', () => {
  const before = cpuDemandMs(process.pid);
  const until = performance.now() + 300;
  while (performance.now() < until);
  const computed = cpuDemandMs(process.pid) - before;
  expect(computed).toBeGreaterThan(process.platform === 'linux' ? 250 : -1);
});
