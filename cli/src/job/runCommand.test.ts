import { expect, jest, test } from '@jest/globals';
import { roundVariables } from '../../../common/model/dependencies/round.ts';
import type { Cluster } from '../cluster.ts';
import type { JobObject } from '../objects.ts';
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

function runFor(scheduledTime: string): ReturnType<typeof RUN_COMMAND.run> {
  const cron = { metadata: { name: 'report' }, spec: { jobTemplate: { spec: {} } } };
  const cluster = {
    find: async () => [cron],
    create: async (run: object) => run,
  } as unknown as Cluster;
  return RUN_COMMAND.run({
    cluster,
    args: ['report'],
    options: { scheduledTime, message: 'backfill' },
    now: new Date(0),
  });
}

test('--scheduled-time reaches the run in UTC, also with a message', async () => {
  const answer = await runFor('2026-03-01T02:00+01:00');
  expect(roundVariables(answer?.data as JobObject)).toMatchObject([
    { value: '2026-03-01T01:00:00Z' },
  ]);
});

test.each(['yesterday', '2026-03-01T02:00:00', '2026-02-30T02:00:00Z', '2026-13-01T02:00:00Z'])(
  '--scheduled-time %s is refused',
  async (time) => {
    await expect(runFor(time)).rejects.toThrow('is not a time with a zone');
  },
);
