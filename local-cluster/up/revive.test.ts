import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { startProcess } from '../support/managedProcess.ts';
import { exitReporter } from './exitReporter.ts';
import { endProcesses, findProcesses } from './processes.ts';
import { revive } from './revive.ts';

let dir = '';
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mezzo-revive-'));
});
afterEach(async () => {
  await endProcesses(await findProcesses(dir), 1_000);
  await rm(dir, { recursive: true });
});

const sleeper = (name: string, env?: NodeJS.ProcessEnv) =>
  startProcess({
    name,
    command: 'sleep',
    args: ['600'],
    dir,
    lifetime: 'detached',
    ...(env && { env }),
  });

test('restarts exited processes, leaves running ones alone, and returns those that cannot be restarted', async () => {
  const etcd = await sleeper('etcd');
  const children = [await sleeper('framework'), await sleeper('operator')];
  for (const child of [...children, await sleeper('special', { WHO: 'me' })]) {
    process.kill(child.pid, 'SIGKILL');
    while (child.ended() === undefined) await new Promise((done) => setTimeout(done, 10));
  }
  const waitedFor: string[] = [];
  const ready = async ({ name }: { readonly name: string }): Promise<void> => {
    await Promise.resolve(waitedFor.push(name));
  };
  expect(await revive(await findProcesses(dir), ready)).toEqual(['special']);
  expect(waitedFor).toEqual(['operator', 'framework']);
  const alive = (await findProcesses(dir)).filter((found) => found.alive);
  expect(alive.map(({ name }) => name)).toEqual(['etcd', 'framework', 'operator']);
  expect(alive[0]?.pid).toBe(etcd.pid);
});

test('reports a killed process once, with the command that restarts it', async () => {
  await sleeper('etcd');
  const child = await sleeper('operator');
  const exits = exitReporter({ dir, name: 'lab' });
  process.kill(child.pid, 'SIGKILL');
  while (child.ended() === undefined) await new Promise((done) => setTimeout(done, 10));
  expect([await exits(), await exits(), await exits()]).toEqual([
    '',
    expect.stringMatching(
      /^operator has exited .* up .*--name lab in another terminal restarts it\n$/,
    ),
    '',
  ]);
});
