import { formatResources } from '../../../common/schema/quantity.ts';
import { type Job, MINUTE, type World } from './types.ts';

type Fields = { readonly [field: string]: unknown };

const ago = (world: World, minutes: number): string =>
  new Date(world.madeMs - minutes * MINUTE).toISOString();

function sizing(world: World, job: Job): Fields | undefined {
  const task = [...world.tasks.values()].find((one) => one.job === job.job);
  if (task === undefined) return undefined;
  const part = (of: number) =>
    formatResources({
      cpus: Math.ceil(((task.resources['cpus'] ?? 0) * of) / 100) * 100,
      mem: Math.ceil(((task.resources['mem'] ?? 0) * of) / 2 ** 26) * 2 ** 26,
    });
  return {
    measuredSeconds: 604_800,
    peaks: [0.42, 0.55, 0.61, 0.48, 0.39, 0.66, 0.58, 0.5].map((of) => ({ used: part(of) })),
    requested: part(1),
    usual: part(0.41),
    suggested: part(0.72),
    saves: formatResources({
      cpus: Math.round((job.allocated['cpus'] ?? 0) * 0.28),
      mem: Math.round(((job.allocated['mem'] ?? 0) * 0.28) / 2 ** 30) * 2 ** 30,
    }),
  };
}

const revisions = (image: string) =>
  [14, 13, 12, 9].map((revision, index) => ({
    revision,
    hash: index === 0 ? '7c1f' : `1f3${index}`,
    image: `${image}:4.${revision}.0`,
    cause: ['fix for #4411', 'new payment form', 'faster start', 'library update'][index],
    ...(index === 1 ? { good: true } : {}),
  }));

/** The status of `checkout` during its update, with instances that are pending. */
function checkoutStatus(world: World, job: Job): Fields {
  const limit = world.roles.get('eng/web')?.limit['cpus'] ?? 0;
  const waits = job.counts?.['pending'] ?? 0;
  const agents = world.agents.size;
  const part = (of: number): number => Math.floor(agents * of);
  const last = (job.counts?.['desired'] ?? 1) - 1;
  return {
    preemptions: [
      {
        id: 'p1',
        phase: 'Completed',
        startedAt: ago(world, 8),
        agent: 'node-0012',
        rule: 'production before preemptible',
        victims: Array.from({ length: 6 }, () => ({ job: 'AdhocJob/data/nightly-29967930' })),
        shareBefore: '20.8%',
        shareAfter: '21.0%',
      },
    ],
    pending: {
      instances: waits,
      since: ago(world, 6.2),
      summary: `role eng/web is at its limit: cpus limit ${limit / 1_000}, consumed ${limit / 1_000 - 1}, one instance needs 2; raise the Quota or stop other work of the role`,
      heldBack: [
        {
          check: 'Insufficient:cpus',
          agents: part(0.82),
          nearestAgent: 'node-0012',
          shortfall: { cpus: '500m' },
        },
        {
          check: 'Insufficient:mem',
          agents: part(0.12),
          nearestAgent: 'node-0032',
          shortfall: { mem: '1229Mi' },
        },
      ],
    },
    recentFailures: [131, 177, 178].map((instance) => ({
      pod: `checkout-7c1f-${instance}-4`,
      agent: 'node-0131',
      at: ago(world, 1.3),
      reason: 'Error',
      message: 'exit 1: cannot reach payments:8443',
      lastWords: 'connecting to payments:8443\nconnection refused\ngiving up',
    })),
    update: {
      state: 'ROLLING_FORWARD',
      revision: 14,
      cause: 'fix for #4411',
      targetHash: '7c1f',
      updatedInstances: Math.min(96, last + 1),
      startedAt: ago(world, 21),
      failed: last > 178 ? '131,177-178' : '',
      waiting: `${last - waits + 1}-${last}`,
    },
  };
}

const trainStatus = (world: World): Fields => {
  const agents = world.agents.size;
  const gpus = [...world.agents.values()].filter(({ capacity }) => 'gpus' in capacity).length;
  return {
    pending: {
      instances: 4,
      since: ago(world, 22),
      summary: `none of ${agents} agents fits; ${agents - gpus} agents have too little gpus free; ${gpus} agents have too little mem free (nearest: gpu-0005, which lacks 112Gi mem)`,
      heldBack: [
        {
          check: 'Insufficient:gpus',
          agents: agents - gpus,
          nearestAgent: 'gpu-0083',
          shortfall: { gpus: '2' },
        },
        {
          check: 'Insufficient:mem',
          agents: gpus,
          nearestAgent: 'gpu-0005',
          shortfall: { mem: '112Gi' },
        },
      ],
    },
  };
};

const preemptedStatus = (world: World): Fields => ({
  preempted: Array.from({ length: 6 }, (_, instance) => ({
    id: 'p1',
    pod: `data/nightly-29967930-7c1f-${instance}-0`,
    by: 'ServiceJob/shop/checkout',
    rule: 'production before preemptible',
    at: ago(world, 8),
  })),
});

function statusOf(world: World, job: Job): Fields {
  if (job.job === 'ServiceJob/shop/checkout') return checkoutStatus(world, job);
  if (job.job === 'AdhocJob/ml/train-large') return trainStatus(world);
  if (job.job.startsWith('AdhocJob/data/nightly')) return preemptedStatus(world);
  if (job.update !== 'ROLLED_BACK') return {};
  return {
    update: {
      state: 'ROLLED_BACK',
      revision: 9,
      targetHash: 'ab12',
      updatedInstances: 40,
      startedAt: ago(world, 26),
      finishedAt: ago(world, 14),
      failedAt: ago(world, 18),
      failed: '4,11,30',
      message: '3 of 40 instances failed their health check; all run revision 8 again',
    },
  };
}

/** The object of a job, as the API server returns it. */
export function jobObject(world: World, job: Job): Fields {
  const [kind = '', namespace = '', name = ''] = job.job.split('/');
  const task = [...world.tasks.values()].find((one) => one.job === job.job);
  const image = `registry.example.com/${namespace}/${name}`;
  const work = {
    role: job.role,
    tier: job.tier,
    priority: job.priority,
    instances: job.counts?.['desired'] ?? 1,
    template: {
      image: `${image}:4.14.0`,
      ports: [{ name: 'http', containerPort: 8080 }],
      resources: formatResources(task?.resources ?? { cpus: 1_000, mem: 2 ** 30 }),
      health: { http: { path: '/healthz', port: 'http' } },
    },
  };
  const isService = kind === 'ServiceJob';
  return {
    apiVersion: 'mezzo.dev/v1alpha1',
    kind,
    metadata: {
      name,
      namespace,
      uid: `uid-${job.job}`,
      generation: 14,
      resourceVersion: job.version,
      creationTimestamp: ago(world, 90_000),
      labels: { team: job.role.split('/')[0] },
    },
    spec:
      kind === 'CronJob'
        ? {
            schedule: '30 2 * * *',
            timeZone: 'Europe/Rome',
            suspend: job.paused,
            jobTemplate: { spec: work },
          }
        : isService
          ? { ...work, update: { batchSize: 8, maxFailedInstances: 5 }, sla: { minAvailable: 3 } }
          : work,
    status: {
      observedGeneration: 14,
      counts: job.counts,
      ...(isService
        ? { templateHash: '7c1f', revisions: revisions(image), sizing: sizing(world, job) }
        : {}),
      ...(kind === 'AdhocJob' && task !== undefined
        ? { startedAt: ago(world, 47), finished: '0-21', failed: '' }
        : {}),
      ...(kind === 'CronJob'
        ? { activeCount: job.counts?.['running'], missed: job.counts?.['missed'] }
        : {}),
      ...statusOf(world, job),
    },
  };
}
