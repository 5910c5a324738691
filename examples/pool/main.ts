import { setTimeout as sleep } from 'node:timers/promises';
import { readSettings, say } from '../settings.ts';
import { describeError } from './describeError.ts';
import { Pool } from './pool.ts';
import { type PoolConfig, readPoolConfig } from './poolConfig.ts';
import type { Probe } from './probe.ts';
import { workQueueProbe } from './workqueue/workQueueProbe.ts';
import { yarnProbe } from './yarn/yarnProbe.ts';

// A pool of workers that grows and shrinks with the queue of another system.

const USAGE =
  'node examples/pool/main.ts --url URL --pool FILE --queue HOST:PORT --state FOLDER [--role R] [--token-file F]';
const STEP_MS = 2_000;
const PROBES: Record<PoolConfig['probe'], Probe> = { yarn: yarnProbe, workqueue: workQueueProbe };

function createPool(): Pool {
  const { values, ...settings } = readSettings(USAGE, { pool: '', queue: '', state: '' });
  const required = (flag: string): string => {
    if (!values[flag]) throw new Error(`--${flag} is missing; usage: ${USAGE}`);
    return values[flag];
  };
  const config = readPoolConfig(required('pool'));
  const queue = URL.parse(`tcp://${required('queue')}`);
  if (!queue?.port) throw new Error(`--queue must be HOST:PORT, not "${required('queue')}"`);
  return new Pool({
    ...settings,
    config,
    queue,
    probe: PROBES[config.probe],
    stateDir: required('state'),
    nowMs: () => performance.now(),
    log: say,
  });
}

async function stepForever(pool: Pool): Promise<never> {
  for (;;) {
    await pool.step().catch((error: unknown) => say(`error: ${describeError(error)}`));
    await sleep(STEP_MS);
  }
}

try {
  const pool = createPool();
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => pool.client.stop());
  await Promise.race([pool.client.run(), stepForever(pool)]);
  process.exit(0);
} catch (error) {
  process.stderr.write(`${describeError(error)}\n`);
  process.exit(1);
}
