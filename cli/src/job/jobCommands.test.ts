import { expect, test } from '@jest/globals';
import type { Cluster } from '../cluster.ts';
import type { Call } from '../command.ts';
import type { CronObject } from '../objects.ts';
import { RETRY_COMMAND } from './retryCommand.ts';
import { describeCron } from './showCron.ts';
import { STOP_COMMAND } from './stopCommand.ts';

const AT = '2026-03-01T02:00:00Z';
const FAILED = { result: 'Failed', finishedAt: AT };

test.each([
  { command: STOP_COMMAND, status: { after: { state: 'Waiting' } }, says: 'v will not start' },
  { command: STOP_COMMAND, annotations: { 'mezzo.dev/retry': AT }, says: 'retry of v is canceled' },
  { command: RETRY_COMMAND, says: 'once no clean-up after it is running' },
  { command: RETRY_COMMAND, markSucceeded: true, says: 'unless another parent prevents that' },
])('$command.usage says $says', async (row) => {
  const { command, status = FAILED, annotations, markSucceeded = false, says } = row;
  const job = { kind: 'AdhocJob', metadata: { name: 'v', annotations }, spec: {}, status };
  const cluster = { find: async () => [job], patch: async () => job } as unknown as Cluster;
  const call = { cluster, args: ['v'], options: { markSucceeded }, now: new Date(0) };
  expect((await command.run(call))?.text).toContain(says);
});

test('the status of a CronJob shows its skips', () => {
  const cron = {
    metadata: { name: 'report' },
    spec: { schedule: '* * * * *', jobTemplate: { spec: {} } },
    status: { skipped: 3, lastSkip: { at: AT, cause: 'run report-1 had not ended' } },
  } as CronObject;
  expect(describeCron(cron, [], { now: new Date(0) } as Call)).toContain(
    `skipped runs: 3, the last at ${AT} because run report-1 had not ended`,
  );
});
