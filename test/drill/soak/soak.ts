import { mkdtemp, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { startTestCluster } from '../../../local-cluster/testCluster.ts';
import type { Drill } from '../drill.ts';
import { LEASE_LOST } from '../drill.ts';
import { operatorLogs } from '../operatorLogs.ts';
import { judgeSoak, MEMORY_FROM_MINUTES } from './judgeSoak.ts';
import { historyOf, type Observation } from './observation.ts';
import { RECORD_FILE, SoakRun } from './soakRun.ts';

const OPTIONS = { minutes: { type: 'string' }, judge: { type: 'string' } } as const;

export const soak: Drill = {
  allowedErrors: LEASE_LOST,
  async run(say, args = []) {
    const { values } = parseArgs({ args: [...args], options: OPTIONS });
    const dir = values.judge ?? (await record(Number(values.minutes), say));
    const lines = (await readFile(join(dir, RECORD_FILE), 'utf8')).trimEnd().split('\n');
    return judgeSoak(historyOf(lines.map((line) => JSON.parse(line) as Observation)));
  },
};

/** Runs a soak, and returns the folder with its record. */
async function record(minutes: number, say: (line: string) => void): Promise<string> {
  if (!(minutes >= 4 && minutes <= 240))
    throw new Error('--minutes must be a number from 4 to 240');
  // The drill's own temporary folder is deleted when it ends.
  const dir = await mkdtemp(join(dirname(tmpdir()), 'mezzo-soak-'));
  operatorLogs.watch(dir);
  say(`observations and logs are kept in ${dir}`);
  if (minutes < MEMORY_FROM_MINUTES)
    say(`memory is judged only in a soak of ${MEMORY_FROM_MINUTES} minutes or more`);
  const cluster = await startTestCluster({ realNodes: 2, scheduler: true });
  try {
    await new SoakRun(cluster, dir, say).run(minutes);
  } finally {
    await cluster.stop();
  }
  return dir;
}
