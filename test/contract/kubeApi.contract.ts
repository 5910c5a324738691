import { afterAll, beforeAll, describe } from '@jest/globals';
import type { ContractEnv } from './fixtures.ts';
import { deletionContract } from './sections/deletion.ts';
import { listContract } from './sections/lists.ts';
import { patchContract } from './sections/patches.ts';
import { podActionContract } from './sections/podActions.ts';
import { watchContract } from './sections/watches.ts';
import { writeContract } from './sections/writes.ts';

/**
 * The behaviour that the operator needs from the KubeApi port, tested against both the real API
 * server and the fake.
 * If the two differ, the fake has a bug.
 */
export function kubeApiContract(name: string, start: () => Promise<ContractEnv>): void {
  describe(`KubeApi contract: ${name}`, () => {
    let env: ContractEnv | undefined;
    const current = (): ContractEnv => {
      if (env === undefined) throw new Error('the API server under test did not start');
      return env;
    };
    beforeAll(async () => {
      env = await start();
    }, 600_000);
    afterAll(async () => {
      await env?.stop();
    }, 60_000);

    writeContract(current);
    patchContract(current);
    deletionContract(current);
    podActionContract(current);
    listContract(current);
    watchContract(current);
  });
}
