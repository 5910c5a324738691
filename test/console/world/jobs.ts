import type { Random } from './random.ts';
import { GIB, type Job, MADE_VERSION, MINUTE, SIZES, type Size } from './types.ts';

/** A job, and what its tasks are made from. */
export interface JobPlan {
  readonly job: Job;
  readonly instances: number;
  readonly each: { readonly [resource: string]: number };
  /** The used part of the allocated resources. */
  readonly use: number;
  /** Instances without a task. */
  readonly waits: number;
}

const FIRST = [
  'cart',
  'search',
  'image',
  'price',
  'stock',
  'user',
  'mail',
  'order',
  'feed',
  'rank',
  'geo',
  'auth',
];
const SECOND = [
  'api',
  'worker',
  'cache',
  'index',
  'gateway',
  'sync',
  'store',
  'stream',
  'batch',
  'web',
];
const PLACES = [
  ['shop', 'eng/web'],
  ['shop', 'eng/web'],
  ['find', 'eng/search'],
  ['pay', 'eng/payments'],
  ['ml', 'ml/serve'],
  ['ml', 'ml/train'],
  ['data', 'data/etl'],
  ['data', 'data/lake'],
  ['ops', 'ops'],
] as const;

interface Base {
  readonly kind: 'ServiceJob' | 'AdhocJob' | 'CronJob';
  readonly place: readonly [string, string];
  readonly name: string;
}

const rowOf = ({ kind, place: [namespace, role], name }: Base, more: Partial<Job>): Job => ({
  job: `${kind}/${namespace}/${name}`,
  role,
  tier: 'production',
  priority: 10,
  counts: undefined,
  update: undefined,
  paused: false,
  waitingSince: undefined,
  result: undefined,
  next: undefined,
  version: MADE_VERSION,
  tasks: 0,
  allocated: {},
  revocable: {},
  used: {},
  ...more,
});

/** The jobs in an unusual state. */
function stories(size: Size, nowMs: number): readonly JobPlan[] {
  const small = size === 'small';
  const checkout = small ? 12 : 240;
  const web = ['shop', 'eng/web'] as const;
  const data = ['data', 'data/etl'] as const;
  const plan = (job: Job, instances: number, more: Partial<JobPlan> = {}): JobPlan => ({
    job,
    instances,
    each: { cpus: 2_000, mem: 4 * GIB },
    use: 0.31,
    waits: 0,
    ...more,
  });
  return [
    plan(
      rowOf(
        { kind: 'ServiceJob', place: web, name: 'checkout' },
        {
          priority: 20,
          update: 'ROLLING_FORWARD',
          waitingSince: nowMs - 6.2 * MINUTE,
          why: 'role eng/web is at its limit: no cpus left',
        },
      ),
      checkout,
      { waits: small ? 1 : 7 },
    ),
    plan(
      rowOf({ kind: 'ServiceJob', place: web, name: 'landing' }, { update: 'ROLLED_BACK' }),
      small ? 4 : 40,
    ),
    plan(
      rowOf(
        { kind: 'AdhocJob', place: ['ml', 'ml/train'], name: 'train-large' },
        {
          waitingSince: nowMs - 22 * MINUTE,
          tier: 'preemptible',
          why: 'none of the agents fits: too little gpus free',
        },
      ),
      4,
      { each: { cpus: 32_000, mem: 400 * GIB, gpus: 8_000 }, waits: 4 },
    ),
    ...(small
      ? []
      : [
          plan(
            rowOf({ kind: 'ServiceJob', place: ['ml', 'ml/serve'], name: 'chat' }, {}),
            size === 'large' ? 380 : 42,
            { each: { cpus: 16_000, mem: 200 * GIB, gpus: 8_000 }, use: 0.63 },
          ),
        ]),
    plan(
      rowOf({ kind: 'AdhocJob', place: data, name: 'nightly-29967930' }, { tier: 'preemptible' }),
      small ? 4 : 60,
      { each: { cpus: 1_000, mem: 6 * GIB }, use: 0.72 },
    ),
    plan(
      rowOf(
        { kind: 'CronJob', place: data, name: 'nightly' },
        { counts: { running: 1, missed: 0 }, next: nowMs + 23 * 60 * MINUTE, tier: 'preemptible' },
      ),
      0,
    ),
    plan(
      rowOf(
        { kind: 'CronJob', place: ['pay', 'eng/payments'], name: 'settle' },
        { counts: { running: 0, missed: 2 }, next: nowMs + 41 * MINUTE },
      ),
      0,
    ),
    plan(
      rowOf(
        { kind: 'CronJob', place: ['ops', 'ops'], name: 'rotate-keys' },
        { counts: { running: 0, missed: 0 }, next: nowMs + 3 * 60 * MINUTE, paused: true },
      ),
      0,
    ),
  ];
}

export function planJobs(size: Size, random: Random, nowMs: number): readonly JobPlan[] {
  const { jobs, tasks } = SIZES[size];
  if (jobs === 0) return [];
  const plans = [...stories(size, nowMs)];
  const others = jobs - plans.length;
  const planned = plans.reduce((sum, { instances }) => sum + instances, 0);
  // A few jobs are large, most are small.
  const weights = Array.from({ length: others }, () => random.next() ** 4 + 0.01);
  const all = weights.reduce((sum, weight) => sum + weight, 0);
  const names = new Set(plans.map(({ job }) => job.job));
  for (const weight of weights) {
    const place = random.pick(PLACES);
    const base = `${random.pick(FIRST)}-${random.pick(SECOND)}`;
    let name = base;
    for (let number = 2; names.has(`ServiceJob/${place[0]}/${name}`); number += 1)
      name = `${base}-${number}`;
    names.add(`ServiceJob/${place[0]}/${name}`);
    const cpus = random.pick([1_000, 2_000, 4_000, 4_000, 6_000]);
    plans.push({
      job: rowOf(
        { kind: 'ServiceJob', place, name },
        { tier: random.pick(['production', 'production', 'preemptible', 'revocable']) },
      ),
      instances: Math.max(1, Math.round(((tasks - planned) * weight) / all)),
      each: { cpus, mem: cpus * random.pick([2, 4, 4]) * (GIB / 1_000) },
      use: 0.12 + random.next() * 0.7,
      waits: 0,
    });
  }
  return plans;
}
