// The work of a soak. It fits on two nodes of 2 CPUs, so only a quota justifies a preemption.
import { API_VERSION } from '../../../common/schema/mezzoKinds.ts';
import { BUSYBOX_IMAGE } from '../../../local-cluster/images/baseImages.ts';
import type { Order } from './observation.ts';

export const NODE_MILLIS = 2000;
export const LIMIT_MILLIS = { lab: 700, research: 400, guests: 300 } as const;
/** Services that nobody updates or may preempt. */
export const UNTOUCHED: readonly string[] = ['owner', 'resident'];
/** The second follows the first, which runs every minute. */
export const CRON_JOBS = ['tick', 'tock'] as const;

export const cronOrder = (job: string): Order => ({ job, role: 'cron', count: 1, cpuMillis: 20 });

export interface Submission {
  readonly order: Order;
  readonly manifest: object;
}

const IDLE = 'trap "exit 0" TERM; sleep 999999 & wait';
const burn = (seconds: number): string => `timeout ${seconds} sh -c 'while :; do :; done'; true`;

const mezzo = (kind: string, name: string, spec: object) => ({
  apiVersion: API_VERSION,
  kind,
  metadata: { name },
  spec,
});
const labelsOf = ({ job, role, version = 0 }: Order) => ({
  app: job,
  payer: role,
  version: String(version),
});

const jobSpec = (order: Order, script: string) => ({
  role: order.role,
  instances: order.count,
  template: {
    image: BUSYBOX_IMAGE,
    command: ['sh', '-c', script, `version-${order.version ?? 0}`],
    labels: labelsOf(order),
    resources: { cpus: `${order.cpuMillis}m`, mem: '32Mi' },
    killGraceSeconds: 2,
  },
});

const service = (order: Order, script: string, tier: string): Submission => ({
  order,
  manifest: mezzo('ServiceJob', order.job, {
    ...jobSpec(order, script),
    tier,
    update: { watchSeconds: 1 },
  }),
});

const batch = (order: Order, script: string, spec: object): Submission => ({
  order,
  manifest: mezzo('AdhocJob', order.job, {
    ...jobSpec(order, script),
    ttlSecondsAfterFinished: 60,
    ...spec,
  }),
});

/** A Deployment if the order has a version, and otherwise a Job. */
function guest(order: Order, script: string): Submission {
  const { job: name, count, cpuMillis, version } = order;
  const resources = { requests: { cpu: `${cpuMillis}m`, memory: '32Mi' } };
  const containers = [
    { name: 'main', image: BUSYBOX_IMAGE, command: ['sh', '-c', script], resources },
  ];
  const restartPolicy = version === undefined ? 'Never' : 'Always';
  const template = { metadata: { labels: labelsOf(order) }, spec: { containers, restartPolicy } };
  const object =
    version === undefined
      ? {
          apiVersion: 'batch/v1',
          kind: 'Job',
          spec: { completions: count, parallelism: count, ttlSecondsAfterFinished: 60, template },
        }
      : {
          apiVersion: 'apps/v1',
          kind: 'Deployment',
          spec: { replicas: count, selector: { matchLabels: { app: name } }, template },
        };
  return { order, manifest: { ...object, metadata: { name, namespace: 'guests' } } };
}

const web = (version: number): Submission =>
  service({ job: 'web', role: 'shop', count: 3, cpuMillis: 100, version }, IDLE, 'production');

export const PLATFORM: readonly object[] = [
  ...['shop', 'cron', 'borrowers', ...Object.keys(LIMIT_MILLIS)].map((path) =>
    mezzo('Role', path, { path }),
  ),
  ...Object.entries(LIMIT_MILLIS).map(([role, millis]) =>
    mezzo('Quota', role, { role, limits: { cpus: `${millis}m` } }),
  ),
  {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'guests', annotations: { 'mezzo.dev/role': 'guests' } },
  },
];

export const SERVICES: readonly Submission[] = [
  service(
    { job: 'owner', role: 'shop', count: 2, cpuMillis: 700, version: 0 },
    `while sleep 130; do ${burn(4)}; done`,
    'production',
  ),
  web(0),
  service(
    { job: 'filler', role: 'lab', count: 3, cpuMillis: 200, version: 0 },
    IDLE,
    'preemptible',
  ),
  guest({ job: 'resident', role: 'guests', count: 1, cpuMillis: 100, version: 0 }, IDLE),
];

/** Finished runs are deleted at once, so their existence cannot be what prevents a repeat. */
export const SCHEDULES: readonly object[] = CRON_JOBS.map((job, index) =>
  mezzo('CronJob', job, {
    ...(index === 0 ? { schedule: '* * * * *' } : { after: [{ job: CRON_JOBS[0] }] }),
    catchUp: 'All',
    collisionPolicy: 'Allow',
    historyLimits: { succeeded: 0 },
    jobTemplate: { spec: jobSpec(cronOrder(job), 'sleep 2') },
  }),
);

/** What users submit in a step, from step 0. */
export function submissionsOf(step: number): readonly Submission[] {
  const order = (name: string, role: string, count: number, cpuMillis = 100): Order => ({
    job: `${name}-${step}`,
    role,
    count,
    cpuMillis,
  });
  // Beside the fillers, 100m needs no victim, and 200m needs one.
  const urgent = batch(order('urgent', 'lab', 1, step % 3 === 2 ? 100 : 200), 'sleep 4', {
    tier: 'production',
  });
  if (step % 2 === 0)
    return [urgent, web(step + 1), guest(order('visitor', 'guests', 3), 'sleep 4')];
  // The limit has room for one gang and a third of the other.
  const gangs = ['gang-a', 'gang-b'].map((name) =>
    batch(order(name, 'research', 3), 'sleep 6', { gang: { minCount: 3 } }),
  );
  return [
    urgent,
    ...gangs,
    batch(order('borrower', 'borrowers', 1), burn(5), { tier: 'revocable' }),
  ];
}
