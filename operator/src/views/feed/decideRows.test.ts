import { expect, test } from '@jest/globals';
import { agentId, frameworkId, offerId, rolePath } from '../../../../common/model/ids.ts';
import {
  FEED_COLUMNS,
  type FeedSums,
  type FeedTable,
} from '../../../../common/schema/http/feed.ts';
import { taskPod } from '../../../../test/support/operatorWorld.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { decideRoleRow } from './decideRoleRow.ts';
import {
  adhocJobRow,
  agentRow,
  cronJobRow,
  frameworkRow,
  offerRow,
  roundedUse,
  serviceJobRow,
  taskRow,
} from './decideRows.ts';

const SUMS: FeedSums = { tasks: 0, allocated: {}, revocable: {}, used: {}, offered: {} };
const NO_FIGURES = {
  specs: new Map(),
  total: {},
  consumed: new Map(),
  ledger: [],
  book: undefined,
};
const metadata = { name: 'shop', namespace: 'apps' };
const spec = { role: 'eng', template: { image: 'app:1', resources: { cpus: '1' } } };
const cronSpec = { schedule: '0 * * * *', jobTemplate: { spec } };

const agentIn = (attributes: { readonly [name: string]: string }) =>
  agentRow(
    {
      id: agentId('node-1'),
      total: {},
      revocable: {},
      reservations: [],
      attributes,
      schedulable: true,
      hasGpus: false,
    },
    SUMS,
  );

test.each<[FeedTable, string, object]>([
  ['tasks', 'a task', taskRow(taskViewOf(taskPod()))],
  ['roles', 'a role', decideRoleRow('eng', NO_FIGURES, SUMS)],
  ['frameworks', 'a framework', frameworkRow('f', undefined, SUMS)],
  ['jobs', 'a ServiceJob', serviceJobRow({ metadata, spec }, SUMS)],
  ['jobs', 'an AdhocJob', adhocJobRow({ metadata, spec }, SUMS)],
  ['jobs', 'a CronJob', cronJobRow({ metadata, spec: cronSpec }, SUMS)],
  ['agents', 'a node', agentIn({})],
  [
    'offers',
    'an offer',
    offerRow(
      {
        id: offerId('1-1'),
        framework: frameworkId('f'),
        role: rolePath('eng'),
        agent: agentId('node-1'),
        resources: {},
        revocable: {},
        reserved: {},
        fromHold: {},
        issuedAtMs: 0,
      },
      0,
    ),
  ],
])('%s has a column for every value of %s', (table, _what, row) => {
  expect(FEED_COLUMNS[table]).toEqual(expect.arrayContaining(Object.keys(row)));
});

test.each([
  ['does not wait while its parallelism is used up', 3, undefined],
  ['waits while its parallelism allows another instance', 4, 5_000],
  ['without a parallelism waits', undefined, 5_000],
])('an AdhocJob with pending instances %s', (_what, parallelism, waitingSince) => {
  const status = {
    counts: { desired: 9, starting: 1, running: 1, killing: 1, pending: 6 },
    pending: { instances: 6, since: '1970-01-01T00:00:05Z', summary: '' },
  };
  const job = { metadata, spec: { ...spec, instances: 9, parallelism }, status };
  expect(adhocJobRow(job, SUMS).waitingSince).toBe(waitingSince);
});

test("an agent's zone and rack come from its node labels or Agent attributes", () => {
  const ofNode = agentIn({ 'topology.kubernetes.io/zone': 'eu1-a', rack: 'r17' });
  expect(ofNode).toMatchObject({ zone: 'eu1-a', rack: 'r17' });
  expect(agentIn({ zone: 'cellar' })).toMatchObject({ zone: 'cellar', rack: undefined });
});

test('the row of every kind of job names its gang', () => {
  const ofGang = { ...spec, gang: { minCount: 4, topologyKey: 'rack' } };
  const rows = [
    serviceJobRow({ metadata, spec: ofGang }, SUMS),
    adhocJobRow({ metadata, spec: ofGang }, SUMS),
    cronJobRow({ metadata, spec: { ...cronSpec, jobTemplate: { spec: ofGang } } }, SUMS),
  ];
  for (const { gang } of rows) expect(gang).toEqual({ count: 1, size: 4, topologyKey: 'rack' });
});

test.each([
  ['UpdateHeld', true],
  ['Updating', undefined],
])('the row of a job with the reason %s has updateHeld %s', (reason, updateHeld) => {
  const ready = {
    type: 'Ready',
    status: 'False',
    reason,
    message: '',
    lastTransitionTime: '',
  } as const;
  const row = serviceJobRow({ metadata, spec, status: { conditions: [ready] } }, SUMS);
  expect(row.updateHeld).toBe(updateHeld);
});

test('a task row includes the template hash', () => {
  expect(taskRow(taskViewOf(taskPod({ hash: '7c1f' }))).template).toBe('7c1f');
});

test.each([
  [1_000, 1_010],
  [2 ** 30, 2 ** 30 + 2 ** 20],
])('usage values %i and %i round to the same value', (amount, another) => {
  expect(roundedUse({ mem: another })).toEqual(roundedUse({ mem: amount }));
});

test.each([0, 1, 31, 1_000, 987_654_321])(
  'rounding changes usage %i by at most two percent',
  (amount) => {
    const shown = roundedUse({ cpus: amount })['cpus'] ?? 0;
    expect(Math.abs(shown - amount)).toBeLessThanOrEqual(amount * 0.02);
  },
);

test.each([
  [1000, 3000],
  [4000, 4000],
  [5000, 4000],
])('with %i allocated, an agent that awaits a daemon has the capacity %i', (cpus, capacity) => {
  const agent = { total: { cpus: 3000 }, attributes: {} } as never;
  const row = agentRow(agent, { ...SUMS, allocated: { cpus } }, { cpus: 1000 });
  expect(row.capacity).toEqual({ cpus: capacity });
});
