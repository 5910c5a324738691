import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { describe } from '@jest/globals';
import { type Exec, MAX_OUTPUT_BYTES } from '../../common/model/inspect/script.ts';

/** The scripts for containers need Linux's /proc. */
export const describeOnLinux = process.platform === 'linux' ? describe : describe.skip;

/** Runs a container's commands on this machine. `shell` takes the place of `sh`. */
export const localExec =
  (options: SpawnSyncOptions = {}, shell = '/bin/sh'): Exec =>
  ([, ...args]) => {
    const limits = { maxBuffer: MAX_OUTPUT_BYTES, timeout: 60_000, encoding: 'buffer' } as const;
    const { stdout, stderr, status } = spawnSync(shell, args, {
      argv0: 'sh',
      ...options,
      ...limits,
    });
    return Promise.resolve({ output: stdout, failure: status === 0 ? undefined : String(stderr) });
  };
