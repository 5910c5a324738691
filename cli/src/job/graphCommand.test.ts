import { expect, test } from '@jest/globals';
import { LABEL } from '../../../common/model/labels.ts';
import type { Cluster } from '../cluster.ts';
import { GRAPH_COMMAND } from './graphCommand.ts';

const job = (kind: string, name: string, ...parents: readonly string[]) => ({
  kind,
  metadata: { name },
  spec: { after: parents.map((parent) => ({ job: parent })) },
});

const run = (cron: string, minute: number, status: object) => ({
  kind: 'AdhocJob',
  metadata: {
    name: `${cron}-${minute}`,
    creationTimestamp: `1970-01-01T00:0${minute}:00Z`,
    labels: { [LABEL.cronJob]: cron },
    annotations: { 'mezzo.dev/scheduled-at': `1970-01-01T00:0${minute}:00Z` },
  },
  spec: {},
  status,
});

const JOBS = [
  job('CronJob', 'load', 'read'),
  job('CronJob', 'read'),
  run('read', 2, { counts: { running: 1 } }),
  run('read', 1, { result: 'Failed' }),
  run('load', 1, { result: 'Failed', after: { state: 'Skipped' } }),
  run('load', 0, { after: { parents: [{ job: 'read-0', state: 'Succeeded' }] } }),
  job('AdhocJob', 'a', 'x'),
  job('AdhocJob', 'x', 'y', 'typo'),
  job('ServiceJob', 'y', 'x'),
  job('ServiceJob', 'alone'),
];

async function graph(name: string): Promise<string | undefined> {
  const cluster = { list: () => Promise.resolve(JOBS) } as unknown as Cluster;
  const answer = await GRAPH_COMMAND.run({ cluster, args: [name], options: {}, now: new Date(0) });
  return answer?.text.replaceAll(/ +/g, ' ');
}

test.each([
  ['the newest runs', 'load', /00:02:00Z\n.*\nread - Running read-2.*\n load read Waiting/],
  ['the time of a run', 'read-1', /00:01:00Z\n.*\nread - Failed.*\n load read Skipped load-1/],
  [
    'a cycle and an unknown parent',
    'a',
    /\ntypo - Missing.*\n y x .*\n x y \(Ready\), typo .*\n a x/,
  ],
  ['the result of a deleted run', 'load-0', /read - Succeeded - read-0 has been deleted/],
  ['that a job has no graph', 'alone', /^alone has no spec.after/],
])('shows %s', async (_what, name, expected) => {
  expect(await graph(name)).toMatch(expected);
});
