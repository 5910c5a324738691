import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import {
  BESTEFFORT_UID,
  BURSTABLE_UID,
  podPath,
  procFiles,
  somePods,
  v2Files,
} from '../../../test/support/agent/cgroupTrees.ts';

// Runs the program the way the chart starts it. The cgroups are plain files in a directory, and the
// operator is a small fake server.

const MAIN = join(import.meta.dirname, 'main.ts');
const PATIENCE = { timeoutMs: 120_000, pollMs: 20 };
const CGROUPS = '/sys/fs/cgroup';

function cgroupOf(uid: string): string {
  const pod = somePods().find((candidate) => candidate.uid === uid);
  if (pod === undefined) throw new Error(`no Pod ${uid}`);
  return `${CGROUPS}${podPath(pod, 'systemd')}`;
}

const LIMIT = `${cgroupOf(BESTEFFORT_UID)}/cpu.max`;

let folder = '';
let operator: Server;
let asked: string[];
let started: ChildProcess[];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'mezzo-actuator-'));
  write({
    ...v2Files(somePods(), 'systemd'),
    ...procFiles(4, 1000),
    [`${CGROUPS}/kubepods.slice/cpu.pressure`]: 'some avg10=0.00 avg60=0.00 avg300=0.00 total=1\n',
    [`${CGROUPS}/kubepods.slice/kubepods-besteffort.slice/cpu.max`]: 'max 100000\n',
  });
  started = [];
  asked = [];
  operator = createServer((request, response) => {
    request.on('data', (part: Buffer) => asked.push(part.toString()));
    const borrowers = [{ uid: BESTEFFORT_UID, terminating: false, cpuMillis: 100 }];
    request.on('end', () => response.end(JSON.stringify({ borrowers })));
  });
  operator.listen(0, '127.0.0.1');
  await once(operator, 'listening');
});

afterEach(() => {
  for (const child of started) child.kill('SIGKILL');
  operator.closeAllConnections();
  operator.close();
  rmSync(folder, { recursive: true, force: true });
});

const read = (path: string): string => readFileSync(join(folder, path), 'utf8');

function write(files: { readonly [path: string]: string }): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

function start(...more: readonly string[]) {
  const { port } = operator.address() as AddressInfo;
  const paths = ['--proc', join(folder, 'proc'), '--sys', join(folder, 'sys')];
  const url = ['--report-url', `http://127.0.0.1:${port}/agent/v1/report`];
  const args = [MAIN, '--node', 'n', ...paths, ...url, '--lending-file', join(folder, 'lending')];
  const child = spawn(process.execPath, [...args, ...more], { stdio: 'pipe' });
  started.push(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (part: Buffer) => {
      output += part.toString();
    });
  return { child, ended: once(child, 'exit'), output: () => output };
}

/**
 * Simulates an owner that waits while the borrower uses the CPU. Call the returned function to stop
 * the simulation.
 */
function letOwnerWait(): () => void {
  const fromMs = performance.now();
  const timer = setInterval(() => {
    const usec = Math.round((performance.now() - fromMs) * 1000);
    const waited = `some avg10=90.00 avg60=0.00 avg300=0.00 total=${usec}\n`;
    write({
      '/proc/pressure/cpu': waited,
      [`${cgroupOf(BURSTABLE_UID)}/cpu.pressure`]: waited,
      [`${cgroupOf(BESTEFFORT_UID)}/cpu.stat`]: `usage_usec ${usec * 3}\nnr_throttled 0\n`,
    });
  }, 20);
  return () => clearInterval(timer);
}

test('the actuator limits a borrower while an owner waits for CPU, and lifts leftover limits after it is killed and restarted', async () => {
  const first = start();
  const stopWaiting = letOwnerWait();
  const isLimited = (): true | undefined => /^[0-9]+ 99991/.test(read(LIMIT)) || undefined;
  await waitFor('the borrower to be limited', isLimited, PATIENCE);
  const isSaid = (): true | undefined => read('lending').startsWith('ownersNeedCpu') || undefined;
  await waitFor('the node agent to be told', isSaid, PATIENCE);
  const isReported = (): true | undefined =>
    asked.join().includes('"isLimiting":true') || undefined;
  await waitFor('the operator to be told', isReported, PATIENCE);
  stopWaiting();
  first.child.kill('SIGKILL');
  await first.ended;
  expect(isLimited()).toBe(true);

  const next = start();
  const runs = (): true | undefined => next.output().includes('actuator started') || undefined;
  await waitFor('the next one to run', runs, PATIENCE);
  next.child.kill('SIGTERM');
  expect(await next.ended).toEqual([0, null]);
  expect(read(LIMIT)).toBe('max 100000');
  expect(read('lending')).toMatch(/^stopped /);
});

test('a second actuator stands by, and leaves the limits of the first when it stops', async () => {
  const first = start();
  const stopWaiting = letOwnerWait();
  try {
    await waitFor('the minimum limit', () => read(LIMIT) === '8000 99991' || undefined, PATIENCE);
    const second = start();
    const standsBy = (): true | undefined => second.output().includes('secondAgent') || undefined;
    await waitFor('the second actuator to stand by', standsBy, PATIENCE);
    second.child.kill('SIGTERM');
    first.child.kill('SIGSTOP'); // it would restore a lifted limit
    expect(await second.ended).toEqual([0, null]);
    expect(read(LIMIT)).not.toContain('max');
  } finally {
    stopWaiting();
  }
});

test('--lift-limits lifts the limits without an operator, or reports why it cannot', async () => {
  write({ [LIMIT]: '8000 99991\n' });
  const lifted = start('--lift-limits', 'true');
  expect(await lifted.ended).toEqual([0, null]);
  expect(lifted.output()).toBe('lifted the limits of 1 Pods\n');
  expect(read(LIMIT)).toBe('max 100000');

  const elsewhere = start('--lift-limits', 'true', '--cgroup-root', '/elsewhere');
  expect(await elsewhere.ended).toEqual([1, null]);
  expect(elsewhere.output()).toContain('no cgroups of Pods below');
});
