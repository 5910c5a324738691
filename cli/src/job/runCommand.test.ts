import { expect, jest, test } from '@jest/globals';
import type { Cluster } from '../cluster.ts';
import { RUN_COMMAND } from './runCommand.ts';

test.each([
  ['True', 'is done', false],
  ['False', 'failed', true],
  ['Unknown', 'is still in progress', true],
])('--wait reports a run with Succeeded=%s as "%s"', async (status, text, failed) => {
  const stderr = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const jobTemplate = { spec: { ttlSecondsAfterFinished: 0 } };
  let found: object = { metadata: { name: 'report' }, spec: { onDemand: true, jobTemplate } };
  const cluster = {
    in: () => cluster,
    find: async () => [found],
    create: async (run: object) => {
      found = {
        ...run,
        status: { observedGeneration: 0, conditions: [{ type: 'Succeeded', status }] },
      };
      return run;
    },
  } as unknown as Cluster;
  const call = { cluster, args: ['report'], options: { wait: true }, now: new Date(0) };
  expect(await RUN_COMMAND.run(call)).toMatchObject({
    failed,
    text: expect.stringContaining(text),
    data: { spec: { ttlSecondsAfterFinished: 60 } },
  });
  stderr.mockRestore();
});
