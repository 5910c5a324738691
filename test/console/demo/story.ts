import { inspectHardware } from '../../../agent-daemonset/src/inventory/inspectHardware.ts';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { NAMESPACES, NODES } from '../../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  API_VERSION,
  CRON_JOBS,
  MAINTENANCE_WINDOWS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
  STAGES,
} from '../../../common/schema/mezzoKinds.ts';
import { timestamp } from '../../../sandbox/fakeApi/objectRules.ts';
import { BARE_METAL_PATHS, bareMetalNode } from '../../support/agent/bareMetalNode.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { nodeOf } from '../../support/operatorWorld.ts';
import { TWO_POOLS } from '../../support/twoPools.ts';
import { type OperatorAddress, startFramework } from './frameworks.ts';
import { addCountedPods, addGangOfPods, addGatedPods, bindGangOfPods } from './guests.ts';
import { PROCESSES } from './workloads.ts';

type Api = FakeApiServer;
type Act = (api: Api, operator: OperatorAddress) => Promise<void> | void;

/**
 * The actions of users and machines, in order. Everything else results from the operator's
 * reactions.
 */
export type Story = readonly (readonly [minutesAgo: number, act: Act])[];

export const CALM_STORY: Story = [
  [1, addNodes],
  [1, addRoles],
  [1, (api) => make(api, SERVICE_JOBS, 'ops/metrics', work('metrics:2.0.0', 'ops', 4, cpus(4)))],
];

export const STORY: Story = [
  [60, addNodes],
  [60, addRoles],
  [59.9, addHardware],
  [59.9, (api) => make(api, ADHOC_JOBS, 'ml/finetune', FINETUNE)],
  [59.8, addJobs],
  [59.7, addCountedPods],
  [52, (api) => release(api, 'checkout', '4.13.0', 'new payment form')],
  [41, (api) => release(api, 'landing', '2.1.0', 'dark theme')],
  [35, addMaintenance],
  [8, (api) => make(api, ADHOC_JOBS, 'data/reindex', REINDEX)],
  [8, (api) => release(api, 'checkout', '4.14.0', 'retry failed payments', SLOW_UPDATE)],
  // The new instances do not all fit within the quota of eng/web.
  [6, (api) => changeJob(api, 'checkout', { spec: { instances: 40 } })],
  // The GPUs are taken, so `chat` preempts `finetune`, and `train-large` waits.
  [6, (api) => make(api, SERVICE_JOBS, 'ml/chat', work('chat:1.0.0', 'ml/serve', 4, GPU_TASK))],
  [6, (api) => make(api, ADHOC_JOBS, 'ml/train-large', TRAIN_LARGE)],
  [6, addGatedPods],
  [5, addPipeline],
  [3, addStages],
  [2, async (_, operator) => void (await startFramework(operator, 'spark', 6))],
  [2, async (_, operator) => (await startFramework(operator, 'flink', 2)).stop()],
  [1, (api) => silence(api, 'node-07', 'node-08')],
];

/**
 * The same events within 13 minutes, which is faster to play. The only difference is that the
 * charts cover less time.
 */
export const SHORT_STORY: Story = STORY.map(([minutesAgo, act]) => [
  minutesAgo <= 8 ? minutesAgo : 8 + (minutesAgo - 8) / 10,
  act,
]);

export const CONTENDED_STORY: Story = [
  [3, addLab],
  [2.8, addGangOfPods],
  [2.8, addLabJobs],
  [2.6, bindGangOfPods],
  [2.5, (api) => make(api, ADHOC_JOBS, 'lab/sweep', batch('sweep:1', 'lab/a', 8, cpus(1)))],
  // `sweep` has filled the limit of `lab`, so `fit` takes back its fair share.
  [2, (api) => make(api, ADHOC_JOBS, 'lab/fit', batch('fit:1', 'lab/b', 4, cpus(1)))],
  [1, lendCpu],
  [0.5, (api) => setNodeStatus(api, 'lab-1', { allocatable: { 'nvidia.com/gpu': '4' } })],
];

export const POOLS_STORY: Story = Object.values(TWO_POOLS).map((act, at) => [2 - at / 4, act]);

const GPU_TASK = { cpus: '8', mem: '64Gi', gpus: '4' };
/** A slow update, which is still running when a user opens the page. */
const SLOW_UPDATE = {
  instances: 32,
  update: { batchSize: 4, watchSeconds: 1_800, maxFailedInstances: 5 },
};

const work = (image: string, role: string, instances: number, resources: object) => ({
  role,
  instances,
  tier: 'production',
  template: { image: `registry.example.com/${image}`, resources },
});
const batch = (...of: Parameters<typeof work>) => ({ ...work(...of), tier: 'preemptible' });
const cpus = (count: number) => ({ cpus: String(count), mem: `${count * 3}Gi` });

const FINETUNE = batch('finetune:2', 'ml/train', 10, GPU_TASK);
const TRAIN_LARGE = batch('train:7', 'ml/train', 2, { cpus: '24', mem: '200Gi', gpus: '8' });
const REINDEX = batch('reindex:3', 'data/etl', 16, cpus(2));

/** Six racks of six nodes in three zones; the last rack has GPUs. */
function addNodes(api: Api): void {
  for (let index = 0; index < 36; index += 1) {
    const rack = Math.floor(index / 6);
    const name = `${rack === 5 ? 'gpu' : 'node'}-${String(index).padStart(2, '0')}`;
    const size =
      rack === 5
        ? { cpu: '64', memory: '512Gi', 'nvidia.com/gpu': '8' }
        : { cpu: '16', memory: '64Gi' };
    const labels = { 'topology.kubernetes.io/zone': `eu1-${'abc'[rack % 3]}`, rack: `r${rack}` };
    const allocatable = { ...size, 'ephemeral-storage': '900Gi', pods: '110' };
    api.create(NODES, nodeOf(name, allocatable, { metadata: { name, labels } }));
  }
}

function addLab(api: Api): void {
  api.create(
    NODES,
    nodeOf('lab-1', { cpu: '16', memory: '64Gi', 'nvidia.com/gpu': '5', pods: '110' }),
  );
  const sharing = { reclaim: 'FairShare', afterSeconds: 0, minRunSeconds: 0 };
  make(api, ROLES, 'lab', { path: 'lab', sharing });
  for (const path of ['lab/a', 'lab/b', 'ml']) make(api, ROLES, path.replace('/', '-'), { path });
  make(api, ROLES, 'ops', { path: 'ops', weight: 10 });
  make(api, QUOTAS, 'lab', { role: 'lab', limits: { cpus: '8' } });
}

function addLabJobs(api: Api): void {
  const train = batch('unmeasured:1', 'ml', 5, { ...cpus(1), gpus: '1' });
  make(api, ADHOC_JOBS, 'ml/train', { ...train, gang: { minCount: 5 } });
  make(api, ADHOC_JOBS, 'lab/spare', {
    ...work('spare:1', 'lab/a', 1, cpus(2)),
    tier: 'revocable',
  });
}

function lendCpu(api: Api): void {
  setNodeStatus(api, 'lab-1', { allocatable: { 'mezzo.dev/revocable-cpu': '3000' } });
  const revocable = { cpuMillis: 3_000, memoryBytes: 0, observedAt: timestamp(api.clock.nowMs()) };
  api.patch(
    AGENTS,
    { name: 'lab-1' },
    'merge',
    { status: { revocable } },
    { subresource: 'status' },
  );
}

function setNodeStatus(api: Api, name: string, status: object): void {
  api.patch(NODES, { name }, 'merge', { status }, { subresource: 'status' });
}

function addHardware(api: Api): void {
  const status = { hardware: inspectHardware(bareMetalNode(), BARE_METAL_PATHS) };
  api.patch(AGENTS, { name: 'gpu-30' }, 'merge', { status }, { subresource: 'status' });
}

/** A namespace that names a role closes it to all others, unless the Role lists them. */
const SHARED_ROLES: { readonly [path: string]: readonly string[] } = {
  data: ['data'],
  'data/etl': ['data', 'reports'],
  ops: ['ops', 'tools'],
};

function addRoles(api: Api): void {
  const weights = { eng: 2, 'eng/web': 2, ml: 2 } as { readonly [path: string]: number };
  const paths = 'eng eng/web eng/search eng/payments ml ml/serve ml/train data data/etl data/lake';
  for (const path of [...paths.split(' '), 'ops'])
    make(api, ROLES, path.replace('/', '-'), {
      path,
      weight: weights[path] ?? 1,
      ...(path in SHARED_ROLES && { namespaces: SHARED_ROLES[path] }),
      ...(path === 'ml' && { sharing: { halfLifeSeconds: 600 } }),
    });
  make(api, QUOTAS, 'eng', { role: 'eng', guarantees: cpus(160), limits: cpus(340) });
  make(api, QUOTAS, 'eng-web', { role: 'eng/web', limits: { cpus: '100' } });
  make(api, QUOTAS, 'ml', { role: 'ml', guarantees: cpus(64) });
  make(api, QUOTAS, 'data', { role: 'data', guarantees: cpus(40), limits: cpus(200) });
  make(api, RESERVATIONS, 'chat-launch', {
    role: 'ml/serve',
    agent: 'node-12',
    resources: cpus(8),
  });
}

function addJobs(api: Api): void {
  const update = { batchSize: 8 };
  make(api, SERVICE_JOBS, 'shop/checkout', {
    ...work('checkout:4.12.0', 'eng/web', 30, cpus(2)),
    priority: 20,
    update,
    sla: { minAvailable: 3 },
  });
  const services = [
    ['shop/landing', 'eng/web', 6, 2],
    ['shop/cart', 'eng/web', 5, 4],
    ['ops/gateway', 'ops', 5, 2],
    ['find/search-api', 'eng/search', 10, 4],
    ['find/search-index', 'eng/search', 6, 6],
    ['pay/payments', 'eng/payments', 8, 4],
    ['data/lake-store', 'data/lake', 8, 6],
    ['ops/metrics', 'ops', 4, 4],
  ] as const;
  for (const [key, role, instances, size] of services) {
    const spec = work(`${key.split('/')[1]}:2.0.0`, role, instances, cpus(size));
    const template = { ...spec.template, ...(key === 'ops/metrics' && { processes: PROCESSES }) };
    make(api, SERVICE_JOBS, key, { ...spec, template, priority: 20 });
  }
  const cron = (key: string, schedule: string, spec: object, suspend = false): void =>
    make(api, CRON_JOBS, key, { schedule, suspend, jobTemplate: { spec } });
  cron('data/nightly', '30 2 * * *', REINDEX);
  cron('pay/settle', '*/20 * * * *', batch('settle:5', 'eng/payments', 3, cpus(2)));
  cron('ops/rotate-keys', '0 4 * * 1', batch('rotate:1', 'ops', 1, cpus(1)), true);
  make(api, CRON_JOBS, 'pay/statement', {
    onDemand: true,
    collisionPolicy: 'Allow',
    parameters: [
      { name: 'ACCOUNT', description: 'Number of the account, such as 48113' },
      { name: 'FORMAT', default: 'pdf' },
    ],
    jobTemplate: { spec: batch('statement:2', 'eng/payments', 1, cpus(1)) },
  });
}

function addStages(api: Api): void {
  api.create(NAMESPACES, { metadata: { name: 'find' } });
  make(api, STAGES, 'find', { role: 'eng/search', parameters: { INDEX: 'daily' } });
  const expiresAt = timestamp(api.clock.nowMs() + 48 * 3_600_000);
  make(api, STAGES, 'stage-bob', { base: 'find', owner: 'bob', role: 'eng/search', expiresAt });
  make(api, STAGES, 'stage-eve', { base: 'old', owner: 'eve', role: 'eng/search', expiresAt });
}

/** Cron jobs that follow each other. The schedule fires twice, and `convert` fails each time. */
function addPipeline(api: Api): void {
  const step = (name: string, trigger: object): void =>
    make(api, CRON_JOBS, `data/${name}`, {
      ...trigger,
      jobTemplate: { spec: batch(`steps/${name}:1`, 'data/etl', 1, cpus(1)) },
    });
  const after = (...jobs: readonly string[]) => ({ after: jobs.map((job) => ({ job })) });
  const minutes = [1, 3].map((ahead) =>
    new Date(api.clock.nowMs() + ahead * 60_000).getUTCMinutes(),
  );
  step('extract', { schedule: `${minutes.join(',')} * * * *` });
  step('convert', after('extract'));
  step('validate', after('extract'));
  step('load', after('convert', 'validate'));
  step('publish', after('load'));
  step('clean-up', { after: [{ job: 'extract' }, { job: 'load', until: 'Ended' }] });
}

function addMaintenance(api: Api): void {
  const window = (name: string, rack: string, inHours: number, hours: number): void =>
    make(api, MAINTENANCE_WINDOWS, name, {
      selector: { rack },
      start: timestamp(api.clock.nowMs() + inHours * 3_600_000),
      durationSeconds: hours * 3_600,
    });
  window('r0-disks', 'r0', -30, 3);
  window('r4-switch', 'r4', 0, 4);
  window('r2-kernel', 'r2', 22, 6);
}

function silence(api: Api, ...nodes: readonly string[]): void {
  const lastTransitionTime = timestamp(api.clock.nowMs());
  const status = { conditions: [{ type: 'Ready', status: 'Unknown', lastTransitionTime }] };
  for (const name of nodes) setNodeStatus(api, name, status);
}

/** `key` is `namespace/name` or `name`. */
function make(api: Api, ref: ResourceRef, key: string, spec: object): void {
  const [name = '', namespace] = key.split('/').toReversed();
  const metadata = { name, ...(namespace && { namespace }) };
  api.create(ref, { apiVersion: API_VERSION, kind: ref.kind, metadata, spec } as KubeObject);
}

function changeJob(api: Api, name: string, patch: object): void {
  api.patch(SERVICE_JOBS, { namespace: 'shop', name }, 'merge', patch);
}

function release(api: Api, name: string, version: string, cause: string, spec = {}): void {
  changeJob(api, name, {
    metadata: { annotations: { 'kubernetes.io/change-cause': cause } },
    spec: { ...spec, template: { image: `registry.example.com/${name}:${version}` } },
  });
}
