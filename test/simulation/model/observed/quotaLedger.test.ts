import { expect, test } from '@jest/globals';
import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Cluster, LivePod } from './cluster.ts';
import { QuotaLedger } from './quotaLedger.ts';

const task = (role: string): LivePod => ({
  name: role,
  node: 'n1',
  task: { job: role, role, tier: 'preemptible' },
  state: 'running',
  amounts: { cpus: 1000 },
  reserved: {},
  labels: {},
  ports: [],
  antiAffinity: [],
});

/** One agent of 4 CPUs, on which `eng/web` runs tasks of 1 CPU. */
const running = (tasks: number): Cluster => ({
  agents: [
    {
      name: 'n1',
      labels: {},
      allocatable: { cpus: 4000 },
      isReady: true,
      isCordoned: false,
      taints: [],
    },
  ],
  pods: Array.from({ length: tasks }, () => task('eng/web')),
  jobs: [],
  quotas: [],
  reservations: [],
  pools: [],
  budgets: [],
});

const quota = (role: string, spec: object, generation = 1, status?: object): QuotaObject => ({
  metadata: { name: role, uid: role, generation },
  spec: { role, ...spec },
  status,
});
const limit = (cpus: number) => ({ limits: { cpus } });
const guarantee = (cpus: number) => ({ guarantees: { cpus } });
const accepted = (values: object) => ({
  observedGeneration: 1,
  inEffect: { generation: 1, ...values },
});

test.each<[string, readonly QuotaObject[], readonly string[]]>([
  ['accepts a limit at the consumption', [quota('eng', limit(2))], ['eng']],
  ['refuses a limit below the consumption of sub-roles', [quota('eng', limit(1))], []],
  ['accepts a forced limit', [quota('eng', { ...limit(1), force: true })], ['eng']],
  [
    'refuses a tier limit below the use of the tier',
    [quota('eng', { tierLimits: [{ tier: 'preemptible', ...limit(1) }] })],
    [],
  ],
  ['refuses guarantees above the capacity', [quota('ops', guarantee(5))], []],
  [
    'prefers the older of two that exclude each other',
    [quota('ops', guarantee(3)), quota('eng', guarantee(2))],
    ['eng'],
  ],
  [
    'follows the operator between two of the same second',
    [quota('ops', guarantee(3), 1, accepted(guarantee(3))), quota('eng', guarantee(2))],
    ['ops'],
  ],
  [
    "refuses a guarantee above the parent's",
    [quota('eng', guarantee(1)), quota('eng/web', guarantee(2))],
    ['eng'],
  ],
  [
    "refuses a limit below the children's guarantees",
    [quota('ops', limit(1)), quota('ops/db', { ...guarantee(2), force: true })],
    ['ops/db'],
  ],
  ['does not believe a status', [quota('eng', limit(1), 1, accepted(limit(1)))], []],
])('the ledger %s', (_name, quotas, roles) => {
  const ledger = new QuotaLedger();
  ledger.review(quotas, running(2), 0);
  expect(quotas.flatMap((each) => (ledger.isAccepted(each) ? each.spec.role : []))).toEqual(roles);
});

test('of a Quota that was never accepted, only the limits are in effect', () => {
  const ledger = new QuotaLedger();
  const quotas = [quota('eng', { ...limit(1), ...guarantee(1) })];
  ledger.review(quotas, running(2), 0);
  const [{ guarantees, limits } = {}] = ledger.inEffect(quotas);
  expect([guarantees?.cpus ?? 0, limits?.cpus]).toEqual([0, 1000]);
});

test('a refused edit leaves the former values in effect, until it has fitted for some time', () => {
  const ledger = new QuotaLedger();
  const lowered = [quota('eng', limit(1), 2)];
  const limitAfter = (tasks: number, nowMs: number): number | undefined => {
    ledger.review(lowered, running(tasks), nowMs);
    return ledger.inEffect(lowered)[0]?.limits.cpus;
  };
  ledger.review([quota('eng', limit(3))], running(2), 0);
  expect([limitAfter(2, 1000), limitAfter(1, 2000), limitAfter(1, 40_000)]).toEqual([
    3000, 3000, 1000,
  ]);
});

test.each<[string | undefined, QuotaObject]>([
  [undefined, quota('eng', limit(2), 1, accepted(limit(2)))],
  [undefined, quota('eng', limit(1), 1, accepted({ generation: 0, ...limit(1) }))],
  [
    'status.inEffect differs from the accepted spec',
    quota('eng', limit(1), 1, { observedGeneration: 1 }),
  ],
  ['a Quota that fits is refused', quota('eng', limit(2), 1, { observedGeneration: 1 })],
  ['a Quota that does not fit is accepted', quota('eng', limit(1), 1, accepted(limit(1)))],
  ['status.inEffect differs from the accepted spec', quota('eng', limit(2), 1, accepted({}))],
])('the verdict on a status is: %s', (verdict, object) => {
  const ledger = new QuotaLedger();
  ledger.review([object], running(2), 0);
  expect(ledger.judgeStatus(object)).toBe(verdict);
});
